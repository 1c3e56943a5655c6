/**
 * The entries that the leader has run, but that aren't committed yet (rule S27). The keyspace has their changes. This class can undo them,
 * and knows what the state was without them.
 */
import { assert, present } from '../../../base/assert.ts';
import type { PrimarySite } from '../../../base/primary-site.ts';
import type { Reply } from '../../../base/reply.ts';
import type { WatchedRow } from '../../../base/space.ts';
import type { Announcement } from '../listeners/announcement.ts';
import type { ChangedKeys } from '../listeners/changed-keys.ts';
import { sealEntry } from './entry.ts';
import type { ChainLink } from './entry.ts';
import { Run } from '../commands/run.ts';
import { CHANGE } from './kinds.ts';
import { ChangeRecorder, encodedReply } from './recorder.ts';
import { UndoLog } from './undo-log.ts';
import type { Command } from '../commands/command.ts';
import { DISK_FULL, REPLY_UNWANTED } from '../commands/errors.ts';
import type { EvictionSettings } from '../eviction/settings.ts';
import { LeaderExecutor } from '../commands/executor.ts';
import type { PausedScript } from '../commands/executor.ts';
import type { Keyspace } from '../keyspace.ts';
import { UNLOGGED_REPLY_BYTES_MIN } from '../limits.ts';
import type { NotifiedEvents } from '../listeners/notifications.ts';
import type { Operation, Origin } from '../commands/operation.ts';
import type { ScriptCalls } from '../commands/script-calls.ts';
import type { ShardState } from '../shard/shard-state.ts';
import { hasBranchOf, withBranch } from './site-history.ts';
import type { Spaces } from '../spaces/spaces.ts';
import type { StateHash } from './state-hash.ts';
import type { ReplySink } from '../../../base/words.ts';
import type { DirectCall } from '../commands/direct.ts';
import type { Journal } from '../../pages/journal.ts';
import { ANY_ROOM, NoSpaceForEntry } from '../budgets/entry-space.ts';
import type { EntryRoom } from '../budgets/entry-space.ts';
import { Warmth } from '../../layers/warmth.ts';
import { COLD } from '../keys/read-ahead.ts';

/** What the rest of a member may know about the state after an entry, once that is committed. */
export interface EntryFacts {
  readonly index: number;
  readonly nowMs: number;
  readonly hash: StateHash;
  readonly link: ChainLink;
  readonly featureLevel: number;
  readonly primarySite: PrimarySite | null;
  readonly shard: ShardState | null;
  readonly notifiedEvents: NotifiedEvents;
  readonly eviction: EvictionSettings;
  readonly announcements: readonly Announcement[];
  readonly changedKeys: ChangedKeys | null;
  readonly watchedRows: readonly WatchedRow[];
}

export interface EntryStart {
  readonly term: number;
  readonly timeMs: number;
  readonly dataBytesMax: number;
  /** From the leader's configuration. */
  readonly eviction?: EvictionSettings;
  /** See `EvictionSettings.limit`. */
  readonly evictionBytes?: number;
  /** Its first operation is a tick. No later one may be. */
  readonly hasTick: boolean;
  /** An operation that exceeds it throws NoSpaceForEntry. There is no limit by default. */
  readonly room?: EntryRoom;
}

export interface SealedEntry {
  /** For consecutive entries of the log. */
  readonly payloads: readonly Buffer[];
  /** That of the state after it. */
  readonly hash: StateHash;
  /** See `Warmth.changedBytes`. */
  readonly changedBytes?: number;
}

/** The disk space that entries may still need: to be undone, and in the log. */
type Uncommitted = Readonly<Record<'undoBytes' | 'loggedBytes', number>>;

/** They grow with an operation that takes space. */
type Sizes = Readonly<Record<'dataBytes' | 'warmedCount', number>>;

interface Draft extends Uncommitted {
  /** See `ChangeMarks.latest`. */
  readonly mark: number;
  readonly undo: UndoLog;
  readonly facts: EntryFacts;
  readonly lastPayload: Buffer | undefined;
  /** The spaces before it; null if it hasn't changed them. */
  readonly spaces: Spaces | null;
  /** Gets its index, or null if it is undone. */
  onEnded?: (index: number | null) => void;
}

