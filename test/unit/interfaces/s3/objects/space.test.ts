/** The replicated state of objects (rule S26). */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { archivedThroughMs, epochOf, INTENT_MS, KEEP_GARBAGE_MS } from '../../../../../src/interfaces/s3/objects/blobs.ts';
import {
  blobsMissingOn,
  lackingCopies,
  lackingCopiesWithout,
  redundancyOf,
  sumOver,
} from '../../../../../src/interfaces/s3/objects/copies.ts';
import { listPage } from '../../../../../src/interfaces/s3/objects/listing.ts';
import { digestOf, objectsMachine } from '../../../../../src/interfaces/s3/objects/machine.ts';
import type { ObjectOperation, OperationReply } from '../../../../../src/interfaces/s3/objects/operations.ts';
import { CHUNK_BYTES, objectOf, rowsOf } from '../../../../../src/interfaces/s3/objects/records.ts';
import { Driver, restore, snapshotOf } from '../../../storage/keyspace/driver.ts';

const [A, B, C] = ['a', 'b', 'c'].map((digit) => digit.repeat(16)) as [string, string, string];
const idOf = (number: number): string => String(number).padStart(32, '0');
const bucket = 'files';
const common = { bucket, description: { headers: [] }, conditions: {}, etag: 'etag' };

class Objects {
  readonly driver = new Driver();
  readonly view = this.driver.state.spaces.view('objects');

  constructor() {
    this.apply({ type: 'create-bucket', bucket });
  }

  apply(operation: ObjectOperation | Buffer): string | null {
    const payload = Buffer.isBuffer(operation) ? operation : Buffer.from(JSON.stringify(operation));
    return (JSON.parse(String(this.driver.apply({ type: 'space', space: 'objects', payload })[0])) as OperationReply).rejection;
  }

  /** Begins a blob of two chunks. */
  begin(number: number, holders = [A, B]) {
    this.apply({ type: 'begin', bucket, id: idOf(number), size: CHUNK_BYTES + 1 });
    return { id: idOf(number), holders, epoch: epochOf(this.view) };
  }

  put(key: string, number: number, holders = [A, B]): string | null {
    return this.apply({ type: 'put', ...common, key, content: this.begin(number, holders) });
  }

  get garbage(): number[] {
    return [...rowsOf(this.view, 'garbage')].map(([, { id }]) => Number(id));
  }
}

test('garbage is kept for the archiver only until its request expires', () => {
  const objects = new Objects();
  const throughAt = (laterMs: number) => archivedThroughMs(objects.view, objects.driver.state.timeMs + laterMs);
  expect(throughAt(0)).toBe(Infinity);
  objects.apply({ type: 'keep-garbage', sinceMs: 100 });
  expect([throughAt(KEEP_GARBAGE_MS - 1), throughAt(KEEP_GARBAGE_MS)]).toEqual([99, Infinity]);
});

