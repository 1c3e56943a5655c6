import { describe, expect, test } from '@jest/globals';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { encodeBatch } from '../../../../src/storage/keyspace/commands/batch-codec.ts';
import { readSaved } from '../../../../src/backup/recovery/saved-file.ts';
import type { SavedOrigin } from '../../../../src/replication/log/saved-snapshot.ts';
import { encodeOrigin, SAVED_FORMAT_VERSION } from '../../../../src/replication/log/saved-snapshot.ts';
import { encodeSnapshot } from '../../../../src/replication/log/snapshot-codec.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { baseAt, CLUSTER } from './member.ts';
import { commandOf } from '../../../support/commands.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { memoryPages } from '../../../support/memory-pages.ts';

const ORIGIN: SavedOrigin = {
  clusterId: CLUSTER,
  generation: { number: 3, id: 'abcdef0123456789' },
  takenFrom: 'orders-1',
  version: '0.1.0',
  takenAtMs: 1_700_000_000_000,
};
const HEADER = { base: baseAt(7, 2), featureLevel: 1 };

async function bytesOf(): Promise<{ bytes: Buffer; state: StateMachine }> {
  const state = StateMachine.empty(CATALOG, memoryPages());
  state.apply(7, encodeBatch({ timeMs: 5, operations: [commandOf('MSET', 'a', 'one', 'b', 'two')] }));
  const pieces: Uint8Array[] = [encodeOrigin(ORIGIN)];
  for await (const piece of encodeSnapshot(HEADER, state.chunks())) pieces.push(piece);
  return { bytes: Buffer.concat(pieces), state };
}

async function readBack(bytes: Uint8Array): ReturnType<typeof readSaved> {
  const disk = new SimulatedDisk({ hop: () => Promise.resolve() });
  const file = await disk.open('saved', { create: true });
  await file.write(0, [bytes]);
  return readSaved(file);
}

describe('a saved snapshot', () => {
  test('contains its cluster, its time, its position and the state', async () => {
    const { bytes, state } = await bytesOf();
    const saved = await readBack(bytes);
    expect(saved).toMatchObject({ ok: true, value: { origin: ORIGIN, header: HEADER, fileBytes: bytes.length } });
    expect(saved.ok && saved.value.state.stateHash).toBe(state.stateHash);
    expect(saved.ok && saved.value.state.keys).toBe(2);
  });

  test('is rejected with a reason if truncated anywhere or one byte longer', async () => {
    const { bytes } = await bytesOf();
    for (let length = 0; length < bytes.length; length += 1) {
      expect({ length, ok: (await readBack(bytes.subarray(0, length))).ok }).toEqual({ length, ok: false });
    }
    expect((await readBack(Buffer.concat([bytes, Buffer.alloc(1)]))).ok).toBe(false);
  });

  test('is rejected if any bit was flipped', async () => {
    const { bytes } = await bytesOf();
    for (let at = 0; at < bytes.length; at += 1) {
      const copy = Buffer.from(bytes);
      copy.writeUInt8(copy.readUInt8(at) ^ (1 << (at % 8)), at);
      expect({ at, ok: (await readBack(copy)).ok }).toEqual({ at, ok: false });
    }
  });

  test('S16: is rejected if its format or feature level is too new, and the error names it', async () => {
    const { bytes } = await bytesOf();
    const later = Buffer.from(bytes);
    later.writeUInt16LE(SAVED_FORMAT_VERSION + 1, 8);
    expect(await readBack(later)).toMatchObject({
      ok: false,
      reason: expect.stringContaining(`format ${SAVED_FORMAT_VERSION + 1}`),
    });
    const level = Buffer.from(bytes);
    level.writeUInt16LE(99, bytes.indexOf('QRT-SNAP') + 8);
    expect(await readBack(level)).toMatchObject({
      ok: false,
      reason: expect.stringContaining('format 99'),
    });
  });
});
