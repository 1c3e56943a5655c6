/**
 * The log on disk. `persisted` is called only after the fdatasync that makes it true (rule S10). Acknowledged entries survive any
 * crash. A torn tail is truncated, but corruption never is (rule S11). After a failed sync, nothing is acknowledged any more.
 *
 * Group commit: only one batch is written and synced at a time. Everything that is appended in the meantime becomes the next
 * batch. Each batch also records that the batch before it was synced. If no batch follows for a while, an empty one is written to
 * record this for the last one.
 */
import type { DurableState, Entry, HardState, LogBase } from '../consensus/core.ts';
import { present } from '../../base/assert.ts';
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { recordEntries } from './batch.ts';
import type { LogRecord } from './batch.ts';
import type { Disk, DiskError } from './disk.ts';
import { sortLeftovers } from './kept-log.ts';
import { LogWriter } from './log-writer.ts';
import { recoverLog } from './recovery.ts';
import { removeDamagedSegments, salvageLog, setAsideSegments } from './salvage.ts';
import type { Salvage } from './salvage.ts';
import type { Recovery } from './recovery.ts';
import { Replay } from './replay.ts';
import type { LogRules } from './replay.ts';
import { SegmentFiles } from './segment-files.ts';
import type { OpenSegment, SegmentPlan } from './segment-files.ts';
import type { ColdSegment, Identity, LogDamage, RecoveredLog, WriteAheadLog } from './types.ts';

export interface LogOptions {
  /** Normal size of a segment. A larger batch gets its own segment of the necessary size. */
  readonly segmentBytes: number;
  /** Feature level of a new log. An existing log keeps its own level (rule S16). */
  readonly featureLevel: number;
  /** The levels that this build can read and write. */
  readonly levels: { readonly min: number; readonly max: number };
}

export const LOG_OPTIONS_DEFAULT: LogOptions = {
  segmentBytes: 16 * 1024 * 1024,
  featureLevel: FEATURE_LEVEL_MIN,
  levels: { min: FEATURE_LEVEL_MIN, max: FEATURE_LEVEL_MAX },
};

export interface OpenLogOptions extends LogRules {
  readonly disk: Disk;
  /** `DataFolder.walFolder`. */
  readonly folder: string;
  /** Must have a membership, because a log belongs to a cluster. */
  readonly identity: Identity;
  /** The base of the newest valid snapshot. Without a snapshot, that of the initial members, or index 0 for a member that joins. */
  readonly base: LogBase;
  readonly clock: Clock;
  readonly random: Random;
  readonly options?: Partial<LogOptions>;
  readonly persisted: (sequence: number) => void;
  /** Called at most once. Nothing is acknowledged afterwards, so the log must be opened again (rule S10). */
  readonly failed: (error: DiskError) => void;
  /** Space that the next snapshot needs. The log leaves it free if the snapshot would allow segments to be deleted. */
  readonly reserveBytes?: () => number;
}

export interface OpenedLog {
  readonly recovered: RecoveredLog;
  readonly log: WriteAheadLog;
  /** Set if the member has only now taken its term from the base, and so has done nothing in it. */
  readonly unusedTerm?: number;
}

/**
 * Reads the log. Before it resolves, it writes the last segment again (rule S10): as a new file with one batch, which replaces
 * the old file. The reason is that everything after X is in that segment, and may exist only in the page cache. If the log is
 * damaged, the disk is not changed. @throws DiskError
 */
export async function openLog(parts: OpenLogOptions): Promise<Result<OpenedLog, LogDamage>> {
  const { disk, folder, base, random, isGapless = true, protocolSince = 0 } = parts;
  const options = { ...LOG_OPTIONS_DEFAULT, ...parts.options };
  const membership = present(parts.identity.membership, 'a member opens its log once it belongs to a cluster');
  const owner = { clusterId: membership.clusterId, generation: membership.generation, memberId: parts.identity.memberId };
  const recoveryParts = { disk, folder, owner, base, levels: options.levels, isGapless, protocolSince };
  const recovery = await recoverLog(recoveryParts);
  if (!recovery.ok && !maySalvage(parts, recovery.reason)) return recovery;
  // The log that is held for others never costs a start its segment and its spare one.
  const leftovers = await sortLeftovers(disk, folder, recovery.ok ? 2 * options.segmentBytes : Number.POSITIVE_INFINITY);
  await disk.willOverwrite?.(folder);
  const files = new SegmentFiles(disk, folder, owner, random, options.segmentBytes);
  if (!recovery.ok)
    return succeed(await startFromSalvage(parts, options, files, await salvageLog(recoveryParts), recovery.reason));
  if (parts.identity.lostThroughTerm === null) await removeDamagedSegments(disk, folder);
  const replay = recovery.value?.replay ?? new Replay(base.index, parts);
  const hardState = safeHardState(replay.hardState, base, parts.identity);
  const after = present(replay.after(base), 'recovery refuses a log with a gap after its base');
  const plan = planFirst(recovery.value, base, after, options.featureLevel, hardState);
  const segment = await files.createFirst(plan);
  const writer = new LogWriter({
    disk,
    folder,
    clock: parts.clock,
    persisted: parts.persisted,
    failed: parts.failed,
    reserveBytes: parts.reserveBytes ?? noReserve,
    levels: options.levels,
    files,
    segment,
    featureLevel: plan.featureLevel,
    lastBatch: plan.batch.sequence,
    hardState,
    isGapless,
    lastIndex: after.reset ? (after.entries.at(-1)?.index ?? base.index) : replay.lastIndex,
    memory: replay.memory,
    segments: summarize(recovery.value, segment, plan.batch.sequence, after),
    leftovers,
  });
  const recovered: RecoveredLog = {
    state: stateOf(parts, hardState, after.entries, replay.commitIndex),
    peerRecord: [...replay.memory.values()],
    tornBytes: recovery.value?.tornBytes ?? 0,
    salvagedFrom: null,
  };
  const isUnused = replay.hardState.term < base.term && parts.identity.lostThroughTerm === null;
  return succeed({ recovered, log: writer, ...(isUnused && { unusedTerm: base.term }) });
}

