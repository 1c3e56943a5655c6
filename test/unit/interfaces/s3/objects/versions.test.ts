/** Versions and lifecycle rules in the replicated state. The tests set the log time. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { LifecycleUpkeep } from '../../../../../src/interfaces/s3/content/lifecycle-upkeep.ts';
import { ownersOf, removalOf } from '../../../../../src/interfaces/s3/objects/contents.ts';
import { DAY_MS } from '../../../../../src/interfaces/s3/objects/lifecycle.ts';
import { listPage } from '../../../../../src/interfaces/s3/objects/listing.ts';
import type { ObjectOperation, OperationReply } from '../../../../../src/interfaces/s3/objects/operations.ts';
import { headIn, objectOf, rowsOf } from '../../../../../src/interfaces/s3/objects/records.ts';
import type { LifecycleRule, Pairs } from '../../../../../src/interfaces/s3/objects/records.ts';
import { versionIdOf, versionOf } from '../../../../../src/interfaces/s3/objects/versions.ts';
import { Driver, restore, snapshotOf } from '../../../storage/keyspace/driver.ts';

const bucket = 'files';
const NOON_MS = Date.parse('2030-01-01T12:00:00Z');
const midnight = (day: number): number => Date.UTC(2030, 0, day);

class Bucket {
  driver = new Driver(undefined, NOON_MS);
  /** Runs once, after the leader has chosen what to expire. */
  meanwhile: (() => unknown) | null = null;
  readonly #service = { isLeader: true, timeMs: 0 };
  readonly #upkeep = new LifecycleUpkeep({
    service: this.#service,
    write: async (operation) => {
      this.meanwhile?.();
      this.meanwhile = null;
      return this.apply(operation);
    },
  });
  #blobs = 0;

  constructor(versioning?: 'Enabled') {
    this.apply({ type: 'create-bucket', bucket });
    if (versioning) this.apply({ type: 'set-versioning', bucket, versioning });
  }

  get view() {
    return this.driver.state.spaces.view('objects');
  }

  apply(operation: ObjectOperation): OperationReply {
    const payload = Buffer.from(JSON.stringify(operation));
    return JSON.parse(String(this.driver.apply({ type: 'space', space: 'objects', payload })[0])) as OperationReply;
  }

  /** The ETag is the number of the blob. */
  put(key: string, size = 2000, tags: Pairs = []): OperationReply {
    const etag = String((this.#blobs += 1));
    const content = { id: etag.padStart(32, '0'), holders: ['a'.repeat(16)], epoch: 0 };
    this.apply({ type: 'begin', bucket, id: content.id, size });
    return this.apply({ type: 'put', bucket, key, description: { headers: [], tags }, conditions: {}, etag, content });
  }

  delete(key: string, versionId?: string): OperationReply {
    return this.apply({ type: 'delete', bucket, key, versionId, conditions: {} });
  }

  setRules(...rules: Partial<LifecycleRule>[]): void {
    const common = { id: 'rule', isEnabled: true, form: 'And', tags: [] } as const;
    this.apply({ type: 'set-lifecycle', bucket, rules: rules.map((rule) => ({ ...common, ...rule })) });
  }

  versions(countMax = 1000) {
    const versions = [];
    for (let after: string | null = ''; after !== null;) {
      const { rows, next } = listPage(this.view, 'versions', { bucket, prefix: '', delimiter: '', after, countMax });
      versions.push(...rows.map(({ key, value }) => ({ key, ...headIn(value) })));
      after = next && `${next.key}\0${next.id}`;
    }
    return versions;
  }

  /** Each version that is left after a pass at this time, as its key and its ETag. A marker has no ETag. */
  async passAt(timeMs: number): Promise<string[]> {
    this.#service.timeMs = this.driver.timeMs = timeMs;
    while (await this.#upkeep.step(this.view));
    return this.versions().map(({ key, etag }) => key + etag);
  }
}

test('versions follow a model of Amazon S3, and their blobs are stored exactly as long as they are', async () => {
  const step = fc.record({ kind: fc.nat(10), key: fc.constantFrom('a', 'a/', 'b'), pick: fc.nat(5) });
  const check = (steps: readonly { kind: number; key: string; pick: number }[]): void => {
    const files = new Bucket();
    let model: { key: string; id: string; etag: string }[] = [];
    let [versioning, puts]: ['Enabled' | 'Suspended' | null, number] = [null, 0];
    const remove = (key: string, id: string) => (model = model.filter((each) => each.key !== key || each.id !== id));
    const add = (key: string, etag: string, { versionId: id = 'null' }: OperationReply): void => {
      expect(id === 'null').toBe(versioning !== 'Enabled');
      model = [{ key, id, etag }, ...(id === 'null' ? remove(key, id) : model)];
    };
    for (const { kind, key, pick } of steps) {
      const picked = model[pick];
      if (kind < 3) add(key, String((puts += 1)), files.put(key));
      else if (kind < 5) {
        versioning = kind === 3 ? 'Enabled' : 'Suspended';
        files.apply({ type: 'set-versioning', bucket, versioning });
      } else if (kind < 7) {
        const reply = files.delete(key);
        if (versioning) add(key, '', reply);
        else remove(key, 'null');
      } else if (kind < 9 && picked) {
        expect(files.delete(picked.key, picked.id).isMarker).toBe(picked.etag === '' || undefined);
        remove(picked.key, picked.id);
      } else if (kind === 9 && picked?.etag) {
        const source = { bucket, key: picked.key, versionId: picked.id, etag: picked.etag, modifiedMs: NOON_MS };
        add(key, picked.etag, files.apply({ type: 'copy', bucket, key, source, description: { headers: [] }, conditions: {} }));
      } else files.driver = new Driver(restore(snapshotOf(files.driver.state)), NOON_MS, files.driver.index);
    }
    const sorted = model.toSorted((left, right) => Buffer.from(left.key).compare(Buffer.from(right.key)));
    const expected = sorted.map((each, at) => ({ ...each, isLatest: sorted[at - 1]?.key !== each.key }));
    const listed = files
      .versions(2)
      .map((each) => ({ key: each.key, id: versionIdOf(each), etag: each.etag, isLatest: !each.replacedMs }));
    expect(listed).toEqual(expected);
    for (const { key, id, etag, isLatest } of expected) {
      expect(versionOf(files.view, { bucket, key, versionId: id })?.head.etag).toBe(etag);
      if (isLatest) expect(objectOf(files.view, { bucket, key })?.head.etag ?? '').toBe(etag);
    }
    const references = [...rowsOf(files.view, 'blobs')].flatMap(([id, [, count]]) =>
      Array<string>(count).fill(String(Number(id))),
    );
    expect(references.sort()).toEqual(model.flatMap(({ etag }) => etag || []).sort());
    expect(files.apply({ type: 'delete-bucket', bucket }).rejection).toBe(model.length > 0 ? 'BucketNotEmpty' : null);
    for (const { key, id } of model) files.delete(key, id);
    expect(['versions', 'null-versions', 'blobs'].map((name) => files.view.table(name).size)).toEqual([0, 0, 0]);
  };
  await fc.assert(fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), check), { numRuns: 100 });
});

