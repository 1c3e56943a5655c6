/** `kubectl quorate check CLUSTER`. */
import { pause } from '../../../base/timing.ts';
import type { Access } from '../../inspect/access.ts';
import { PassWatch } from '../../inspect/content-check.ts';
import type { MemberStatuses } from '../../inspect/content-check.ts';
import { queryShards } from '../../inspect/look.ts';
import { MemberAdmin } from '../../inspect/member-admin.ts';
import { systemClock } from '../../../system/clock.ts';
import { CommandError, EXIT_DAMAGED, EXIT_FAILED } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { WATCH_INTERVAL_MS } from './plugin-options.ts';

export async function checkCluster(access: Access, cluster: string, json: boolean, context: CommandContext): Promise<void> {
  const { stdout, stderr, clock = systemClock, signal = new AbortController().signal } = context;
  const { name } = (await access.resolveCluster(cluster)).metadata;
  const admin = await MemberAdmin.of(access, name);
  const watches = new Map<number, PassWatch>();
  let printed = '';
  do {
    const shards = [];
    for (const [shard, now] of await statusesOf(access, name)) {
      const watch = watches.get(shard) ?? new PassWatch(now);
      watches.set(shard, watch);
      const state = watch.stateAt(now, clock.monotonicMs());
      shards.push({ shard, ...state });
      for (const member of state.result === 'running' ? watch.membersToAsk(now) : []) {
        const answer = await admin.check(member);
        if (!answer.ok && answer.reason.code !== 'not-leader')
          throw new CommandError(EXIT_FAILED, `${member}: ${answer.reason.message}`);
      }
    }
    const results = new Set(shards.map(({ result }) => result));
    const text = shards.map(({ shard, message }) => `${watches.size > 1 ? `shard ${shard}` : name}: ${message}\n`).join('');
    if (!results.has('running')) {
      stdout.write(json ? `${JSON.stringify({ shards }, null, 2)}\n` : text);
      if (results.has('damaged') || results.has('incomplete'))
        throw new CommandError(results.has('damaged') ? EXIT_DAMAGED : EXIT_FAILED);
      return;
    }
    if (text !== printed) stderr.write((printed = text));
  } while (await pause(clock, WATCH_INTERVAL_MS, signal));
  throw new CommandError(EXIT_FAILED, 'the pass continues in the background');
}

/** In each shard whose leader has damage that no other member can repair. */
export async function giveUpDamagedKeys(access: Access, cluster: string, { stdout }: CommandContext): Promise<void> {
  const { name } = (await access.resolveCluster(cluster)).metadata;
  const members = [...(await statusesOf(access, name)).values()].flatMap((statuses) => [...statuses]);
  const leaders = members.filter(
    ([, status]) => status?.replication?.role === 'leader' && status.damage?.step === 'no-intact-member',
  );
  if (leaders.length === 0)
    throw new CommandError(EXIT_FAILED, `no leader of ${name} has damage that cannot be repaired; nothing was changed`);
  const admin = await MemberAdmin.of(access, name);
  for (const [member] of leaders) {
    const answer = await admin.giveUp(member);
    if (answer.ok) stdout.write(`${member} has given up ${answer.value.lostKeys} keys\n`);
    else if (answer.reason.code === 'timeout')
      throw new CommandError(EXIT_FAILED, `${member} may still be at it; see \`kubectl quorate status ${name}\``);
    else throw new CommandError(EXIT_FAILED, `${member}: ${answer.reason.message}`);
  }
}

async function statusesOf(access: Access, name: string): Promise<ReadonlyMap<number, MemberStatuses>> {
  const shards = [...(await queryShards(access, name))];
  if (shards.length === 0) throw new CommandError(EXIT_FAILED, `${name} has no pods`);
  return new Map(
    shards.map(([shard, { nodes }]) => [
      shard,
      new Map([...nodes].map(([member, node]) => [member, node.kind === 'answered' ? node.status : null])),
    ]),
  );
}
