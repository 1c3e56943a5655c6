/** Rule S16: what the entries and states of lower feature levels do to a state, and what a leader tells members that have such a level. */
import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { withCurrentHead } from '../../../src/old-data/snapshot-head.ts';
import { encodeBatch } from '../../../src/storage/keyspace/commands/batch-codec.ts';
import { decodeChange } from '../../../src/storage/keyspace/changes/decode.ts';
import { changesOf, sealEntry } from '../../../src/storage/keyspace/changes/entry.ts';
import { CHANGE } from '../../../src/storage/keyspace/changes/kinds.ts';
import { ChangeRecorder } from '../../../src/storage/keyspace/changes/recorder.ts';
import { HEADER_BYTES, LEVEL_OFFSET, LINK_BYTES } from '../../../src/storage/keyspace/snapshot/head.ts';
import { StateHash } from '../../../src/storage/keyspace/changes/state-hash.ts';
import { commandOf } from '../../support/commands.ts';
import { coolAll } from '../storage/layers/model.ts';
import { OldDriver, snapshotOf, stateAt } from '../storage/keyspace/driver.ts';

test.each([2, 5, 6])('an entry of commands that raises level 1 to %i leaves the hash that the members had', (level) => {
  const [state, hash] = [stateAt(5), new StateHash()];
  const payload = encodeBatch({ timeMs: 1, operations: [{ type: 'raise-feature-level', level }] });
  for (const value of [1, crc32(payload), level]) hash.add(value);
  state.apply(1, payload);
  expect([state.stateHash, state.featureLevel]).toEqual([hash.toString(), Math.max(5, level)]);
});

test('a logged level below 5 has no effect', () => {
  const [state, recorder] = [stateAt(5), new ChangeRecorder()];
  recorder.record(CHANGE.featureLevel, 3);
  for (const payload of sealEntry(stateAt(5).offlineKeyspace, 1, recorder.out, Infinity)) state.apply(1, payload);
  expect([state.offlineKeyspace.link.count, state.featureLevel]).toEqual([1, 5]);
});

test("each leader's first entry begins with the level, also if an earlier one was undone", () => {
  const { drafts } = stateAt(5);
  const firstChange = (term: number) => {
    drafts.begin({ term, timeMs: 1, dataBytesMax: 1e9, hasTick: false });
    drafts.run(commandOf('SET', 'k', 'v'));
    const [payload] = drafts.seal(Infinity).payloads;
    return decodeChange(present(changesOf(present(payload, 'it is logged')), 'it holds changes'), null);
  };
  const level = { kind: 'featureLevel', level: 5 };
  expect(firstChange(1)).toEqual(level);
  drafts.undo();
  expect([1, 1, 2].map(firstChange)).toEqual([level, { kind: 'nextRevision' }, level]);
});

test('a script in an entry of commands gets the same keys, whether or not they have cooled', async () => {
  const [warm, cold] = [new OldDriver(), new OldDriver()];
  for (const driver of [warm, cold]) driver.run('EVAL', "for i = 1, 500 do redis.call('SET', 'key:' .. i, i) end", '0');
  await coolAll(cold.state);
  expect(cold.state.tables.some(({ top, size }) => top.size < size)).toBe(true);
  const script = `local keys = redis.call('SCAN', 0, 'COUNT', 9)[2]
    for i = 1, 9 do keys[#keys + 1] = redis.call('RANDOMKEY') end
    redis.call('DEL', unpack(keys))
    return keys`;
  for (let round = 0; round < 3; round += 1) expect(cold.run('EVAL', script, '0')).toEqual(warm.run('EVAL', script, '0'));
  expect(cold.state.stateHash).toBe(warm.state.stateHash);
});

test.each([1, 7, 1e6])('a snapshot of level 1 gets the current head, in chunks of %i bytes', async (chunkBytes) => {
  const driver = new OldDriver();
  driver.line('SET k v');
  const current = snapshotOf(driver.state);
  const linkAt = HEADER_BYTES + 4 + current.readUInt32LE(HEADER_BYTES);
  const old = Buffer.concat([Buffer.of(3), current.subarray(1, linkAt), current.subarray(linkAt + LINK_BYTES)]);
  old.writeUInt32LE(1, LEVEL_OFFSET);
  async function* chunks() {
    for (let at = 0; at < old.length; at += chunkBytes) yield old.subarray(at, at + chunkBytes);
  }
  const converted: Buffer[] = [];
  for await (const chunk of withCurrentHead(chunks())) converted.push(chunk);
  expect(Buffer.concat(converted)).toEqual(current);
});
