/**
 * A restore or a recovery rolls back the keys, but must not roll back the revision: a client with a cache, such as the Kubernetes API
 * server, would keep data that no longer exists, and miss new changes with revisions that it has already seen. So the revision jumps ahead
 * and all history counts as compacted, as with `etcdutl snapshot restore --bump-revision --mark-compacted`.
 */
import { encode } from '../messages/protobuf.ts';
import { Operation } from './machine.ts';

/** The value that etcd's documentation recommends. Here, it only has to cover clock errors. */
const SKIPPED_REVISIONS_MIN = 1_000_000_000;
/** More than a cluster can write, so a second restore of the same data starts above every revision of the first. */
const SKIPPED_REVISIONS_PER_MS = 100;
/** Revisions have 48 bits, which a clock that is centuries ahead must not use up. */
const AGE_MS_MAX = 10 * 365 * 86_400_000;

/** @param ageMs the time since the last entry of the data */
export function revisionJumpOperation(ageMs: number): Buffer {
  const revisions = SKIPPED_REVISIONS_MIN + SKIPPED_REVISIONS_PER_MS * Math.min(AGE_MS_MAX, Math.max(0, Math.floor(ageMs)));
  return encode(Operation, { skip: { revisions } });
}
