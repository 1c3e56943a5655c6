/** What is reported and restored after faults of clocks, volumes, keys and the storage. The member is real, and runs on virtual time. */
import { beforeEach, expect, jest, test } from '@jest/globals';
import { pino } from 'pino';
import { logPage } from '../../../../src/api/admin-calls.ts';
import { GAPS_MAX } from '../../../../src/api/archive-fields.ts';
import { Archive, encodeSegment, manifestName, partName, segmentName } from '../../../../src/backup/archive/archive.ts';
import { LogShipper } from '../../../../src/backup/archive/log-shipper.ts';
import type { MemberClient } from '../../../../src/backup/archive/member-client.ts';
import { chooseBackup } from '../../../../src/backup/archive/choose-backup.ts';
import { restore } from '../../../../src/backup/archive/restore.ts';
import type { RestoreTarget } from '../../../../src/backup/archive/choose-backup.ts';
import { sealedStore } from '../../../../src/backup/archive/sealed-store.ts';
import { folderOf } from '../../../../src/backup/archive/timeline.ts';
import { Verifier } from '../../../../src/backup/archive/verifier.ts';
import { encodeBatch } from '../../../../src/storage/keyspace/commands/batch-codec.ts';
import { NodeHttpBackend } from '../../../../src/server/http-backend.ts';
import type { HttpBackendParts } from '../../../../src/server/http-backend.ts';
import { assert } from '../../../../src/base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../../../src/base/build.ts';
import { parseClusterId } from '../../../../src/base/ids.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { Key } from '../../../../src/storage/keyspace/keys/key.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import { storeOfMap } from '../../../support/buckets/archive-place.ts';

const TAIL_BYTES = 4096;
const objects = new Map<string, Buffer>();
const raw = storeOfMap(objects);
let key: string;
let group: NodeGroup;
let archive: Archive;
let shipper: LogShipper;
let verifier: Verifier;

const openArchive = () => new Archive(sealedStore(raw, () => [Buffer.from(key)]));
const timeline = () => archive.timeline(folderOf(shipper.leader!));
const latestMs = () => Date.parse(verifier.recoverable?.latestRecoverableTime ?? '');
const set = (name: string, value = '') => group.run(group.leader()!, 'SET', name, value);

/** The member drops this write before the archiver has it, as on a full volume. */
async function setUnseen(): Promise<void> {
  group.servingOf(group.leader()!).tail.hold('archiver', null);
  await set('missed', 'x'.repeat(TAIL_BYTES));
}

async function answered<Value>(call: Promise<Value>): Promise<Value> {
  let isDone = false;
  const answer = call.finally(() => (isDone = true));
  await group.until('the member answers', () => isDone);
  return answer;
}

const client: Pick<MemberClient, 'log' | 'snapshot'> = {
  async log(after) {
    const outcome = await answered(new NodeHttpBackend({ node: group.leader()!.node } as HttpBackendParts).log({ after }));
    return logPage.parse(outcome.ok && outcome.body);
  },
  async snapshot() {
    const copy = await answered(group.servingOf(group.leader()!).saver.save(true));
    assert(copy.ok, 'the leader takes a snapshot');
    const { index, stateHash, bytes, digest, end } = copy.value;
    async function* file() {
      for await (const chunk of bytes) yield Buffer.from(chunk);
      end();
    }
    return { index, stateHash, file: file(), digest: () => digest() ?? undefined };
  },
};

/** Archives and verifies everything. Returns the latest recoverable time. */
async function round(...backups: readonly string[]): Promise<number> {
  await group.time.advance(20);
  const wanted = backups.map((name) => ({ uid: name, name }));
  await verifier.run(folderOf(await shipper.ship(true)), wanted);
  return latestMs();
}

async function keysAt(target: RestoreTarget = {}): Promise<readonly string[]> {
  return [...(await restore(openArchive(), target)).state.contents()].map((content) => content.key.toString()).sort();
}

beforeEach(async () => {
  objects.clear();
  key = 'first';
  group = await NodeGroup.create(1, { trailingBytesMax: TAIL_BYTES });
  archive = openArchive();
  const members = [client as MemberClient];
  const parts = { archive, members, clock: group.time, random: new SeededRandom(1), log: pino({ enabled: false }) };
  shipper = new LogShipper({ ...parts, logIntervalMs: 1000 });
  verifier = new Verifier({ ...parts, logIntervalMs: 1000 }, shipper);
  await set('a');
  await round();
});