test('every blob is an intent, stored or garbage, and is stored exactly while it is referenced', async () => {
  const step = fc.record({ kind: fc.nat(9), key: fc.constantFrom('x', 'y'), other: fc.constantFrom('x', 'y'), pick: fc.nat(20) });
  const check = (steps: readonly { kind: number; key: string; other: string; pick: number }[]): void => {
    const objects = new Objects();
    const { view } = objects;
    let begun = 0;
    for (const { kind, key, other, pick } of steps) {
      const upload = { ...common, key, uploadId: idOf(key.charCodeAt(0)) };
      const parts = [...rowsOf(view, 'parts', upload.uploadId)].map(([, part]) => part).slice(pick % 2);
      const source = {
        bucket,
        key: other,
        etag: 'etag',
        modifiedMs: objectOf(view, { bucket, key: other })?.head.modifiedMs ?? 0,
      };
      const operations: readonly (() => ObjectOperation)[] = [
        () => ({ type: 'put', ...upload, content: objects.begin((begun += 1)) }),
        () => ({ type: 'put', ...upload, content: { id: idOf(pick), holders: [A], epoch: 0 } }),
        () => ({ type: 'copy', ...upload, source }),
        () => ({ type: 'delete', ...upload }),
        () => ({ type: 'create-upload', ...upload }),
        () => ({ type: 'put-part', ...upload, number: 1 + (pick % 3), content: objects.begin((begun += 1)) }),
        () => ({ type: 'complete', ...upload, numbers: parts.map(({ number }) => number), digest: digestOf(parts) }),
        () => ({ type: 'abort', ...upload }),
        () => ({ type: 'abandon', id: idOf(pick) }),
        () => ({
          type: pick % 2 === 0 ? 'hold' : 'release',
          member: other === 'x' ? B : C,
          blobs: [idOf(pick >> 1)],
          members: [A, B],
        }),
      ];
      objects.apply(operations[kind]!());
    }
    const inObjects = ['x', 'y'].flatMap((key) => (objectOf(view, { bucket, key })?.content ?? []) as readonly { id: string }[]);
    const contained = [...inObjects, ...[...rowsOf(view, 'parts')].map(([, part]) => part)].map(({ id }) => id);
    const stored = [...rowsOf(view, 'blobs')];
    expect(stored.flatMap(([id, [, references]]) => Array<string>(references).fill(id))).toEqual(contained.sort());
    const all = [...[...stored, ...rowsOf(view, 'intents')].map(([id]) => Number(id)), ...objects.garbage];
    expect(all.sort((left, right) => left - right)).toEqual(Array.from({ length: begun }, (_, at) => at + 1));
    expect([sumOver(view, 'chunks'), view.table('placement').size]).toEqual([2 * stored.length, stored.length]);
    expect(snapshotOf(restore(snapshotOf(objects.driver.state)))).toEqual(snapshotOf(objects.driver.state));
  };
  await fc.assert(fc.property(fc.array(step, { minLength: 20, maxLength: 60 }), check), { seed: 1, numRuns: 60 });
});

test('an intent expires unless it is renewed, and can then never be stored', () => {
  const objects = new Objects();
  const [late, renewed] = [objects.begin(1), objects.begin(2)];
  objects.driver.timeMs += INTENT_MS - 1;
  objects.apply({ type: 'renew', id: renewed.id });
  objects.driver.timeMs += 1;
  objects.apply({ type: 'expire', blobs: [late.id, renewed.id] });
  expect([late, renewed].map((content) => objects.apply({ type: 'put', ...common, key: 'x', content }))).toEqual([
    'no-intent',
    null,
  ]);
  expect(objects.garbage).toEqual([1]);
});

test('garbage stays listed until every member has deleted it', () => {
  const objects = new Objects();
  for (const number of [1, 2, 3]) objects.put('x', number);
  const sweep = (member: string, through: number, members = [A, B, C]): number[] => {
    objects.apply({ type: 'swept', member, through, members });
    return objects.garbage;
  };
  expect([sweep(A, 2), sweep(B, 2), sweep(C, 1), sweep(A, 0, [A, B])]).toEqual([[1, 2], [1, 2], [2], []]);
});

test('copies that were counted before the removal of a member began are counted again', () => {
  const objects = new Objects();
  const content = objects.begin(1);
  objects.apply({ type: 'fence' });
  expect(objects.apply({ type: 'put', ...common, key: 'x', content })).toBe('old-epoch');
  expect(objects.apply({ type: 'put', ...common, key: 'x', content: { ...content, epoch: 1 } })).toBeNull();
});

test('a member is needed until a majority of the others holds its chunks', () => {
  const objects = new Objects();
  const { view } = objects;
  const voters = [A, B, C];
  const needed = () => voters.map((id) => lackingCopiesWithout(view, voters, id));
  for (const number of [1, 2]) objects.put(`key-${number}`, number);
  expect([lackingCopies(view, voters), needed()]).toEqual([0, [4, 4, 0]]);
  const [first, second] = blobsMissingOn(view, C, '');
  expect([...blobsMissingOn(view, C, first!.cursor)]).toEqual([second]);
  objects.apply({ type: 'hold', member: C, blobs: [idOf(1)], members: voters });
  objects.apply({ type: 'release', member: A, blobs: [idOf(2)] });
  expect([lackingCopies(view, voters), needed()]).toEqual([2, [2, 2, 2]]);
});

