/** With real processes: a snapshot is saved from a cluster under load, inspected, and restored into a new cluster. */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import { runProgram } from '../../support/run-program.ts';
import type { ProgramRun } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';

let program: string;
let cluster: LocalCluster;
let restored: LocalCluster;

beforeAll(async () => {
  program = buildProgram();
  cluster = await LocalCluster.create({ program });
  restored = await LocalCluster.prepare({ program });
});

afterAll(async () => {
  await cluster.stop();
  await restored.stop();
});

function clientOf(member: LocalMember): Promise<RespClient> {
  return RespClient.connect({ host: '127.0.0.1', port: member.clientPort, password: PASSWORD });
}

function save(out: string, members: readonly LocalMember[] = cluster.members): Promise<ProgramRun> {
  const addresses = members.flatMap(({ httpPort }) => ['--address', `127.0.0.1:${httpPort}`]);
  return runProgram(program, [
    'snapshot',
    'save',
    ...addresses,
    '--token-file',
    join(cluster.folder, 'admin-token'),
    '--out',
    out,
  ]);
}

/** Writes numbered keys until told to stop. Each key is written once, so the existing keys show which writes were applied. */
async function writeUntil(member: LocalMember, writer: number, acknowledged: number[], isOver: () => boolean): Promise<void> {
  const client = await clientOf(member);
  for (let count = 1; !isOver(); count += 1) {
    await client.ask('SET', `writer-${writer}-${count}`, 'x'.repeat(200));
    acknowledged[writer] = count;
  }
  client.close();
}

test('a snapshot saved under load has every earlier acknowledged write, and starts a new cluster', async () => {
  const out = join(cluster.folder, 'saved');
  const acknowledged: number[] = [0, 0, 0];
  const over = { yet: false };
  const writers = cluster.members.map((member, at) => writeUntil(member, at, acknowledged, () => over.yet));
  await eventually('the first keys are written', () => acknowledged.every((count) => count > 50));
  const before = [...acknowledged];
  const run = await save(out);
  const after = [...acknowledged];
  await eventually('writes continue', () => acknowledged.every((count, at) => count > (after[at] ?? 0)));
  over.yet = true;
  await Promise.all(writers);
  expect(run).toMatchObject({ code: 0 });
  expect(readdirSync(cluster.folder).filter((name) => name.startsWith('saved'))).toEqual(['saved']);

  const inspected = await runProgram(program, ['snapshot', 'inspect', out, '--json']);
  expect(inspected.code).toBe(0);
  const told = JSON.parse(inspected.out) as { clusterId: string; keys: number; index: number; members: object[] };
  expect(told).toMatchObject({ clusterId: 'local-test', generation: { number: 1 } });
  expect(told.members).toHaveLength(3);
  expect(told.keys).toBeGreaterThanOrEqual(before.reduce((sum, count) => sum + count, 0));

  const [first, ...others] = restored.members;
  const member = present(first, 'three members');
  const bootstrapped = await runProgram(program, [
    'snapshot',
    'restore',
    out,
    '--data',
    member.folder,
    '--name',
    member.name,
    '--json',
  ]);
  expect({ code: bootstrapped.code, err: bootstrapped.err }).toEqual({ code: 0, err: '' });
  const identity = JSON.parse(bootstrapped.out) as { clusterId: string; generation: { number: number }; memberId: string };
  expect(identity.clusterId).not.toBe('local-test');
  await restored.start(member);
  await eventually('it leads', async () => (await restored.status(member, true))?.confirmed === true);
  const status = present(await restored.status(member, true), 'it answers');
  expect(status).toMatchObject({ ...identity, keys: told.keys });
  expect(status.replication?.committedConfiguration.members).toEqual([
    { id: identity.memberId, name: member.name, role: 'voter' },
  ]);
  expect(status.replication?.committedConfiguration.removed).toHaveLength(3);
  for (const other of others) await restored.join(member, other);

  const client = await clientOf(present(others[1], 'three members'));
  for (const [writer, count] of before.entries()) {
    for (let key = 1; key <= count; key += 1) {
      expect(await client.ask('EXISTS', `writer-${writer}-${key}`)).toEqual({ type: 'integer', value: 1 });
    }
    // The copy is from a single point in time: it contains a prefix of each writer's keys.
    let held = count;
    while ((await client.call('EXISTS', `writer-${writer}-${held + 1}`)).type === 'replied') {
      const reply = await client.ask('EXISTS', `writer-${writer}-${held + 1}`);
      if (reply.type !== 'integer' || reply.value === 0) break;
      held += 1;
    }
    expect(await client.ask('EXISTS', `writer-${writer}-${held + 2}`)).toEqual({ type: 'integer', value: 0 });
    // Writes that were in flight during the copy may or may not be included.
    expect(held).toBeLessThanOrEqual((after[writer] ?? 0) + 1);
  }
  expect(await client.ask('SET', 'after', 'restore')).toMatchObject({ type: 'simple' });
  client.close();
  // The original cluster continues unaffected by the restored one.
  expect(await cluster.status(await cluster.leader(), true)).toMatchObject({
    confirmed: true,
    halt: null,
    clusterId: 'local-test',
  });
});