test('S20: writes of a cluster that started on an old copy of its volume are not reported as archived', async () => {
  const member = group.leader()!;
  const copy = member.disk.fork();
  for (const value of '1234') await set('lost', value);
  const beforeMs = await round();
  await group.kill(member);
  member.disk = copy;
  await group.start(member);
  await group.until('it leads', () => group.leader() !== null);
  const rounds = [];
  for (const value of '123456') {
    await set('new', value);
    const timeMs = await round().catch(() => null);
    rounds.push(timeMs === null ? 'failed' : (await keysAt({ timeMs })).join());
  }
  expect([...new Set(rounds)]).toEqual(['failed', 'a,new']);
  expect(await keysAt({ timeMs: beforeMs })).toEqual(['a', 'lost']);
});

test('a clock that was ahead for a moment hides no later write from a restore', async () => {
  group.leader()!.clockErrorMs = 3_600_000;
  await round();
  group.leader()!.clockErrorMs = 0;
  await set('b');
  const timeMs = group.time.wallMs();
  await group.time.advance(10);
  await set('c');
  await round();
  expect(await keysAt({ timeMs })).toEqual(['a', 'b']);
  expect(latestMs()).toBeLessThanOrEqual(group.time.wallMs());
  await expect(keysAt({ timeMs: timeMs + 60_000 })).rejects.toThrow('cannot restore to');
});

test('a leader whose clock is behind makes no reported time unrecoverable', async () => {
  await group.time.advance(2000);
  const timeMs = await round();
  group.leader()!.clockErrorMs = -3_600_000;
  await set('b');
  await round();
  expect(await keysAt({ timeMs })).toContain('a');
});

test('a damaged segment prevents only restores to the times that need it', async () => {
  const timeMs = await round();
  await set('b');
  const laterMs = await round();
  objects.set(segmentName(timeline().folder, timeline().segments.at(-1)!), Buffer.from('damaged'));
  expect(await keysAt({ timeMs })).toEqual(['a']);
  await expect(keysAt({ timeMs: laterMs })).rejects.toMatchObject({ code: 'ARCHIVE_DAMAGED' });
});

test('if a snapshot is damaged, a restore starts from an earlier one, unless the log has a gap', async () => {
  const damage = () => objects.set(partName(timeline().backups.at(-1)!, 0), Buffer.from('damaged'));
  await set('b');
  const timeMs = await round('second');
  await set('c');
  await round();
  damage();
  expect([(await keysAt({ timeMs })).join(), (await keysAt()).join()]).toEqual(['a,b', 'a,b,c']);
  await expect(keysAt({ backup: 'second' })).rejects.toMatchObject({ code: 'ARCHIVE_DAMAGED' });
  await setUnseen();
  await round();
  damage();
  await expect(keysAt()).rejects.toMatchObject({ code: 'ARCHIVE_DAMAGED' });
});

test('a restore of everything fails if a later generation has a log but no backup', async () => {
  await archive.writeSegment('group/2-00000000000000ab', { after: 9, last: 9, throughMs: latestMs() + 1000 }, encodeSegment([]));
  await expect(keysAt()).rejects.toThrow('set a time');
  expect(await keysAt({ timeMs: latestMs() })).toEqual(['a']);
});

test('a backup can be restored without the keys of earlier backups, but is never used instead of a later one', async () => {
  const timeMs = await round();
  key = 'second';
  await set('b');
  await round('second');
  expect([(await keysAt({ backup: 'second' })).join(), (await keysAt()).join()]).toEqual(['a,b', 'a,b']);
  await expect(keysAt({ timeMs })).rejects.toThrow('key that is missing');
  key = 'first';
  for (const name of objects.keys()) if (name.includes('/log/')) objects.delete(name);
  await expect(keysAt()).rejects.toThrow('key that is missing');
});

test('S20: the reported gaps include every time that cannot be restored, however many there are', async () => {
  const missed = [];
  for (let count = 0; count < GAPS_MAX + 2; count += 1) {
    await setUnseen();
    missed.push(group.time.wallMs());
    await round();
  }
  const gaps = verifier.recoverable?.gaps ?? [];
  expect(gaps).toHaveLength(GAPS_MAX);
  expect(
    missed.filter((atMs) => !gaps.some(({ from = '', to = '' }) => Date.parse(from) < atMs && atMs < Date.parse(to))),
  ).toEqual([]);
});

test('S16: an archiver that is too old for the log keeps failing, and marks nothing as damaged', async () => {
  const { folder, segments } = timeline();
  const { last, throughMs: timeMs } = segments.at(-1)!;
  const raise = encodeBatch({ timeMs, operations: [{ type: 'raise-feature-level', level: FEATURE_LEVEL_MAX + 1 }] });
  const entries = [Buffer.from(raise), Buffer.from('a new command')].map((payload) => ({ timeMs, stateHash: '', payload }));
  await archive.writeSegment(folder, { after: last, last: last + 2, throughMs: timeMs }, encodeSegment(entries));
  for (let attempt = 0; attempt < 2; attempt += 1) await expect(verifier.run(folder, [])).rejects.toThrow('newer version');
  expect([...objects.keys()].join()).not.toContain('damaged');
});

