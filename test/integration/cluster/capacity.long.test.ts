/** Real members fill small volumes until writes are refused. Their data must still fit after a copy and a restore. */
import { createHash } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import type { LocalCluster, LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { SmallVolumes } from '../../support/small-volumes.ts';
import { eventually } from '../../support/system.ts';

const VOLUME_BYTES = 64 * 1024 * 1024;
const NOISE = createHash('shake128', { outputLength: VOLUME_BYTES }).digest();

let volumes: SmallVolumes;
afterEach(() => volumes.stop());

/** Starts a cluster with the first of two members. */
async function startFirst(cluster: LocalCluster): Promise<LocalMember> {
  const first = cluster.member('member-1');
  await cluster.start(first);
  const members = [{ id: (await cluster.status(first))?.memberId, name: first.name }];
  await cluster.admin(first, ADMIN_PATHS.bootstrap, {
    clusterId: 'full',
    generation: { number: 1, id: '0'.repeat(16) },
    epoch: 1,
    members,
  });
  return cluster.leader();
}

async function quorate(...words: readonly string[]): Promise<void> {
  const { code, out, err } = await runProgram(buildProgram(), words);
  expect(code === 0 ? null : out + err).toBeNull();
}

test.each([100, 4100, 17_000])(
  'random strings of %d bytes fill half of a volume, and fit a new member and a restore',
  async (length) => {
    volumes = await SmallVolumes.prepare(buildProgram(), 2, VOLUME_BYTES);
    const { cluster } = volumes;
    const first = await startFirst(cluster);
    await volumes.fill(first, (number) => NOISE.subarray(number * length, (number + 1) * length));
    expect(volumes.share).toBeGreaterThan(0.5);

    // The backup comes from the new member, so reading the restored keys checks both copies.
    const [second, file] = [cluster.member('member-2'), join(cluster.folder, 'saved.snapshot')];
    await cluster.join(first, second);
    await eventually('the new member leads', async () => {
      await cluster.admin(first, ADMIN_PATHS.transferLeadership, { to: (await cluster.status(second))?.memberId });
      return (await cluster.leader()) === second;
    });
    await quorate(
      'snapshot',
      'save',
      '--address',
      `127.0.0.1:${second.httpPort}`,
      '--token-file',
      join(cluster.folder, 'admin-token'),
      '--out',
      file,
    );
    for (const member of cluster.members) await cluster.kill(member);
    for (const name of readdirSync(first.folder)) rmSync(join(first.folder, name), { recursive: true });
    await quorate('snapshot', 'restore', file, '--data', first.folder, '--name', first.name);
    await cluster.start(first);
    await volumes.expectAllKeys(first);
  },
);