test('a bucket without versioning stores nothing that release 0.2.0 lacks', () => {
  const files = new Bucket();
  expect([files.put('a'), files.put('a')]).toEqual(Array(2).fill({ rejection: null, timeMs: NOON_MS }));
  expect(Object.keys(files.versions()[0]!)).toEqual(['key', 'headers', 'tags', 'size', 'etag', 'modifiedMs']);
  expect([...rowsOf(files.view, 'counters')]).toEqual([['garbage', 1]]);
});

test('a restore that omits the latest version does not serve an older one in its place', () => {
  const files = new Bucket('Enabled');
  for (const key of ['a', 'a', 'b', 'b']) files.put(key);
  for (const owner of ownersOf(files.view, (id) => [2, 3].includes(Number(id)))) files.apply(removalOf(owner));
  expect(files.versions().map(({ key, etag }) => key + etag)).toEqual(['a', 'a1', 'b4']);
});

test('an object expires at the first midnight UTC after its days, if it meets every condition', async () => {
  const files = new Bucket();
  const tags = [['kind', 'log']] as const;
  files.setRules({ prefix: 'a', tags, sizeAbove: 2000, sizeBelow: 3000, days: 2 }, { isEnabled: false, days: 1 });
  expect(files.put('a', 2001, tags).expiry).toEqual({ atMs: midnight(4), ruleId: 'rule' });
  const others = [
    files.put('ab', 2000, tags),
    files.put('ac', 3000, tags),
    files.put('ad', 2001, [['kind', 'x']]),
    files.put('b', 2001, tags),
  ];
  expect(others.filter(({ expiry }) => expiry)).toEqual([]);
  expect(await files.passAt(midnight(4) - 1)).toContain('a1');
  expect(await files.passAt(midnight(4))).toEqual(['ab2', 'ac3', 'ad4', 'b5']);
  expect([...rowsOf(files.view, 'garbage')].map(([, { id }]) => Number(id))).toEqual([1]);
});