/** Adds a backup of another cluster, with the same content as ours. */
async function addCluster(name: string, laterMs: number): Promise<void> {
  const ours = timeline().backups[0]!;
  const timeMs = ours.timeMs + laterMs;
  const backup = { ...ours, id: `${timeMs}-00`, clusterId: parseClusterId(name)!, timeMs, verifiedAtMs: timeMs, parts: 0 };
  await openArchive().writeManifest(backup);
}

async function chosenCluster(): Promise<string> {
  const opened = openArchive();
  await opened.refresh();
  return chooseBackup(opened, {}).clusterId;
}

test('after each rebuild, a restore follows the last cluster', async () => {
  for (const [rebuild, name] of ['second', 'a-third'].entries()) {
    await addCluster(name, (rebuild + 1) * 60_000);
    expect(await chosenCluster()).toBe(name);
  }
});

test('a restore never goes back to an earlier cluster because the last one has no intact backup', async () => {
  const { timeMs } = timeline().backups[0]!;
  await openArchive().writeSegment(
    'second/1-0000000000000000',
    { after: 5, last: 5, throughMs: timeMs + 3_600_000 },
    encodeSegment([]),
  );
  await expect(chosenCluster()).rejects.toThrow('cluster second wrote last, but has no intact backup');
});

test('a restore needs no key of an earlier cluster, but never ignores a later one whose key is missing', async () => {
  key = 'other';
  await addCluster('earlier', -60_000);
  key = 'first';
  expect(await keysAt()).toEqual(['a']);
  key = 'other';
  await addCluster('later', 60_000);
  key = 'first';
  await expect(keysAt()).rejects.toThrow('key that is missing');
});

test('a restore does not choose between clusters that wrote at the same time', async () => {
  await addCluster('twin', 1000);
  await group.time.advance(5000);
  await set('b');
  await round();
  await expect(chosenCluster()).rejects.toThrow('several clusters match');
});

test('only an archive without files counts as empty', async () => {
  objects.delete(manifestName(timeline().backups[0]!));
  await expect(keysAt()).rejects.toThrow('damaged or unfinished');
  objects.clear();
  await expect(keysAt()).rejects.toThrow('has no verified backup');
});

test('after the storage has failed, a restore continues with the segment that it could not read', async () => {
  for (const name of 'bcd') {
    await set(name);
    await round();
  }
  const failing = new Set([segmentName(timeline().folder, timeline().segments.at(-1)!)]);
  const reads: string[] = [];
  const get = async (name: string) => {
    if (failing.delete(name)) throw new Error('SlowDown');
    reads.push(name);
    return raw.get(name);
  };
  const [flaky, progress] = [new Archive(sealedStore({ ...raw, get }, () => [Buffer.from(key)])), { unfinished: null }];
  await expect(restore(flaky, {}, progress)).rejects.toThrow('SlowDown');
  expect((await restore(flaky, {}, progress)).state.keys).toBe(4);
  const contents = reads.filter((name) => !name.includes('/backups/'));
  expect(contents).toEqual([...new Set(contents)]);
});

test('while the members wait for the archive, the log is uploaded every second, whatever the interval', async () => {
  const parts = { archive, members: [client as MemberClient], clock: group.time, log: pino({ enabled: false }) };
  const slow = new LogShipper({ ...parts, logIntervalMs: 300_000 });
  const uploadsInASecond = async (): Promise<number> => {
    const before = objects.size;
    await group.time.advance(1000);
    await slow.ship();
    return objects.size - before;
  };
  await slow.ship();
  expect(await uploadsInASecond()).toBe(0);
  slow.isAwaited = true;
  expect(await uploadsInASecond()).toBe(1);
});

test('S33: a backup whose content differs from that of the leader is not verified', async () => {
  await set('a', 'right');
  await round('intact');
  expect(timeline().backups.at(-1)?.digest).toMatch(/^[0-9a-f]{16}$/);
  await setUnseen();
  const snapshot = await client.snapshot();
  jest.spyOn(client, 'snapshot').mockResolvedValueOnce({ ...snapshot, digest: () => '0'.repeat(16) });
  await expect(round('other')).rejects.toThrow('the content of the restored backup has the digest');
});

test('S33: a log that leads to other content than the members have is not verified', async () => {
  const { check, replica } = group.servingOf(group.leader()!);
  const isVerifiedAfterPass = async () => {
    check.request();
    await group.until('the pass ends', () => check.report.running === null);
    await round();
    return ![...objects.keys()].some((name) => name.includes('damaged'));
  };
  await round('first');
  await set('a', 'right');
  expect(await isVerifiedAfterPass()).toBe(true);
  replica.state.offlineKeyspace.store(new Key(Buffer.from('a'), 0), Buffer.from('wrong'), null);
  expect(await isVerifiedAfterPass()).toBe(false);
});
