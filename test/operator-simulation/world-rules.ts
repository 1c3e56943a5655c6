/** Rules for a whole run, and for stored changes by any client. */
import type { ShardReport } from '../../src/api/shards.ts';
import { otherSlots, slotsText } from '../../src/base/slots.ts';

export interface RestWrite {
  readonly type: string;
  /** For a write to status: the fields that it sets. */
  readonly fields: readonly string[];
  /** Of the object that it concerns. */
  readonly name?: string;
  /** The resourceVersion that a write to status requires. */
  readonly version?: string | undefined;
}

/** `observedAt` may be up to five minutes old. The operator updates it a little earlier. */
const LOOK_MS = 240_000;
/** The times of an archive may be updated after each upload of the log. */
const PROGRESS_MS = 5_000;
/** `status.storage` may be updated a minute after `observedAt`, which is in whole seconds. */
const USAGE_MS = 59_000;
/** Members at a high feature level compare their content once in a long rest. */
const COMPARED = 'contentComparedAt';

/** S20: while the cluster is idle, the operator writes only its Lease, measurements, and `observedAt` about every five minutes. */
export function checkRest(sent: readonly RestWrite[], durationMs: number): string | null {
  const all = sent.filter((write) => !isFirstRepeat(write, sent));
  const comparisons = mostOfOneObject(all.filter(({ fields }) => fields.includes(COMPARED)));
  if (comparisons > 1) return `S20: ${COMPARED} is written ${comparisons} times in ${durationMs / 1000} s of idle time`;
  const writes = all.flatMap((write) => {
    if (!write.fields.includes(COMPARED)) return write;
    const fields = write.fields.filter((name) => name !== COMPARED);
    return fields.every((name) => name === 'observedAt') ? [] : { ...write, fields };
  });
  const others = writes.filter((write) => write.type !== 'lease' && !isLook(write) && !isProgress(write) && !isUsage(write));
  const [first] = others;
  if (first !== undefined)
    return `S20: while idle, the operator writes ${others.length} times, first ${first.type} ${first.fields.join(', ')}`;
  const looks = mostOfOneObject(writes.filter(isLook));
  if (looks > Math.ceil(durationMs / LOOK_MS))
    return `S20: observedAt is written ${looks} times in ${durationMs / 1000} s of idle time`;
  const usages = mostOfOneObject(writes.filter(isUsage));
  if (usages > Math.ceil(durationMs / USAGE_MS))
    return `S20: storage is written ${usages} times in ${durationMs / 1000} s of idle time`;
  const reports = mostOfOneObject(writes.filter(isProgress));
  if (reports > Math.ceil(durationMs / PROGRESS_MS))
    return `S20: progress is written ${reports} times in ${durationMs / 1000} s of idle time`;
  return null;
}

/** A reconcile can begin before the cache shows the last write, and send it again. The API server rejects that as a conflict. */
function isFirstRepeat(write: RestWrite, sent: readonly RestWrite[]): boolean {
  const same = sent.filter(({ name, version }) => name === write.name && version === write.version);
  return write.version !== undefined && same[1] === write;
}

function mostOfOneObject(writes: readonly RestWrite[]): number {
  return Math.max(0, ...writes.map(({ name }) => writes.filter((other) => other.name === name).length));
}

function isProgress({ type, fields }: RestWrite): boolean {
  const changed = fields.filter((name) => name !== 'observedAt' && name !== 'storage');
  return type === 'status' && changed.length > 0 && changed.every((name) => name === 'backup' || name === 'sites');
}

function isUsage({ type, fields }: RestWrite): boolean {
  return ['status', 'shard-status'].includes(type) && fields.toSorted().join() === 'observedAt,storage';
}

function isLook({ type, fields }: RestWrite): boolean {
  return ['status', 'shard-status'].includes(type) && fields.length === 1 && fields[0] === 'observedAt';
}

export interface LeaseSight {
  readonly writer: string;
  readonly holder: string;
}

/** With two operators, only the holder of the Lease may write anything else. */
export function checkLease({ writer, holder }: LeaseSight): string | null {
  return writer === holder ? null : `${writer} writes, although ${holder} holds the lease`;
}

/**
 * How long the StatefulSet may lack a pod that is needed: the operator may finish its current pass, but must not wait for anything else.
 */
export const RAISE_MS_MAX = 5_000;

/**
 * S7: the StatefulSet must be scaled up at once.
 * @param lacking members that have needed a pod for `durationMs`, without the StatefulSet asking for it
 */
export function checkScaleUp(lacking: readonly string[], durationMs: number): string | null {
  if (lacking.length === 0 || durationMs < RAISE_MS_MAX) return null;
  return `S7: for ${durationMs / 1000} s, the StatefulSet has not been scaled up, although ${lacking.join(', ')} is a member`;
}

/** S4, S9: a volume that a member still needs must not be deleted, whoever deletes it. */
export function checkVolumeDeletion(volume: string, memberId: string | null, isMember: boolean): string | null {
  return memberId !== null && isMember ? `S4: volume ${volume} is deleted, although ${memberId} on it is a member` : null;
}

/**
 * S25: a shard is only removed when the others own all slots, and none is moving slots to it.
 * @param others what the other shards have committed
 */
export function checkShardRemoval(shard: number, others: readonly Pick<ShardReport, 'owned' | 'outgoing'>[]): string | null {
  const lost = otherSlots(others.flatMap(({ owned }) => owned));
  if (lost.length > 0) return `S25: shard ${shard} is removed, although no other shard owns the slots ${slotsText(lost)}`;
  return others.some(({ outgoing }) => outgoing?.target === shard)
    ? `S25: shard ${shard} is removed while slots move to it`
    : null;
}

export function checkWrites(acknowledged: number, there: number): string | null {
  return there === acknowledged
    ? null
    : `an acknowledged write is lost: ${acknowledged} were acknowledged, but only ${there} exist`;
}

export const PACE_MS = 10_000;
const PACE_CALLS_MOST = 5_000;

/** Detects hot loops: limits the calls of one operator within `PACE_MS`, to the API server and to members. */
export function checkPace(calls: number): string | null {
  return calls > PACE_CALLS_MOST ? `a hot loop: ${calls} calls in ${PACE_MS / 1000} s, ${PACE_CALLS_MOST} at most` : null;
}

export function checkCalls(calls: number, callsMost: number): string | null {
  return calls > callsMost ? `a hot loop: ${calls} calls, ${callsMost} at most` : null;
}