describe('errors are reported and leave nothing behind', () => {
  async function saved(name: string): Promise<string> {
    const out = join(cluster.folder, name);
    expect((await save(out)).code).toBe(0);
    return out;
  }

  async function refused(words: readonly string[], message: RegExp, code = 1): Promise<void> {
    const run = await runProgram(program, ['snapshot', ...words]);
    expect(run.err).toMatch(message);
    expect(run.code).toBe(code);
  }

  test('a file that is truncated or has a flipped bit is neither inspected nor restored', async () => {
    const out = await saved('to-be-cut');
    const bytes = readFileSync(out);
    const target = join(cluster.folder, 'never');
    for (const length of [0, 7, 40, 300, bytes.length - 24, bytes.length - 1]) {
      const cut = join(cluster.folder, 'cut');
      writeFileSync(cut, bytes.subarray(0, length));
      await refused(['restore', cut, '--data', target, '--name', 'orders-0'], /cut: (expected \d+ more bytes|the file ends)/);
    }
    const rotten = join(cluster.folder, 'rotten');
    const copy = Buffer.from(bytes);
    copy.writeUInt8(copy.readUInt8(bytes.length >> 1) ^ 1, bytes.length >> 1);
    writeFileSync(rotten, copy);
    await refused(['restore', rotten, '--data', target, '--name', 'orders-0'], /checksum/);
    await refused(['inspect', rotten], /checksum/);
    await refused(['inspect', join(cluster.folder, 'client-password')], /is not a saved snapshot|expected \d+ more bytes/);
    await refused(['inspect', join(cluster.folder, 'nowhere')], /file not found/);
    expect(existsSync(target)).toBe(false);
  });

  test('a restore needs an empty folder and a name', async () => {
    const out = await saved('for-refusals');
    const folder = join(cluster.folder, 'occupied');
    mkdirSync(folder);
    writeFileSync(join(folder, 'letter.txt'), 'dear');
    await refused(['restore', out, '--data', folder, '--name', 'orders-0'], /not empty \(letter\.txt\)/);
    expect(readdirSync(folder)).toEqual(['letter.txt']);
    const member = present(cluster.members[0], 'three members');
    await refused(['restore', out, '--data', member.folder, '--name', 'orders-0'], /not empty \(current\)/);
    await refused(
      ['restore', out, '--data', join(cluster.folder, 'never'), '--name', 'No Name'],
      /--name .*'No Name'.* DNS label/,
      2,
    );
    await refused(['restore', out, '--data', 'x', '--name', 'a', '--cluster-id', 'no id'], /--cluster-id .*'no id'/, 2);
  });

  test('S19: a wrong token, followers and unreachable members are reported, and no file is left', async () => {
    const leader = await cluster.leader();
    const followers = cluster.members.filter((member) => member.name !== leader.name);
    const out = join(cluster.folder, 'unsaved');
    const run = await save(out, followers);
    expect(run).toMatchObject({ code: 1, err: expect.stringMatching(new RegExp(`not-leader.*${leader.name}`)) });
    const wrong = join(cluster.folder, 'wrong-token');
    writeFileSync(wrong, 'wrong');
    const address = ['--address', `127.0.0.1:${leader.httpPort}`];
    await refused(['save', ...address, '--token-file', wrong, '--out', out], /unauthorized/);
    const token = ['--token-file', join(cluster.folder, 'admin-token')];
    await refused(['save', '--address', '127.0.0.1:1', ...token, '--out', out], /127\.0\.0\.1:1: .*ECONNREFUSED/);
    await refused(['save', '--address', 'nowhere', ...token, '--out', out], /--address must be HOST:PORT.*nowhere/, 2);
    expect(readdirSync(cluster.folder).filter((name) => name.startsWith('unsaved'))).toEqual([]);
    const taken = await saved('taken');
    const { mtimeMs } = statSync(taken);
    expect(await save(taken)).toMatchObject({ code: 1, err: expect.stringContaining(taken) });
    expect(statSync(taken).mtimeMs).toBe(mtimeMs);
  });
});
