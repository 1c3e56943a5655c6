/**
 * The rows of the space `objects` (docs/how-it-works/objects.md). The content of an object is a list of blobs. A blob is the body of one
 * request; it never changes, and the members store it as chunks outside of the log.
 */
import * as z from 'zod';
import type { SpaceTables, SpaceView, SpaceWriter, TableView } from '../../../base/space.ts';
import { CHECKSUM_ALGORITHMS } from '../../../base/checksum-algorithms.ts';

export const CHUNK_BYTES = 4 * 1024 * 1024;
/** Objects up to this size can be stored in their row (content/placement.ts). */
export const INLINE_BYTES_MAX = 64 * 1024;
/** As in Amazon S3. */
export const BLOB_BYTES_MAX = 5 * 1024 ** 3;
export const KEY_BYTES_MAX = 1024;
export const PARTS_MAX = 10_000;
export const BUCKETS_MAX = 1000;
/** Keeps every expiry within the years that an HTTP date can have. */
export const LIFECYCLE_DAYS_MAX = 1_000_000;

export function chunkCount(bytes: number): number {
  return Math.ceil(bytes / CHUNK_BYTES);
}

export const pairs = z.array(z.tuple([z.string(), z.string()]).readonly()).readonly();

export const checksumKind = z.object({ algorithm: z.enum(CHECKSUM_ALGORITHMS), type: z.enum(['FULL_OBJECT', 'COMPOSITE']) });
export const checksum = checksumKind.extend({ value: z.string().max(128) });

/** The metadata that a client sets. `headers` are returned unchanged. */
export const description = z.object({ headers: pairs, tags: pairs.optional() });

const texts = z.array(z.string()).readonly();
/** The fields are named like the XML elements of `PutBucketCors`. */
export const corsRules = z
  .array(
    z.object({
      ID: z.string().optional(),
      AllowedHeader: texts,
      AllowedMethod: texts,
      AllowedOrigin: texts,
      ExposeHeader: texts,
      MaxAgeSeconds: z.int().optional(),
    }),
  )
  .readonly();

export const versioning = z.enum(['Enabled', 'Suspended']);

const days = z.int().min(1).max(LIFECYCLE_DAYS_MAX).optional();
export const lifecycleRule = z.object({
  id: z.string(),
  isEnabled: z.boolean(),
  /** The element in which the client gave the conditions. It expects to read them back in the same one. */
  form: z.enum(['Prefix', 'Filter', 'And']),
  prefix: z.string().optional(),
  tags: pairs,
  sizeAbove: z.int().optional(),
  sizeBelow: z.int().optional(),
  days,
  dateMs: z.int().optional(),
  removesMarkers: z.boolean().optional(),
  noncurrentDays: days,
  noncurrentKept: z.int().optional(),
  uploadDays: days,
});

export type LifecycleRule = Readonly<z.output<typeof lifecycleRule>>;
export type CorsRule = Readonly<z.output<typeof corsRules>[number]>;
export type Checksum = Readonly<z.output<typeof checksum>>;
export type ChecksumKind = Readonly<z.output<typeof checksumKind>>;
export type Pairs = readonly (readonly [string, string])[];

export interface Bucket {
  readonly createdMs: number;
  readonly tags?: Pairs | undefined;
  readonly cors?: readonly CorsRule[] | undefined;
  /** Once set, it is never removed. */
  readonly versioning?: z.output<typeof versioning> | undefined;
}

export interface Description {
  readonly headers: Pairs;
  readonly tags?: Pairs | undefined;
}

export interface ObjectHead extends Description {
  readonly size: number;
  /** Without quotes. */
  readonly etag: string;
  readonly modifiedMs: number;
  readonly checksum?: Checksum | undefined;
  /** The multipart upload that created it, so that a repeated completion succeeds. */
  readonly uploadId?: string | undefined;
  /** Absent for the null version. An ID is also the position of its version (versions.ts). */
  readonly versionId?: string | undefined;
  /** Only for a null version that was written while versioning was suspended. */
  readonly position?: string | undefined;
  readonly isMarker?: true | undefined;
  /** When it stopped being the latest version. */
  readonly replacedMs?: number | undefined;
}

export interface Blob {
  /** 32 random hex digits. */
  readonly id: string;
  readonly size: number;
}

/** Where the content of a blob is stored. A deleted blob never returns to a shard, so each move gives the copy a new ID. */
export interface Location {
  readonly shard: number;
  /** The ID of the blob in that shard. */
  readonly copy: string;
}

export interface Extent extends Blob {
  /** Never stored in the row; see `withLocations`. */
  readonly location?: Location | undefined;
  /** The checksum of this part, if the object comes from a multipart upload. */
  readonly checksum?: string | undefined;
}

/** Base64 if it is inline. */
export type Content = string | readonly Extent[];

export interface Upload extends Description {
  readonly createdMs: number;
  readonly checksum?: ChecksumKind | undefined;
}

export interface Part extends Blob {
  readonly number: number;
  readonly etag: string;
  readonly modifiedMs: number;
  readonly checksum?: Checksum | undefined;
}

/** The blobs that have the same holders. */
export interface Group {
  /** IDs of the members that have synced all chunks of these blobs, sorted. Some may have been removed since. */
  readonly holders: readonly string[];
  readonly blobs: number;
  readonly chunks: number;
  readonly bytes: number;
}

