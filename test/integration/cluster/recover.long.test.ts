/**
 * Permanent quorum loss with real processes: two of three volumes are lost, the third member continues, and returning members are rejected.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import type { CallOutcome } from '../../support/resp-client.ts';
import { runProgram } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';
import { Terminal } from '../../support/terminal.ts';
import { newTlsFiles } from '../../support/tls.ts';

const CLUSTER_ID = 'local-test';
let program: string;

beforeAll(() => {
  program = buildProgram();
});

const open: { stop(): Promise<void> }[] = [];
const clients: Redis[] = [];
afterAll(async () => {
  for (const client of clients) client.disconnect();
  for (const cluster of open) await cluster.stop();
});

function connect(member: LocalMember): Redis {
  const client = new Redis({ host: '127.0.0.1', port: member.clientPort, password: PASSWORD, maxRetriesPerRequest: 0 });
  client.on('error', () => undefined);
  clients.push(client);
  return client;
}

async function createCluster(): Promise<LocalCluster> {
  const cluster = await LocalCluster.create({ program });
  open.push(cluster);
  return cluster;
}

/** Sends one command to this member, without a client library that retries. */
async function readOnce(member: LocalMember, key: string): Promise<CallOutcome> {
  const client = await RespClient.connect({ host: '127.0.0.1', port: member.clientPort, password: PASSWORD });
  try {
    return await client.call('GET', key);
  } finally {
    client.close();
  }
}

/** Contents of all files below a folder, by path. */
function contentOf(folder: string): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  return Object.fromEntries(files.sort().map((name) => [name, readFileSync(join(folder, name)).toString('base64')]));
}

async function writeKeys(member: LocalMember, count: number): Promise<void> {
  const client = connect(member);
  for (let key = 0; key < count; key += 1) expect(await client.set(`key-${key}`, `value-${key}`)).toBe('OK');
}

describe('two of three volumes are permanently lost', () => {
  test('the third member is recovered with all data and two members are added; S5: the old ones are rejected', async () => {
    const cluster = await createCluster();
    const leader = await cluster.leader();
    await writeKeys(leader, 200);
    const survivor = present(cluster.members[2], 'three members');
    const lost = cluster.members.slice(0, 2);
    const before = present(await cluster.status(survivor), 'it answers');
    // Wait until the survivor has every acknowledged write: recovery would lose (and report) any that it lacks.
    await eventually('the survivor has everything', async () => {
      const [last, own] = [await cluster.status(leader), await cluster.status(survivor)];
      return last?.replication?.lastIndex === own?.replication?.durableIndex;
    });
    for (const member of cluster.members) await cluster.kill(member);
    for (const member of lost) renameSync(member.folder, `${member.folder}.lost`);

    const untouched = contentOf(survivor.folder);
    const look = await runProgram(program, ['recover', '--data', survivor.folder, '--json']);
    expect({ code: look.code, err: look.err }).toEqual({ code: 0, err: '' });
    expect(JSON.parse(look.out)).toMatchObject({
      folders: [{ memberId: before.memberId, name: survivor.name }],
      verdict: { best: survivor.folder, loss: { type: 'unknown' } },
      recovered: null,
    });
    const wrong = await runProgram(program, ['recover', '--data', survivor.folder, '--confirm', 'another-cluster']);
    expect(wrong.code).toBe(1);
    expect(contentOf(survivor.folder)).toEqual(untouched);

    const done = await runProgram(program, ['recover', '--data', survivor.folder, '--confirm', CLUSTER_ID, '--json']);
    expect({ code: done.code, err: done.err }).toEqual({ code: 0, err: '' });
    const { recovered } = JSON.parse(done.out) as { recovered: { memberId: string; generation: object; asideFolder: string } };
    expect(recovered).toMatchObject({ name: survivor.name, generation: { number: 2 }, asideFolder: `aside-${before.memberId}` });
    expect(recovered.memberId).not.toBe(before.memberId);
    const aside = contentOf(join(survivor.folder, recovered.asideFolder));
    // No checkpoint refers to a draft of the pages, so a recovery replaces it.
    const old = Object.entries(untouched).filter(([name]) => name.startsWith('current/') && name !== 'current/pages.new');
    expect(aside).toEqual(Object.fromEntries(old.map(([name, bytes]) => [name.slice('current/'.length), bytes])));

    await cluster.start(survivor);
    await eventually('it leads alone', async () => (await cluster.status(survivor, true))?.confirmed === true);
    const status = present(await cluster.status(survivor, true), 'it answers');
    expect(status).toMatchObject({ memberId: recovered.memberId, clusterId: CLUSTER_ID, generation: recovered.generation });
    const { members, removed } = present(status.replication, 'it serves').committedConfiguration;
    expect(members).toEqual([{ id: recovered.memberId, name: survivor.name, role: 'voter' }]);
    expect(removed.map(({ id }) => id)).toContain(before.memberId);
    expect(removed).toHaveLength(3);
    const client = connect(survivor);
    for (let key = 0; key < 200; key += 1) expect(await client.get(`key-${key}`)).toBe(`value-${key}`);
    expect(await client.set('after', 'recovery')).toBe('OK');

    // The lost members return. They are a majority of the old generation and must not keep the old cluster running next to the
    // new one.
    for (const member of lost) {
      renameSync(`${member.folder}.lost`, member.folder);
      await cluster.start(member);
    }
    for (const member of lost) {
      await eventually(
        `${member.name} stops serving`,
        async () => (await cluster.status(member))?.halt?.reason === 'HigherGeneration',
      );
      expect(await cluster.status(member)).toMatchObject({ state: 'halted', ready: false, halt: { needsReplacement: true } });
      expect(await readOnce(member, 'key-1')).toMatchObject({
        reply: { type: 'error', message: expect.stringMatching(/^LOADING .*HigherGeneration/) },
      });
      // The halt survives a restart.
      await cluster.kill(member);
      await cluster.start(member);
      await eventually('it has opened its data', async () => (await cluster.status(member))?.readyReason !== 'opening its data');
      expect((await cluster.status(member))?.halt?.reason).toBe('HigherGeneration');
    }
    expect(await cluster.status(survivor, true)).toMatchObject({ halt: null, confirmed: true });
    expect(await client.get('after')).toBe('recovery');

    // With empty data folders, they join the new generation as learners and then become voters.
    for (const member of lost) {
      await cluster.kill(member);
      rmSync(member.folder, { recursive: true });
      await cluster.join(survivor, member);
    }
    expect(await connect(present(lost[0], 'a member')).get('key-199')).toBe('value-199');
  });
});

