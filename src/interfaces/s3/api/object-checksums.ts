/** Computes the checksum of an object that was assembled from parts, or copied. */
import { BLOB_BYTES_MAX } from '../objects/records.ts';
import type { Checksum, ChecksumKind, Extent, StoredObject } from '../objects/records.ts';
import { CrcCombiner, digesterOf, isCrc } from '../http/checksums.ts';
import type { Algorithm } from '../http/checksums.ts';
import { S3Error } from '../http/errors.ts';
import type { Call } from './call.ts';

export async function combineChecksums(kind: ChecksumKind, parts: readonly Extent[]): Promise<Checksum> {
  const digestOf = ({ checksum = '' }: Extent): Buffer => Buffer.from(checksum, 'base64');
  if (kind.type === 'FULL_OBJECT' && isCrc(kind.algorithm)) {
    const combiner = new CrcCombiner(kind.algorithm);
    for (const part of parts) combiner.add(digestOf(part), part.size);
    return { ...kind, value: combiner.digest().toString('base64') };
  }
  const digester = await digesterOf(kind.algorithm);
  digester.update(Buffer.concat(parts.map(digestOf)));
  return { ...kind, value: `${digester.digest().toString('base64')}-${parts.length}` };
}

/** As in Amazon S3, a copy gets a checksum of its whole content. The source is only read if that can't be derived. */
export async function checksumOfCopy(
  { copies }: Call,
  { head, content }: StoredObject,
  wanted: Algorithm | undefined,
): Promise<Checksum | undefined> {
  const algorithm = wanted ?? head.checksum?.algorithm;
  if (algorithm === undefined) return undefined;
  const kind = { algorithm, type: 'FULL_OBJECT' } as const;
  if (algorithm === head.checksum?.algorithm) {
    if (head.checksum.type === 'FULL_OBJECT') return head.checksum;
    if (isCrc(algorithm) && typeof content !== 'string') return combineChecksums(kind, content);
    if (head.size > BLOB_BYTES_MAX) return head.checksum;
  }
  if (head.size > BLOB_BYTES_MAX)
    throw new S3Error('InvalidRequest', 'a copy with a new checksum can be at most 5 GiB; use UploadPartCopy');
  const digester = await digesterOf(algorithm);
  for await (const pieces of copies.readContent(content, 0, head.size)) for (const piece of pieces) digester.update(piece);
  return { ...kind, value: digester.digest().toString('base64') };
}