export interface Rows {
  readonly buckets: Bucket;
  /** By bucket; never empty. */
  readonly lifecycles: readonly LifecycleRule[];
  /** By `objectKey`: the position of the null version, while that is in the table `versions`. */
  readonly 'null-versions': string;
  /** By `uploadKey`. */
  readonly uploads: Upload;
  /** By `partKey`. */
  readonly parts: Part;
  /** By blob: uploads in progress. `shard` is set if the content goes to another shard. */
  readonly intents: { readonly size: number; readonly expiresMs: number; readonly shard?: number | undefined };
  /** By blob: its size, the number of objects and parts that contain it, and its group. */
  readonly blobs: readonly [size: number, references: number, group: string];
  readonly groups: Group;
  /** By group and blob: the size. It lets a member find the blobs that it lacks. */
  readonly placement: number;
  /** By `sequenceKey`: blobs whose chunks every member must delete. */
  readonly garbage: Blob & { readonly sinceMs: number };
  /** By member: the last garbage that it has deleted. */
  readonly swept: number;
  readonly counters: number;
  /** By blob, in place of its row in `blobs`: content that is, or once was, in another shard. */
  readonly locations: readonly [size: number, references: number, shard: number, copy: string];
  /** By `shardKey` and blob: the size. It lets the leader find the blobs in another shard. */
  readonly located: number;
  /** By `shardKey` and copy: the log time since which that shard must drop the copy. */
  readonly drops: number;
  /** By `shardKey`: the number of its rows in `intents`, `located` and `drops`. */
  readonly shards: number;
}
type TableName = keyof Rows;

/** Only this folder writes the rows, so they need no validation. */
export function rowOf<Name extends TableName>(view: Pick<SpaceView, 'table'>, table: Name, key: string): Rows[Name] | undefined {
  const value = view.table(table).get(Buffer.from(key));
  return value && (JSON.parse(value.toString()) as Rows[Name]);
}

/** The rows whose keys start with `prefix`, from the key `from` on. Don't change the table during the iteration. */
export function* rowsOf<Name extends TableName>(
  view: Pick<SpaceView, 'table'>,
  table: Name,
  prefix = '',
  from = prefix,
): Generator<readonly [string, Rows[Name]], void, undefined> {
  for (const { key, value } of view.table(table).range(Buffer.from(from), endOf(Buffer.from(prefix))))
    yield [key.toString(), JSON.parse(value.toString()) as Rows[Name]];
}

export function firstOf<Item>(items: Iterable<Item>, countMax: number): Item[] {
  const first: Item[] = [];
  if (countMax > 0) for (const item of items) if (first.push(item) === countMax) break;
  return first;
}

export function setRow<Name extends TableName>(space: SpaceTables, table: Name, key: string, row: Rows[Name]): void {
  space.table(table).set(Buffer.from(key), Buffer.from(JSON.stringify(row)));
}

export function deleteRow(space: SpaceWriter, table: TableName | 'objects', key: string): void {
  space.table(table).delete(Buffer.from(key));
}

/** Greater than every key with this prefix, because UTF-8 never contains this byte. */
export function endOf(prefix: Buffer): Buffer {
  return Buffer.concat([prefix, Buffer.of(0xff)]);
}

export function hasPrefix(table: TableView, prefix: string): boolean {
  const start = Buffer.from(prefix);
  return table.rankOf(start) < table.rankOf(endOf(start));
}

export interface ObjectName {
  readonly bucket: string;
  /** Never contains the separator. */
  readonly key: string;
}

export interface VersionName extends ObjectName {
  /** If absent, the latest version. */
  readonly versionId?: string | undefined;
}

export interface UploadName extends ObjectName {
  readonly uploadId: string;
}

export const SEPARATOR = '\0';

export function objectKey({ bucket, key }: ObjectName): string {
  return `${bucket}${SEPARATOR}${key}`;
}

export function uploadKey(name: UploadName): string {
  return `${objectKey(name)}${SEPARATOR}${name.uploadId}`;
}

export function partKey(uploadId: string, number: number): string {
  return `${uploadId}${String(number).padStart(5, '0')}`;
}

export function shardKey(shard: number): string {
  return String(shard).padStart(5, '0');
}

export function sequenceKey(sequence: number): string {
  return sequence.toString(16).padStart(14, '0');
}

export interface StoredObject {
  readonly head: ObjectHead;
  readonly content: Content;
}

/** The row of an object has two lines, so that listings don't parse its content. */
export function headIn(row: Buffer): ObjectHead {
  return JSON.parse(row.toString('utf8', 0, row.indexOf('\n'))) as ObjectHead;
}

export function contentIn(row: Buffer): Content {
  return JSON.parse(row.toString('utf8', row.indexOf('\n'))) as Content;
}

/** The row with empty content; null unless these first bytes of it show that its content is inline. */
export function withoutInlineContent(start: Buffer): Buffer | null {
  const headEnd = start.indexOf('\n"');
  return headEnd < 0 ? null : Buffer.concat([start.subarray(0, headEnd), Buffer.from('\n""')]);
}

export function blobsIn(content: Content | undefined): readonly Blob[] {
  return typeof content === 'object' ? content : [];
}

export function objectIn(row: Buffer): StoredObject {
  return { head: headIn(row), content: contentIn(row) };
}

export function objectOf(view: SpaceView, name: ObjectName): StoredObject | undefined {
  const row = view.table('objects').get(Buffer.from(objectKey(name)));
  return row && objectIn(row);
}

export function objectRow({ head, content }: StoredObject): Buffer {
  return Buffer.from(`${JSON.stringify(head)}\n${JSON.stringify(content)}`);
}
