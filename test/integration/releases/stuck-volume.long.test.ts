/** Release 0.5.0 could commit a transaction that changed more pages than its volume had room for. After that, no checkpoint fitted. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { afterAll, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { defaultLimits } from '../../../src/member/settings/limits.ts';
import { textOf } from '../../releases/contents.ts';
import { buildRelease } from '../../releases/releases.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';

const [FLAGS, DELETED_FLAGS, DOCUMENTS] = [250_000, 150_000, 170_000];
const BATCH = 100;
/** With its own, rarer checkpoints, 0.5.0 sometimes gets stuck before the transaction. */
const BATCHES_PER_SAVE = 50;
const WAIT_MS = 90_000;

const ends: (() => unknown)[] = [];
afterAll(async () => {
  for (const end of ends.reverse()) await end();
});

const valueOf = (key: string): string => (key.startsWith('doc:') ? key.padEnd(2100, 'x') : '1');

function batchesOf(prefix: string, from: number, to: number): readonly (readonly string[])[] {
  const batchAt = (first: number): string[] => Array.from({ length: BATCH }, (_, at) => `${prefix}:${first + at}`);
  return Array.from({ length: (to - from) / BATCH }, (_, batch) => batchAt(from + batch * BATCH));
}

async function send(
  { clientPort: port }: LocalMember,
  commands: readonly string[][],
  commandTimeoutMs = WAIT_MS,
): Promise<string[]> {
  const client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD, commandTimeoutMs });
  const outcomes = await client.pipeline(commands).finally(() => client.close());
  return outcomes.map((outcome) => (outcome.type === 'replied' ? textOf(outcome.reply) : outcome.type));
}

function untilAccepted(member: LocalMember, ...command: string[]): Promise<void> {
  return eventually(`${command[0]} succeeds`, async () => (await send(member, [command]).catch(() => []))[0] === 'OK', WAIT_MS);
}

test('a folder that 0.5.0 left stuck asks for a larger volume, and then opens with all its data', async () => {
  const limits = { segmentBytes: defaultLimits(null).segmentBytes };
  const cluster = await LocalCluster.prepare({ program: buildRelease('0.5.0'), members: 1, memoryLimit: '512Mi', limits });
  const member = present(cluster.members[0], 'of one');
  ends.push(() => cluster.stop());
  mkdirSync(member.folder);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1g', 'tmpfs', member.folder]);
  ends.push(() => execFileSync('umount', ['--lazy', member.folder]));
  await cluster.startAll();
  await cluster.createCluster();
  await cluster.leader();

  const deleted = batchesOf('seen', 0, DELETED_FLAGS);
  const kept = [...batchesOf('seen', DELETED_FLAGS, FLAGS), ...batchesOf('doc', 0, DOCUMENTS)];
  for (const [at, keys] of [...deleted, ...kept].entries()) {
    await untilAccepted(member, 'MSET', ...keys.flatMap((key) => [key, valueOf(key)]));
    if (at % BATCHES_PER_SAVE === 0) await untilAccepted(member, 'SAVE');
  }
  await untilAccepted(member, 'SAVE');
  await send(member, [['MULTI'], ...deleted.map((keys) => ['DEL', ...keys]), ['EXEC']]);
  expect(await send(member, [['SAVE']], 10_000)).not.toEqual(['OK']);
  await cluster.kill(member);

  const program = buildProgram();
  await expect(cluster.start(member, program)).rejects.toThrow(/nothing is lost: it needs \d+ free bytes .*enlarge the volume/);
  execFileSync('mount', ['-o', 'remount,size=2g', member.folder]);
  await cluster.start(member, program);
  await untilAccepted(member, 'SET', 'later', '1');
  await untilAccepted(member, 'SAVE');
  await cluster.kill(member);
  await cluster.start(member, program);
  await untilAccepted(member, 'SET', 'later', '2');
  expect(await send(member, [['DBSIZE']])).toEqual([String(kept.length * BATCH + 1)]);
  for (const keys of kept)
    expect(
      await send(
        member,
        keys.map((key) => ['GET', key]),
      ),
    ).toEqual(keys.map(valueOf));
}, 900_000);
