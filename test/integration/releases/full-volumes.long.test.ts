/** Volumes that 0.5.0 has filled are converted after a full stop, and get layers while clients change their keys. */
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { raiseFeatureLevel } from '../../releases/equal-states.ts';
import { buildRelease } from '../../releases/releases.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import { SmallVolumes } from '../../support/small-volumes.ts';
import { eventually } from '../../support/system.ts';

/** From this size on, the volume limits the data of 0.5.0, and not the memory. */
const VOLUME_BYTES = 512 * 1024 * 1024;
const NOISE = createHash('shake128', { outputLength: 64 * 1024 * 1024 }).digest();
/** The longer ones fill pages badly. */
const LENGTHS = [300, 2100, 2100, 7100];
const WRITE_PAUSE_MS = 5;

let volumes: SmallVolumes;
let changes = 0;
afterEach(() => volumes.stop());

function valueOf(number: number): Buffer {
  const start = (number * 7919) % (NOISE.length - Math.max(...LENGTHS));
  return NOISE.subarray(start, start + present(LENGTHS[number % LENGTHS.length], 'within the list'));
}

/** Deletes keys and writes them again. Each command is repeated until its outcome is known, and only a write may be refused. */
async function rewrite({ clientPort: port }: LocalMember, keys: string[], isDone: () => boolean): Promise<void> {
  let client: RespClient | null = null;
  const send = async (...command: (string | Buffer)[]): Promise<string> => {
    for (;;) {
      await sleep(WRITE_PAUSE_MS);
      if (!client?.isOpen) client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD }).catch(() => null);
      const outcome = await client?.call(...command);
      if (outcome?.type !== 'replied') continue;
      if (outcome.reply.type !== 'error') return 'done';
      if (!/^(LOADING|UNKNOWNOUTCOME|TRYAGAIN) /.test(outcome.reply.message)) return outcome.reply.message;
    }
  };
  while (!isDone()) {
    const [key, value] = [present(keys.pop(), 'there are enough keys'), valueOf((changes += 1))];
    expect(await send('DEL', key)).toBe('done');
    const outcome = await send('SET', key, value);
    expect(outcome).toMatch(/^done$|^OOM /);
    // A refused repeat may follow an attempt that has worked.
    if (outcome !== 'done') expect(await send('DEL', key)).toBe('done');
    if (outcome === 'done') volumes.values.set(key, value);
    else volumes.values.delete(key);
  }
  (client as RespClient | null)?.close();
}

async function awaitChanges(): Promise<void> {
  const goal = changes + 100;
  await eventually('clients change keys', () => changes >= goal);
}

test('full volumes of 0.5.0 convert under load, and then hold more', async () => {
  const [release, program] = [buildRelease('0.5.0'), buildProgram()];
  volumes = await SmallVolumes.prepare(release, 3, VOLUME_BYTES);
  const { cluster } = volumes;
  await cluster.startAll();
  await cluster.createCluster();
  await volumes.fill(await cluster.leader(), valueOf);
  const [shareBefore, keys] = [volumes.share, [...volumes.values.keys()]];

  let isDone = false;
  const change = async (): Promise<void> => {
    for (const member of cluster.members) await cluster.kill(member);
    await Promise.all(cluster.members.map((member) => cluster.start(member, program)));
    await awaitChanges();
    await raiseFeatureLevel(cluster);
    for (const member of cluster.members)
      await eventually(`${member.name} has converted its data`, async () => {
        const { storedBytes = Infinity } = (await cluster.status(member)) ?? {};
        return storedBytes < 1.3 * shareBefore * VOLUME_BYTES;
      });
    await awaitChanges();
  };
  await Promise.all([
    change().finally(() => (isDone = true)),
    ...cluster.members.map((member) => rewrite(member, keys, () => isDone)),
  ]);

  await volumes.fill(await cluster.leader(), (number) => valueOf(number + 1));
  expect(volumes.share).toBeGreaterThan(Math.max(0.5, 1.25 * shareBefore));
  for (const member of cluster.members) await volumes.expectAllKeys(member);
});