test('with versioning, an object becomes a marker, which goes after the versions that it hides', async () => {
  const files = new Bucket('Enabled');
  files.setRules({ days: 1, noncurrentDays: 3 });
  files.put('a');
  expect(await files.passAt(midnight(3))).toEqual(['a', 'a1']);
  expect(await files.passAt(midnight(7) - 1)).toEqual(['a', 'a1']);
  expect(await files.passAt(midnight(7))).toEqual(['a']);
  expect(await files.passAt(midnight(8))).toEqual([]);
});

test('the newest noncurrent versions are kept, and only lone markers are removed', async () => {
  const files = new Bucket('Enabled');
  files.setRules({ noncurrentDays: 1, noncurrentKept: 2, removesMarkers: true });
  for (const key of 'aaaabbb') files.put(key);
  for (const key of 'bc') files.delete(key);
  expect(await files.passAt(midnight(3))).toEqual(['a4', 'a3', 'a2', 'b', 'b7', 'b6']);
});

test.each<[string, (files: Bucket) => unknown, string]>([
  ['it was replaced', (files) => files.put('a', 2000, [['x', 'y']]), 'a2'],
  ['its rule was removed', (files) => files.setRules(), 'a1'],
  ['its tag was removed', (files) => files.apply({ type: 'tag', bucket, key: 'a', tags: [] }), 'a1'],
])('an object stays if %s after the leader looked', async (_, change, left) => {
  const files = new Bucket();
  files.put('a', 2000, [['x', 'y']]);
  files.setRules({ dateMs: midnight(2), tags: [['x', 'y']] });
  files.meanwhile = () => change(files);
  expect(await files.passAt(midnight(2))).toEqual([left]);
});

test('a pass covers many steps and the uploads, and a new rule starts one at once', async () => {
  const files = new Bucket();
  for (let count = 0; count < 300; count += 1) files.put(`k${count}`);
  for (const key of ['a', 'b'])
    files.apply({ type: 'create-upload', bucket, key, uploadId: '0'.repeat(32), description: { headers: [] } });
  expect(await files.passAt(NOON_MS + 2 * DAY_MS)).toHaveLength(300);
  files.setRules({ days: 1 }, { prefix: 'a', uploadDays: 1 }, { prefix: 'b', uploadDays: 2 });
  expect(await files.passAt(NOON_MS + 2 * DAY_MS)).toEqual([]);
  expect([...rowsOf(files.view, 'uploads')].map(([name]) => name.split('\0')[1])).toEqual(['b']);
});

test('a new bucket does not inherit the rules of a deleted one', async () => {
  const files = new Bucket();
  files.setRules({ days: 1 });
  for (const type of ['delete-bucket', 'create-bucket'] as const) files.apply({ type, bucket });
  files.put('a');
  expect(await files.passAt(midnight(9))).toEqual(['a1']);
});
