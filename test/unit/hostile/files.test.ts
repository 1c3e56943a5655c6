/**
 * Fuzzes the readers of our own files (see test/support/hostile-bytes.ts). Checksums reject nearly all damaged files, so each file is also
 * read with corrected checksums to test the code behind them.
 */
import { crc32 } from 'node:zlib';
import { describe, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { BATCH_ALIGNMENT, BATCH_HEADER_BYTES, findBatchHeaders, readBatch } from '../../../src/replication/log/batch.ts';
import { decodeIdentity, encodeIdentity } from '../../../src/replication/log/identity-file.ts';
import { readSegmentHeader, SEGMENT_HEADER_BYTES } from '../../../src/replication/log/segment.ts';
import { PREFIX_BYTES, TRAILER_BYTES } from '../../../src/replication/log/snapshot-codec.ts';
import { openSnapshotFiles } from '../../../src/replication/log/snapshot-files.ts';
import { assertForHostile, assertForHostileAsync, describeBytes, FUZZ_RUNS, readHostile } from '../../support/hostile-bytes.ts';
import { SimulatedDisk } from '../../support/simulated-disk.ts';
import { segmentFiles } from '../replication/log/batch-places.ts';
import { HOP, fullLife, Promises } from '../replication/log/crash-sweep.ts';
import { baseAt, CLUSTER, memberId, TestMember } from '../replication/log/member.ts';

jest.setTimeout(600_000 + 60 * FUZZ_RUNS);

/** Fewer runs, because reading a file takes dozens of disk operations. */
const FILE_RUNS = Math.ceil(FUZZ_RUNS / 4);
/** A reader that needs more disk operations than this is considered stuck. */
const OPERATIONS_MAX = 5000;

describe('the identity file', () => {
  const identities = fc
    .record({
      former: fc.array(fc.nat(15), { maxLength: 4 }),
      bootstrapped: fc.boolean(),
      fenced: fc.option(fc.string({ maxLength: 9 })),
      lostThroughTerm: fc.option(fc.maxSafeNat()),
    })
    .map(({ former, bootstrapped, fenced, lostThroughTerm }) => {
      const bootstrap = bootstrapped ? { epoch: 3, configuration: baseAt(0, 0).configuration } : null;
      const membership = { clusterId: CLUSTER, generation: { number: 2, id: 'ab'.repeat(8) }, bootstrap };
      const formerIds = former.map(memberId);
      return encodeIdentity({ memberId: memberId(1), membership, formerIds, fenced, lostThroughTerm, protocol: 'Raft' });
    });

  /** Corrects the length and the checksum. */
  function repaired(bytes: Buffer): Buffer {
    if (bytes.length < 18) return bytes;
    const whole = Buffer.from(bytes);
    whole.writeUInt32LE(whole.length - 18, 10);
    whole.writeUInt32LE(crc32(whole.subarray(0, -4)), whole.length - 4);
    return whole;
  }

  test.each([
    { what: 'with the original checksums', repair: (bytes: Buffer) => bytes },
    { what: 'with a corrected checksum', repair: repaired },
  ])('random bytes $what are read as an identity or reported as damaged', async ({ repair }) => {
    const seen = { read: 0, damaged: 0 };
    await assertForHostile(identities, (bytes) => {
      const outcome = readHostile((each) => decodeIdentity(each, 'identity'), repair(bytes), []);
      if (!outcome?.value.ok) seen.damaged += 1;
      else {
        seen.read += 1;
        const identity = outcome.value.value;
        expect(decodeIdentity(encodeIdentity(identity), 'identity')).toEqual({ ok: true, value: identity });
      }
    });
    expect(seen.read).toBeGreaterThan(20);
    expect(seen.damaged).toBeGreaterThan(20);
  });
});

/** A disk with a log of several segments, all kinds of records, and a snapshot. */
async function livedDisk(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk(HOP);
  await fullLife(disk, new Promises());
  return disk.fork(HOP);
}

/** Corrects the checksums of the segment header and of every batch whose marker is intact. */
function repairedSegment(bytes: Buffer): Buffer {
  if (bytes.length < SEGMENT_HEADER_BYTES) return bytes;
  const whole = Buffer.from(bytes);
  whole.writeUInt32LE(crc32(whole.subarray(0, SEGMENT_HEADER_BYTES - 4)), SEGMENT_HEADER_BYTES - 4);
  const reading = readSegmentHeader(whole, { min: 1, max: 1 });
  if (reading.type !== 'header') return whole;
  for (let at = whole.indexOf('QRTB'); at >= 0; at = whole.indexOf('QRTB', at + 1)) repairBatch(whole, at, reading.header.salt);
  return whole;
}

function repairBatch(segment: Buffer, at: number, salt: Buffer): void {
  const bodyAt = at + BATCH_HEADER_BYTES;
  if (bodyAt > segment.length) return;
  const bodyLength = segment.readUInt32LE(at + 12);
  segment.writeUInt32LE(crc32(segment.subarray(bodyAt, bodyAt + bodyLength), crc32(salt)), at + 8);
  segment.writeUInt32LE(crc32(segment.subarray(at + 8, bodyAt), crc32(salt)), at + 4);
}

describe('the log', () => {
  test.each([
    { what: 'with the original checksums', repair: (bytes: Buffer) => bytes },
    { what: 'with corrected checksums', repair: repairedSegment },
  ])('random bytes $what are read as a header and batches, or rejected', async ({ repair }) => {
    const disk = await livedDisk();
    const files = await segmentFiles(disk);
    const seen = { header: 0, batch: 0 };
    await assertForHostile(fc.constantFrom(...files.map((file) => disk.contents(file))), (bytes) => {
      const segment = repair(bytes);
      const reading = readHostile((each) => readSegmentHeader(each, { min: 1, max: 1 }), segment, [])?.value;
      if (reading?.type !== 'header') return;
      seen.header += 1;
      const { salt } = reading.header;
      readHostile((each) => findBatchHeaders(each, 0, salt), segment, []);
      for (let offset = SEGMENT_HEADER_BYTES; ;) {
        const at = offset;
        const batch = readHostile((each) => readBatch(each, at, salt), segment, [])?.value;
        if (batch?.type !== 'batch') break;
        seen.batch += 1;
        expect(batch.end).toBeGreaterThan(offset);
        expect(batch.end - BATCH_ALIGNMENT).toBeLessThan(segment.length);
        offset = batch.end;
      }
    });
    expect(seen.header).toBeGreaterThan(20);
    expect(seen.batch).toBeGreaterThan(20);
  });

  test.each([
    { what: 'with the original checksums', repair: (bytes: Buffer) => bytes },
    { what: 'with corrected checksums', repair: repairedSegment },
  ])('S11: with random bytes $what in a segment, the log opens, or reports damage and stays unchanged', async ({ repair }) => {
    const lived = await livedDisk();
    const seen = { opened: 0, damaged: 0 };
    for (const file of await segmentFiles(lived)) {
      const check = async (bytes: Buffer): Promise<void> => {
        const disk = lived.fork({ ...HOP, beforeOperation: boundedOperations() });
        disk.replace(file, repair(bytes));
        const before = disk.listing();
        const outcome = await opened(disk, bytes);
        if ('member' in outcome) {
          seen.opened += 1;
          return;
        }
        seen.damaged += 1;
        expect(disk.listing()).toEqual(before);
      };
      await assertForHostileAsync(fc.constant(lived.contents(file)), check, FILE_RUNS);
    }
    expect(seen.opened).toBeGreaterThan(10);
    expect(seen.damaged).toBeGreaterThan(10);
  });
});

async function opened(disk: SimulatedDisk, bytes: Buffer): ReturnType<typeof TestMember.tryOpen> {
  try {
    return await TestMember.tryOpen(disk);
  } catch (error) {
    throw new Error(`${describeBytes(bytes)}: ${String(error)}`, { cause: error });
  }
}

function boundedOperations(): () => void {
  let operations = 0;
  return () => {
    operations += 1;
    if (operations > OPERATIONS_MAX) throw new Error(`a reader has not finished after ${OPERATIONS_MAX} operations of the disk`);
  };
}

describe('snapshots', () => {
  async function snapshotFile(): Promise<Buffer> {
    const disk = new SimulatedDisk(HOP);
    await disk.makeFolder('snapshots');
    const files = await openSnapshotFiles({ disk, folder: 'snapshots' });
    const stored = await files.write({ base: baseAt(9, 3), featureLevel: 1 }, [
      Buffer.from('a'),
      Buffer.alloc(300, 2),
      Buffer.from('end'),
    ]);
    return disk.contents(`snapshots/${stored.file}`);
  }

  /** Corrects the checksums of the header, chunks and trailer. */
  function repaired(bytes: Buffer): Buffer {
    const whole = Buffer.from(bytes);
    if (whole.length < PREFIX_BYTES) return whole;
    let at = PREFIX_BYTES + whole.readUInt32LE(PREFIX_BYTES - 4);
    if (at + 4 > whole.length) return whole;
    whole.writeUInt32LE(crc32(whole.subarray(0, at)), at);
    at += 4;
    while (at + 8 <= whole.length) {
      const length = whole.readUInt32LE(at);
      if (length === 0 || at + 8 + length > whole.length) break;
      whole.writeUInt32LE(crc32(whole.subarray(at + 8, at + 8 + length)), at + 4);
      at += 8 + length;
    }
    if (whole.length >= TRAILER_BYTES) whole.writeUInt32LE(crc32(whole.subarray(0, -4)), whole.length - 4);
    return whole;
  }

  test.each([
    { what: 'with the original checksums', repair: (bytes: Buffer) => bytes },
    { what: 'with corrected checksums', repair: repaired },
  ])('random bytes $what are read as a snapshot, or reported as damaged and kept', async ({ repair }) => {
    const file = await snapshotFile();
    const seen = { whole: 0, damaged: 0 };
    const check = async (bytes: Buffer): Promise<void> => {
      const disk = new SimulatedDisk({ ...HOP, beforeOperation: boundedOperations() });
      await disk.makeFolder('snapshots');
      const name = '0000000000000009-0000000000000003.snapshot';
      await (await disk.open(`snapshots/${name}`, { create: true })).write(0, [repair(bytes)]);
      const reports: string[] = [];
      const files = await openSnapshotFiles({ disk, folder: 'snapshots', damaged: (damagedFile) => reports.push(damagedFile) });
      const before = disk.listing();
      const newest = await files.newest();
      expect(reports).toEqual(newest ? [] : [name]);
      expect(disk.listing()).toEqual(before);
      if (!newest) {
        seen.damaged += 1;
        return;
      }
      seen.whole += 1;
      let total = 0;
      for await (const chunk of files.chunks(newest)) total += chunk.length;
      expect(total).toBeLessThan(bytes.length);
    };
    await assertForHostileAsync(fc.constant(file), check, FILE_RUNS);
    expect(seen.whole).toBeGreaterThan(5);
    expect(seen.damaged).toBeGreaterThan(20);
  });
});
