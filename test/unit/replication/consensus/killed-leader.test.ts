import { expect, test } from '@jest/globals';
import type { Protocol } from '../../../../src/replication/consensus/core.ts';
import { CORE_OPTIONS_DEFAULT } from '../../../../src/replication/consensus/options.ts';
import { TICK_MS } from '../../../../src/member/settings/limits.ts';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import type { AnyMessage } from '../../../support/promises.ts';
import { TimedGroup } from '../../../support/timed-group.ts';

/** In about 3% of these, two members start an election at the same time and split the votes. */
const KILLS = 200;

/** Virtual time from the kill until a new leader accepts writes. Each member notices the kill within 10 ms. */
function failoverMs(name: ProtocolName, seed: number): number {
  const group = new TimedGroup({
    protocol: PROTOCOLS[name] as Protocol<AnyMessage>,
    size: 3,
    seed,
    tickMs: TICK_MS,
    oneWayMs: 2,
    syncMs: (random) => 1 + 5 * random.fraction(),
    core: CORE_OPTIONS_DEFAULT,
  });
  group.until(() => group.leader() !== null);
  const settledAtMs = group.nowMs + 300;
  group.until(() => group.nowMs >= settledAtMs);
  const leader = present(group.leader(), 'a leader');
  const killedAtMs = group.nowMs;
  group.lose(leader);
  for (const machine of group.machines)
    group.after(10 * group.random.fraction(), () => group.step(machine, { type: 'leader-exited', id: leader.member.id }));
  group.until(() => group.leader() !== null);
  return group.nowMs - killedAtMs;
}

test.each(PROTOCOL_NAMES)('%s replaces a killed leader within 300 ms, even if the votes are split', (name) => {
  const failoversMs = Array.from({ length: KILLS }, (_, seed) => failoverMs(name, seed + 1));
  expect(Math.max(...failoversMs)).toBeLessThan(300);
});