export class Drafts {
  readonly #keyspace: Keyspace;
  readonly #executor: LeaderExecutor;
  readonly #recorder = new ChangeRecorder();
  /** Oldest first. */
  readonly #sealed: Draft[] = [];
  #open: { readonly undo: UndoLog; readonly term: number } | null = null;
  #committed: EntryFacts | null = null;
  #spareUndo: UndoLog | null = null;
  /** The size of the changes of all entries before the open one. */
  #earlierBytes = 0;
  readonly #warmth: Warmth;
  #changedBytesBefore = 0;

  constructor(keyspace: Keyspace, calls: ScriptCalls) {
    this.#keyspace = keyspace;
    this.#executor = new LeaderExecutor(keyspace, calls);
    this.#warmth = Warmth.of(keyspace.pages);
  }

  get isEmpty(): boolean {
    return this.#committed === null;
  }

  get evictor(): Pick<LeaderExecutor['evictor'], 'isSearching' | 'search' | 'lastShortage'> {
    return this.#executor.evictor;
  }

  get lookups(): Readonly<LeaderExecutor['lookups']> {
    return this.#executor.lookups;
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** Whether the open entry has recorded nothing yet. */
  get isBlank(): boolean {
    return this.#open !== null && this.#recorder.out.length === 0;
  }

  /** The memory that the open entry and its inverse need. */
  get openBytes(): number {
    const open = this.#open;
    return open ? this.#recorder.out.length + (open.undo.bytes >>> 2) : 0;
  }

  /** Whether the open entry has used so much of its disk space that the next operation should get a new one. */
  get isLarge(): boolean {
    return this.#keyspace.entrySpace.isLarge;
  }

  /** For the sealed ones. */
  get uncommitted(): Uncommitted {
    let undoBytes = 0;
    let loggedBytes = 0;
    for (const draft of this.#sealed) {
      undoBytes += draft.undoBytes;
      loggedBytes += draft.loggedBytes;
    }
    return { undoBytes, loggedBytes };
  }

  /** The earlier records that the sealed ones hold in memory. */
  get undoMemoryBytes(): number {
    return this.#sealed.reduce((sum, { undo }) => sum + undo.bytes, 0);
  }

  /** It grows with each change, also across entries. */
  get recordedBytes(): number {
    return this.#earlierBytes + this.#recorder.out.length;
  }

  /** Whether the reply to this read may differ from what the committed state would give (rule S39). */
  concern(read: Command | Run): boolean {
    if (this.isEmpty) return false;
    // Their time can hide keys that they haven't removed yet.
    if (this.#keyspace.expiry.mayBeBehind) return true;
    const { marks } = this.#recorder;
    return (read instanceof Run ? marks.ofRun(read) : marks.ofCommand(read)) >= (this.#sealed[0]?.mark ?? marks.latest);
  }

  get committed(): EntryFacts {
    return this.#committed ?? this.#keyspace;
  }

  get committedSpaces(): Spaces {
    return this.#sealed.find(({ spaces }) => spaces)?.spaces ?? this.#keyspace.spacesBefore ?? this.#keyspace.spaces;
  }

  begin(start: EntryStart): void {
    assert(this.#open === null, 'an entry is sealed before the next one begins');
    const keyspace = this.#keyspace;
    this.#committed ??= factsOf(keyspace);
    const undo = this.#spareUndo ?? new UndoLog();
    this.#spareUndo = null;
    this.#changedBytesBefore = this.#warmth.changedBytes;
    this.#recorder.marks.latest += 1;
    this.#recorder.featureLevel = keyspace.featureLevel;
    keyspace.beginRecording(undo, this.#recorder);
    keyspace.entrySpace.begin(start.room ?? ANY_ROOM);
    this.#open = { undo, term: start.term };
    // A member of release 0.6.0 has level 1 while it is empty, so a leader's first entry says at which level it writes (rule S16).
    if (keyspace.link.term !== start.term) this.#recorder.record(CHANGE.featureLevel, keyspace.featureLevel);
    this.#executor.beginEntry(start);
    // Expiry and the other upkeep limit themselves.
    keyspace.pages.checkSpace = keyspace.entrySpace.check;
  }

  /**
   * Runs an operation as part of the open entry.
   *
   * @param origin who forwarded it, and has to learn its outcome from the log
   * @param isWanted if false, the operation is undone, and the result is REPLY_UNWANTED
   */
  run(operation: Operation, origin?: Origin, isWanted?: (reply: Reply) => boolean): Reply {
    assert(this.#open !== null, 'operations run in an open entry');
    const lengthBefore = this.recordedBytes;
    const sizes = this.#sizesBefore(operation);
    const reply = this.#executor.run(operation, isWanted);
    return reply === REPLY_UNWANTED || reply === COLD ? reply : this.#end(reply, origin, lengthBefore, sizes);
  }

  /** Like `run`, for a direct write (direct.ts). */
  runDirect(call: DirectCall, out: ReplySink): boolean {
    return this.#open !== null && this.#executor.runDirect(call, out);
  }

  /** Like `run`, for a script that takes long. */
  start(script: Command, origin?: Origin): PausedScript {
    const lengthBefore = this.recordedBytes;
    const sizes = this.#sizesBefore(script);
    const resume = this.#executor.start(script);
    return () => {
      const reply = resume();
      return reply && this.#end(reply, origin, lengthBefore, sizes);
    };
  }

  /** Null unless the operation must take no space. The others are the leader's own, or know whether they add data. */
  #sizesBefore({ type }: Operation): Sizes | null {
    const { dataBytes, entrySpace } = this.#keyspace;
    const isOfKeys = type === 'command' || type === 'transaction' || type === 'blocking';
    return entrySpace.room.isExhausted && isOfKeys ? { dataBytes, warmedCount: entrySpace.warmedCount } : null;
  }

  #end(reply: Reply, origin: Origin | undefined, lengthBefore: number, before: Sizes | null): Reply {
    const { dataBytes, entrySpace } = this.#keyspace;
    this.logOutcome(reply, origin, lengthBefore);
    if (this.recordedBytes > lengthBefore) entrySpace.check();
    if (before && (dataBytes > before.dataBytes || entrySpace.warmedCount > before.warmedCount))
      throw new NoSpaceForEntry(true, DISK_FULL);
    return reply;
  }

  /**
   * Without its outcome in the log, an operation is sent again after a failover. That does no harm if it has changed nothing.
   *
   * @param lengthBefore `recordedBytes` before it ran
   */
  logOutcome(reply: Reply, origin: Origin | undefined, lengthBefore: number): Reply {
    const hasChanged = this.recordedBytes > lengthBefore;
    if (!origin || (!hasChanged && reply.type === 'error')) return reply;
    const encoded = encodedReply(reply);
    if (hasChanged || encoded.length < UNLOGGED_REPLY_BYTES_MIN) this.#recorder.outcome(origin, encoded);
    return reply;
  }

  seal(payloadBytesMax: number): SealedEntry {
    const keyspace = this.#keyspace;
    const { undo, term } = present(this.#open, 'only an open entry is sealed');
    const spaces = keyspace.spacesBefore;
    if (keyspace.primarySite) this.#beginBranch(keyspace.primarySite, term);
    keyspace.endRecording();
    const payloads = sealEntry(keyspace, term, this.#recorder.out, payloadBytesMax);
    this.#earlierBytes = this.recordedBytes;
    this.#recorder.out.clear();
    this.#open = null;
    const facts = factsOf(keyspace);
    const loggedBytes = payloads.reduce((sum, { length }) => sum + length, 0);
    this.#sealed.push({
      mark: this.#recorder.marks.latest,
      undo,
      facts,
      lastPayload: payloads.at(-1),
      spaces,
      undoBytes: keyspace.entrySpace.touchedBytes,
      loggedBytes,
    });
    return {
      payloads,
      hash: facts.hash,
      changedBytes: this.#warmth.changedBytes - this.#changedBytesBefore,
    };
  }

  /** The first entry of a term begins a branch of the history. So does a new role, because the other site may have had the same term. */
  #beginBranch(record: PrimarySite, term: number): void {
    const keyspace = this.#keyspace;
    const before = this.#sealed.at(-1)?.facts ?? this.committed;
    if (record !== before.primarySite || !hasBranchOf(record, term))
      keyspace.primarySite = withBranch(record, keyspace.link, term, keyspace.nowMs + (keyspace.hash.first >>> 0));
  }

  /** False unless the payload ends the oldest draft. The log may have copied it. */
  commit(index: number, payload: Uint8Array): boolean {
    const draft = this.#sealed[0];
    if (!draft?.lastPayload || (draft.lastPayload !== payload && !draft.lastPayload.equals(payload))) return false;
    this.#sealed.shift();
    this.#keyspace.pages.commit(draft.undo.journal);
    draft.undo.clear();
    draft.onEnded?.(index);
    this.#spareUndo = draft.undo;
    this.#committed = factsOf(draft.facts, index, draft.facts.hash);
    if (this.#keyspace.index < index) this.#keyspace.index = index;
    this.#forgetIfNone();
    return true;
  }

  /** A committed entry that is no draft announces nothing. */
  skip(): void {
    if (this.#committed) this.#committed = { ...this.#committed, announcements: [], changedKeys: null, watchedRows: [] };
    else {
      this.#keyspace.announcements = [];
      this.#keyspace.changedKeys = null;
      this.#keyspace.watchedRows = [];
    }
  }

  /** Undoes the open entry, and the newest sealed ones. By default, that is all of them. */
  undo(sealedCount = this.#sealed.length): void {
    const keyspace = this.#keyspace;
    keyspace.endRecording(true);
    this.#earlierBytes = this.recordedBytes;
    this.#recorder.out.clear();
    const undone: Pick<Draft, 'undo' | 'onEnded'>[] = this.#sealed.splice(Math.max(0, this.#sealed.length - sealedCount));
    if (this.#open) undone.push(this.#open);
    this.#open = null;
    // The pin of a checkpoint that waits for them would make the undo copy their pages.
    for (const { onEnded } of undone) onEnded?.(null);
    for (const { undo } of undone.reverse()) {
      undo.revert(keyspace);
      keyspace.pages.rollBack(undo.journal);
    }
    this.#forgetIfNone();
  }

  /** An independent keyspace without the drafts. It takes time for their changes only. The caller must end it. */
  committedFork(): Keyspace {
    const copy = this.#keyspace.fork();
    try {
      this.#open?.undo.revert(copy);
      for (const { undo } of this.#sealed.toReversed()) undo.revert(copy);
    } catch (error) {
      copy.end();
      throw error;
    }
    copy.index = this.committed.index;
    return copy;
  }

  /** Those of the sealed drafts, oldest first. */
  get journals(): readonly Journal[] {
    return this.#sealed.map(({ undo }) => undo.journal);
  }

  /** Calls back with the index of the newest sealed draft once that is committed, or with null if it is undone. One caller at a time. */
  whenEnded(onEnded: (index: number | null) => void): void {
    present(this.#sealed.at(-1), 'there is a sealed draft').onEnded = onEnded;
  }

  #forgetIfNone(): void {
    if (!this.#committed || this.#open || this.#sealed.length > 0) return;
    this.#keyspace.index = this.#committed.index;
    this.#keyspace.announcements = [...this.#committed.announcements];
    this.#keyspace.changedKeys = this.#committed.changedKeys;
    this.#keyspace.watchedRows = [...this.#committed.watchedRows];
    this.#committed = null;
  }
}

function factsOf(source: EntryFacts, index = source.index, hash = source.hash.clone()): EntryFacts {
  const { nowMs, link, featureLevel, primarySite, shard, notifiedEvents, eviction, announcements, changedKeys, watchedRows } =
    source;
  return {
    index,
    nowMs,
    hash,
    link,
    featureLevel,
    primarySite,
    shard,
    notifiedEvents,
    eviction,
    announcements,
    changedKeys,
    watchedRows,
  };
}