describe('a rejected recovery changes nothing', () => {
  let cluster: LocalCluster;
  let survivor: LocalMember;

  beforeAll(async () => {
    cluster = await createCluster();
    survivor = present(cluster.members[2], 'three members');
    await writeKeys(await cluster.leader(), 20);
    for (const member of cluster.members) await cluster.kill(member, 'SIGTERM');
  });

  /** `reason` is the refusal's code, or a pattern that the error must match. */
  async function refused(words: readonly string[], reason: string | RegExp, folder = survivor.folder): Promise<void> {
    const before = contentOf(folder);
    const run = await runProgram(program, ['recover', ...words, '--confirm', CLUSTER_ID, '--json']);
    if (typeof reason === 'string') expect(JSON.parse(run.out)).toMatchObject({ refusal: { code: reason } });
    else expect(run.err).toMatch(reason);
    expect(run.code).toBe(1);
    expect(contentOf(folder)).toEqual(before);
  }

  function copyOf(member: LocalMember, name: string): string {
    const copy = join(cluster.folder, name);
    cpSync(member.folder, copy, { recursive: true });
    return copy;
  }

  test('a missing folder, or one without a member', async () => {
    await refused(['--data', join(cluster.folder, 'nowhere')], /nowhere/);
    const empty = join(cluster.folder, 'empty');
    mkdirSync(empty);
    await refused(['--data', empty], /"current"/, empty);
    await refused(['--data', survivor.folder, '--data', survivor.folder], /was passed more than once/);
  });

  test.each([
    ['another id', 'another-cluster\r', 1],
    ['an empty line', '\r', 0],
    ['Ctrl-D', '\u0004', 0],
    ['Ctrl-C', '\u0003', 0],
  ])('a terminal asks for the cluster id; entering %s changes nothing', async (_what, keys, code) => {
    const before = contentOf(survivor.folder);
    const terminal = new Terminal(['recover', '--data', survivor.folder]);
    await terminal.see(`type the cluster ID (${CLUSTER_ID})`);
    terminal.type(keys);
    expect(await terminal.done).toBe(code);
    const said = terminal.stdout.text + terminal.stderr.text;
    expect(said).toContain(code === 0 ? `--confirm ${CLUSTER_ID}` : `"another-cluster"`);
    expect(contentOf(survivor.folder)).toEqual(before);
  });

  test('entering the cluster id on a terminal works like --confirm', async () => {
    const copy = copyOf(survivor, 'confirmed');
    const terminal = new Terminal(['recover', '--data', copy]);
    await terminal.see('To cancel, press Enter: ');
    terminal.type(` ${CLUSTER_ID} \r`);
    expect(await terminal.done).toBe(0);
    expect(terminal.stderr.text).toBe('');
    const { out } = await runProgram(program, ['recover', '--data', copy, '--json']);
    expect(JSON.parse(out)).toMatchObject({ refusal: { code: 'quorum-not-lost' } });
  });

  test('the folder of a running member', async () => {
    const copy = copyOf(survivor, 'locked');
    rmSync(join(copy, 'lock'), { force: true });
    await cluster.start(survivor);
    const holder = readFileSync(join(survivor.folder, 'lock'), 'utf8');
    const run = await runProgram(program, ['recover', '--data', survivor.folder, '--confirm', CLUSTER_ID]);
    expect(run.code).toBe(1);
    expect(run.err).toContain(survivor.folder);
    expect(run.err).toContain(`process ${String((JSON.parse(holder) as { pid: number }).pid)}`);
    await cluster.kill(survivor, 'SIGTERM');
    // The lock's owner is on another machine and can't be checked, so the error names the lock file to remove.
    writeFileSync(join(copy, 'lock'), JSON.stringify({ ...(JSON.parse(holder) as object), host: 'elsewhere' }));
    await refused(['--data', copy], /elsewhere.*lock/, copy);
  });

  test('two copies of a folder', async () => {
    const copy = copyOf(survivor, 'copy');
    await refused(['--data', survivor.folder, '--data', copy], 'duplicate-member');
  });

  test('a quorum that only needs to be started', async () => {
    const folders = cluster.members.slice(0, 2).flatMap(({ folder }) => ['--data', folder]);
    await refused(folders, 'quorum-not-lost');
  });

  test('S11: a damaged log and a damaged identity', async () => {
    const copy = copyOf(survivor, 'damaged');
    const [segment] = readdirSync(join(copy, 'current/wal'));
    const file = join(copy, 'current/wal', present(segment, 'a segment'));
    const bytes = readFileSync(file);
    bytes.writeUInt8(bytes.readUInt8(520) ^ 0xff, 520);
    writeFileSync(file, bytes);
    await refused(['--data', copy], /\.wal at byte \d+/, copy);
    writeFileSync(join(copy, 'current/identity'), 'garbage');
    await refused(['--data', copy], /current\/identity: /, copy);
  });
});

test('S5: a member halts for good if, at its start, a file announces a newer generation of its cluster', async () => {
  const cluster = await LocalCluster.create({ program, members: 1, tls: newTlsFiles({ http: 'Disabled' }) });
  open.push(cluster);
  const member = await cluster.leader();
  const restartWith = async (file: string, text: string) => {
    await cluster.kill(member);
    writeFileSync(join(cluster.tlsFolder(member), file), text);
    await cluster.start(member);
    await eventually('it serves or halts', async () => {
      const status = await cluster.status(member);
      return Boolean(status?.ready || status?.halt);
    });
    return cluster.status(member);
  };
  const serving = { state: 'member', halt: null, memberId: (await cluster.status(member))?.memberId };
  const halted = { state: 'halted', replication: null, halt: { reason: 'HigherGeneration', needsReplacement: true } };
  expect(await restartWith('generation-another-cluster', '2\n')).toMatchObject(serving);
  expect(await restartWith(`generation-${CLUSTER_ID}`, '1\n')).toMatchObject(serving);
  expect(await restartWith(`generation-${CLUSTER_ID}`, '2\n')).toMatchObject(halted);
  expect(await restartWith(`generation-${CLUSTER_ID}`, '1\n')).toMatchObject(halted);
});