function stateOf(
  { base, identity }: OpenLogOptions,
  hardState: HardState,
  entries: readonly Entry[],
  commitIndex: number,
): DurableState {
  const known = commitIndex > 0 ? { commitIndex } : {};
  return { hardState, base, entries, ...known, lostThroughTerm: identity.lostThroughTerm };
}

const noReserve = (): number => 0;

/** Entries may be missing from a log only if this was durably recorded before: see `DataFolder.noteLost`. */
function maySalvage({ identity }: OpenLogOptions, damage: LogDamage): boolean {
  const isDamage = damage.type === 'corrupt' || damage.type === 'gap';
  return isDamage && !damage.mayHideVote && identity.lostThroughTerm !== null && identity.lostThroughTerm >= damage.newestTerm;
}

/**
 * Returns a term and vote that are safe to use. If entries were lost, a leader of the same term may still count them as stored
 * here, but a leader of the next term waits until they are acknowledged again. And if a snapshot is durable before the log
 * contains its term, this member has not voted in that term.
 */
function safeHardState(hardState: HardState, base: LogBase, { lostThroughTerm }: Identity): HardState {
  const term = Math.max(base.term, lostThroughTerm === null ? 0 : lostThroughTerm + 1);
  return hardState.term >= term ? hardState : { term, vote: null };
}

/** Continues the log in a new segment. */
async function startFromSalvage(
  parts: OpenLogOptions,
  options: LogOptions,
  files: SegmentFiles,
  salvage: Salvage,
  damage: LogDamage,
): Promise<OpenedLog> {
  const { disk, folder, base } = parts;
  const { entries, memory, lastBatch, commitIndex } = salvage;
  const hardState = safeHardState({ term: salvage.newestTerm, vote: null }, base, parts.identity);
  const records: LogRecord[] = [{ type: 'base', base }];
  records.push(...recordEntries(entries));
  if (commitIndex > 0) records.push({ type: 'committed', through: commitIndex });
  if (memory.size > 0) records.push({ type: 'memory', peers: [...memory.values()] });
  const featureLevel = salvage.featureLevel ?? options.featureLevel;
  const batch = { sequence: lastBatch + 1, syncedThrough: lastBatch, hardState };
  const plan = { sequence: salvage.lastSegment + 1, follows: lastBatch, originIndex: base.index, featureLevel, batch, records };
  const segment = await files.createFirst(plan);
  await setAsideSegments(disk, folder, salvage.names);
  const lastIndex = entries.at(-1)?.index ?? base.index;
  const { clock, persisted, failed, reserveBytes = noReserve, isGapless = true } = parts;
  const highestIndex = entries.length > 0 ? lastIndex : 0;
  const { path, fileBytes } = segment;
  const segments = [{ path, fileBytes, highestIndex, lastBatch: batch.sequence }];
  const { levels } = options;
  const log = new LogWriter({
    ...{
      disk,
      folder,
      clock,
      persisted,
      failed,
      reserveBytes,
      levels,
      files,
      segment,
      featureLevel,
      hardState,
      isGapless,
      lastIndex,
      memory,
      segments,
    },
    lastBatch: batch.sequence,
    leftovers: { holds: new Map(), names: [] },
  });
  const state = stateOf(parts, hardState, entries, commitIndex);
  return { log, recovered: { state, peerRecord: [...memory.values()], tornBytes: 0, salvagedFrom: damage } };
}

type EntriesAfter = NonNullable<ReturnType<Replay['after']>>;

/** What compaction needs to know about each segment, the rewritten one last. After a reset, the older ones can all be deleted. */
function summarize(
  recovery: Recovery | null,
  segment: OpenSegment,
  lastBatch: number,
  { reset, entries }: EntriesAfter,
): ColdSegment[] {
  const last = recovery?.segments.at(-1);
  const older = (recovery?.segments.slice(0, -1) ?? []).map(({ file, fileBytes, highestIndex, lastBatch }) => ({
    path: file,
    fileBytes,
    lastBatch,
    highestIndex: reset ? 0 : highestIndex,
  }));
  const highestIndex = reset ? (entries.at(-1)?.index ?? 0) : (last?.highestIndex ?? 0);
  return [...older, { path: segment.path, fileBytes: segment.fileBytes, highestIndex, lastBatch }];
}

/** The segment that is written at each start: the last one again, or the first one of a new log. */
function planFirst(
  recovery: Recovery | null,
  base: LogBase,
  { reset, entries }: EntriesAfter,
  newLevel: number,
  hardState: HardState,
): SegmentPlan {
  const last = recovery?.segments.at(-1);
  const records: LogRecord[] = [...(last?.records ?? [])];
  if (reset) records.push({ type: 'base', base }, ...recordEntries(entries));
  const follows = last?.header.follows ?? 0;
  return {
    sequence: last?.header.sequence ?? 1,
    follows,
    originIndex: last?.header.originIndex ?? base.index,
    featureLevel: Math.max(last?.header.featureLevel ?? 0, newLevel),
    batch: { sequence: follows + 1, syncedThrough: follows, hardState },
    records,
  };
}
