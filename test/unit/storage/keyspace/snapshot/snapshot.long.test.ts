import { describe, expect, test } from '@jest/globals';
import { SNAPSHOT_CHUNK_BYTES } from '../../../../../src/storage/keyspace/limits.ts';
import { MalformedBytesError } from '../../../../../src/base/bytes.ts';
import { Driver, keyOf, restore, snapshotOf } from '../driver.ts';

function filled(): Driver {
  const driver = new Driver();
  for (let at = 0; at < 300; at += 1)
    driver.run('SET', `key:${at}`, 'v'.repeat(at * 7), ...(at % 3 === 0 ? ['EX', String(at + 1)] : []));
  driver.run('SET', 'large', Buffer.alloc(300_000, 'L'));
  driver.run('DEL', 'key:5', 'key:7');
  return driver;
}

describe('snapshots', () => {
  test('chunks have about the configured size, and long values are split', () => {
    const chunks = [...filled().state.chunks()];
    expect(chunks.length).toBeGreaterThan(8);
    for (const chunk of chunks) expect(chunk.length).toBeLessThanOrEqual(2 * SNAPSHOT_CHUNK_BYTES);
  });

  test('chunks whose memory is reused have the same bytes', () => {
    const { state } = filled();
    const memories = new Set<ArrayBufferLike>();
    const copies = Array.from(state.chunks({ isReusing: true }), (chunk) => {
      memories.add(chunk.buffer);
      return Buffer.from(chunk);
    });
    expect(Buffer.concat(copies).equals(snapshotOf(state))).toBe(true);
    expect(memories.size).toBeLessThanOrEqual(4);
  });

  test.each([1, 13, 4096, 1_000_000])('chunks of %d bytes restore the same state', (pieceBytes) => {
    const small = new Driver();
    small.line('MSET a 1 b 2 c 3');
    small.line('DEL b');
    const driver = pieceBytes === 1 ? small : filled();
    const bytes = snapshotOf(driver.state);
    const restored = restore(bytes, pieceBytes);
    expect(snapshotOf(restored).equals(bytes)).toBe(true);
    expect(restored.modRevision(keyOf('b'))).toBe(driver.touch('b'));
    expect(restored.nextDeadlineMs()).toBe(driver.state.nextDeadlineMs());
  });

  test.each([7, 1000, 65_536])('later chunks of %d bytes overwrite nothing that has been restored', (pieceBytes) => {
    const driver = new Driver();
    for (let at = 0; at < 40; at += 1) {
      const value = String(at).repeat(at * 90);
      driver.run('HSET', `hash:${at % 3}`, `field:${at}`, value);
      driver.run('RPUSH', `list:${at % 3}`, value);
      driver.run('XADD', `stream:${at % 3}`, '*', 'field', value);
      driver.run('SET', `key:${at}`, value, 'EX', String(at + 1));
    }
    driver.run('SCRIPT', 'LOAD', 'return 1');
    driver.run('SET', 'longer than the reused buffer', Buffer.alloc(pieceBytes === 7 ? 0 : 5_000_000, 'L'));
    const bytes = snapshotOf(driver.state);
    expect(snapshotOf(restore(bytes, pieceBytes)).equals(bytes)).toBe(true);
  });

  test('a key that occurs twice is rejected, wherever the chunks end', () => {
    const driver = new Driver();
    driver.line(`MSET key:a ${'a'.repeat(100)} key:b ${'a'.repeat(100)}`);
    const bytes = snapshotOf(driver.state);
    bytes.write('key:a', bytes.indexOf('key:b'));
    for (let pieceBytes = 1; pieceBytes <= bytes.length; pieceBytes += 1)
      expect(() => restore(bytes, pieceBytes)).toThrow('out of order');
  });

  test("a snapshot doesn't contain changes that were made while it was written", () => {
    const driver = filled();
    const before = snapshotOf(driver.state);
    const chunks: Buffer[] = [];
    let step = 0;
    for (const chunk of driver.state.chunks()) {
      chunks.push(Buffer.from(chunk));
      driver.run('SET', `key:${step}`, 'changed');
      driver.run('SETRANGE', 'large', String(step), 'changed');
      driver.run('APPEND', 'large', 'changed');
      driver.run('DEL', `key:${299 - step}`);
      step += 1;
    }
    expect(step).toBeGreaterThan(8);
    expect(Buffer.concat(chunks).equals(before)).toBe(true);
    expect(snapshotOf(driver.state).equals(before)).toBe(false);
  });

  test('S16: the format version comes first, and the error for an unknown one names it', () => {
    const bytes = snapshotOf(filled().state);
    expect(bytes[0]).toBe(4);
    bytes[0] = 66;
    expect(() => restore(bytes)).toThrow('data format 66');
  });

  test('truncated or extra bytes are rejected', () => {
    const bytes = snapshotOf(filled().state);
    for (const length of [0, 1, 20, 60, 5000, bytes.length - 1])
      expect(() => restore(bytes.subarray(0, length))).toThrow(MalformedBytesError);
    expect(() => restore(Buffer.concat([bytes, Buffer.of(0)]))).toThrow(MalformedBytesError);
  });

  test('an empty state can be restored', () => {
    const restored = restore(snapshotOf(new Driver().state));
    expect(restored).toMatchObject({ keys: 0, timeMs: 0, featureLevel: 5, dataBytes: 0 });
    expect(new Driver(restored).line('INCR n')).toBe(':1');
  });
});