test('a member that is not a holder is needed while its damaged or inherited files may be the last ones', () => {
  const objects = new Objects();
  const voters = [A, B, C];
  const blobs = [{ id: idOf(1), size: 1 }];
  objects.put('x', 1, voters);
  const release = (member: string) => {
    objects.apply({ type: 'release', member, blobs: [idOf(1)] });
    return [lackingCopiesWithout(objects.view, voters, A), redundancyOf(objects.view, blobs, voters, voters)];
  };
  expect(voters.map(release)).toEqual([
    [0, 'full'],
    [2, 'reduced'],
    [2, 'lost'],
  ]);
});

test('a blob may be smaller than its intent, but not larger', () => {
  const objects = new Objects();
  const begun = objects.begin(1);
  const put = (size: number) => objects.apply({ type: 'put', ...common, key: 'x', content: { ...begun, size } });
  expect([put(CHUNK_BYTES + 2), put(5), sumOver(objects.view, 'bytes')]).toEqual(['malformed', null, 5]);
});

test('with a full memory, objects can be deleted and repaired, but not added (S17)', () => {
  const objects = new Objects();
  objects.put('x', 1);
  objects.driver.dataBytesMax = 1;
  expect(objects.put('y', 2)).toBe('memory-full');
  const freeing: ObjectOperation[] = [
    { type: 'hold', member: C, blobs: [idOf(1)], members: [] },
    { type: 'delete', ...common, key: 'x' },
  ];
  for (const operation of freeing)
    expect([objects.apply(operation), objectsMachine.addsData(Buffer.from(JSON.stringify(operation)))]).toEqual([null, false]);
});

test.each(['', 'null', '{"type":"put"}', '{"type":"create-bucket","bucket":"a\\u0000b"}', '['.repeat(100_000)])(
  'a malformed operation is rejected (S15): case %#',
  (text) => expect(new Objects().apply(Buffer.from(text))).toBe('malformed'),
);

describe('listings', () => {
  const text = (minLength: number) =>
    fc.string({ unit: fc.constantFrom('a', 'b', '/', '\uffee', '😀'), minLength, maxLength: 4 });
  const byBytes = (left: string, right: string): number => Buffer.compare(Buffer.from(left), Buffer.from(right));

  test('return every key or common prefix once and in byte order, for any page size', async () => {
    const check = (keys: readonly string[], prefix: string, delimiter: string, countMax: number): void => {
      const objects = new Objects();
      objects.apply({ type: 'create-bucket', bucket: `${bucket}2` });
      objects.apply({ type: 'put', ...common, bucket: `${bucket}2`, key: 'a', content: '' });
      for (const key of keys) objects.apply({ type: 'put', ...common, key, content: '' });
      const folded = (key: string): string => {
        const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
        return at === -1 ? key : key.slice(0, at + delimiter.length);
      };
      const listed: string[] = [];
      for (let after: string | undefined = ''; after !== undefined;) {
        const page = listPage(objects.view, 'objects', { bucket, prefix, delimiter, after, countMax });
        listed.push(...[...page.rows.map(({ key }) => key), ...page.prefixes].sort(byBytes));
        after = page.next?.key;
      }
      expect(listed).toEqual([...new Set(keys.filter((key) => key.startsWith(prefix)).map(folded))].sort(byBytes));
    };
    const [keys, prefix] = [fc.array(text(1), { minLength: 10, maxLength: 30 }), fc.constantFrom('', 'a', 'a/', '/')];
    await fc.assert(fc.property(keys, prefix, fc.constantFrom('', '/', 'ab'), fc.integer({ min: 1, max: 5 }), check), {
      seed: 1,
    });
  });
});
