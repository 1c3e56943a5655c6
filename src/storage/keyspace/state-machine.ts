/**
 * The replicated state of a member. The same entries lead to the same state and hash everywhere (rule S15). A leader's state is ahead of
 * the log (drafts.ts): reads and sizes include its drafts, but snapshots and all that is named "committed" here don't.
 */
import { assert } from '../../base/assert.ts';
import { asBuffer } from '../../base/bytes.ts';
import type { PrimarySite } from '../../base/primary-site.ts';
import { arrayReply, NULL_ARRAY } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { SlotRange } from '../../base/slots.ts';
import type { Announcement, WaiterId } from './listeners/announcement.ts';
import { ChangedKeys } from './listeners/changed-keys.ts';
import { applyEntry, holdsChanges, isPart, joinParts, withPart } from './changes/entry.ts';
import type { Command } from './commands/command.ts';
import { Drafts } from './changes/drafts.ts';
import { READ_ONLY } from './commands/errors.ts';
import type { KeyUsage } from './eviction/key-usage.ts';
import type { EvictionSettings } from './eviction/settings.ts';
import { LeaderExecutor } from './commands/executor.ts';
import type { PausedScript } from './commands/executor.ts';
import type { Key } from './keys/key.ts';
import { Keyspace } from './keyspace.ts';
import type { NotifiedEvents } from './listeners/notifications.ts';
import type { ForwardedOutcome, OfflineOperation, Operation } from './commands/operation.ts';
import type { Supervisor } from './budgets/pace.ts';
import type { ReadAhead } from './keys/read-ahead.ts';
import { Reader } from './commands/reader.ts';
import { ScriptCalls } from './commands/script-calls.ts';
import { loadOf } from './shard/load.ts';
import type { LoadPart } from './shard/load.ts';
import type { ShardState } from './shard/shard-state.ts';
import { keysIn } from './shard/sweep.ts';
import { keyspaceChunks } from './snapshot/writer.ts';
import { KeyspaceReader } from './snapshot/reader.ts';
import { CommittedSpaces } from './spaces/committed.ts';
import type { StateHash } from './changes/state-hash.ts';
import type { Value } from './values/value.ts';
import { ScanBudget } from './budgets/walk.ts';
import type { Catalog } from './catalog.ts';
import type { ReplySink } from '../../base/words.ts';
import type { DirectCall } from './commands/direct.ts';
import type { Pages, PinHolder } from '../pages/pages.ts';
import { Checkpoint, checkpointBytesMaxOf, rootsOf, tablesOf } from './checkpoint.ts';
import { nextToSweep } from './expiry/sweeps.ts';
import type { Tree } from '../pages/tree.ts';
import { unlessDamaged } from '../pages/page-file.ts';
import { searchEntry } from './changes/read-ahead.ts';
import type { Table } from '../layers/table.ts';

export interface KeyContent {
  readonly database: number;
  readonly key: Buffer;
  readonly value: Value;
  /** Milliseconds since the Unix epoch; null if the key doesn't expire. */
  readonly deadlineMs: number | null;
}

export interface PausedRead {
  readonly resume: PausedScript;
  end(): void;
}

export class StateMachine {
  readonly catalog: Catalog;
  readonly drafts: Drafts;
  readonly readAhead: ReadAhead;
  /** Committed. */
  readonly spaces: CommittedSpaces;
  /** The outcomes of the forwarded operations in the last applied entry, if they were asked for. */
  outcomes: readonly ForwardedOutcome[] = [];
  readonly #keyspace: Keyspace;
  readonly #calls: ScriptCalls;
  readonly #reader: Reader;

  constructor(keyspace: Keyspace) {
    this.catalog = keyspace.catalog;
    this.#keyspace = keyspace;
    this.readAhead = keyspace.readAhead;
    // With a reader of its own, these reads don't count in the statistics.
    const trial = new Reader(keyspace, new ScriptCalls(keyspace));
    this.readAhead.tryRead = (command) => trial.tryRead(command);
    this.#calls = new ScriptCalls(keyspace);
    this.#reader = new Reader(keyspace, new ScriptCalls(keyspace));
    this.drafts = new Drafts(keyspace, this.#calls);
    this.spaces = new CommittedSpaces(() => this.drafts.committedSpaces);
  }

  static empty(catalog: Catalog, pages: Pages): StateMachine {
    return new StateMachine(new Keyspace(catalog, pages));
  }

  /**
   * @param dataBytesMax this member's limit for data, which sizes the replies of reads
   * @param databases this member's setting
   */
  superviseBy(supervisor: Supervisor, dataBytesMax: number, databases = this.#keyspace.configuredDatabases): void {
    this.#keyspace.configuredDatabases = databases;
    this.#keyspace.pace.supervisor = supervisor;
    this.#reader.budget.dataBytesMax = dataBytesMax;
  }

  /** Call this if the owner collects the garbage, and sends ticks while the state `hasBacklog`. */
  workInBackground(): void {
    this.pages.garbage.isCollectedInBackground = this.#keyspace.expiry.isSliced = true;
  }

  /** Whether the last tick has left expired keys, or the leftovers of a sorted set. */
  get hasBacklog(): boolean {
    const { expiry, nowMs } = this.#keyspace;
    return (
      (expiry.dueMs ?? Infinity) <= nowMs || (!expiry.isPaused && unlessDamaged(null, () => nextToSweep(this.#keyspace)) !== null)
    );
  }

  /** Expiry, sweeps and eviction have met a damaged page. They would stop every entry. */
  pauseUpkeep(): void {
    this.#keyspace.expiry.isPaused = true;
  }

  resumeUpkeep(): void {
    this.#keyspace.expiry.isPaused = false;
    for (const { deadlines } of this.#keyspace.allDatabases) deadlines.skipNone();
  }

  /** Tells the state whose it is, which decides whether it is a standby's. */
  belongTo(clusterId: string): void {
    this.#keyspace.clusterId = clusterId;
  }

  /**
   * Applies a committed entry of kind `command`. If it ends the oldest draft, its changes are already here.
   *
   * @param payload it may be kept, and must not change
   * @param isAnswered whether somebody waits for `outcomes`, or for the result
   * @returns the replies of an entry that holds commands; none for one that holds changes
   * @throws MalformedBytesError
   */
  apply(index: number, payload: Uint8Array, isAnswered = false): Reply[] {
    const keyspace = this.#keyspace;
    const parts = keyspace.parts;
    this.outcomes = [];
    keyspace.parts = [];
    if (this.drafts.commit(index, payload)) return [];
    this.drafts.skip();
    if (isPart(payload)) keyspace.parts = withPart(parts, asBuffer(payload));
    const entry = isPart(payload) ? joinParts(keyspace.parts) : asBuffer(payload);
    if (entry === null) return [];
    assert(this.drafts.isEmpty, "a leader undoes its drafts before it applies another leader's entry");
    if (holdsChanges(payload)) {
      const outcomes: ForwardedOutcome[] = [];
      keyspace.beginChanges();
      applyEntry(keyspace, index, entry, isAnswered ? outcomes : null);
      this.outcomes = outcomes;
      return [];
    }
    const { replies, outcomes } = this.catalog.applyOldEntry(keyspace, index, payload, isAnswered);
    this.outcomes = outcomes;
    return replies;
  }

  /** Tells `readAhead` what an entry will change. The last part of a long entry is searched with the parts that were applied before it. */
  searchEntry(payload: Uint8Array): void {
    searchEntry(this.#keyspace, asBuffer(payload));
  }

  /** Applies operations that no log stores, to a state that no member runs. */
  applyOffline(index: number, operations: readonly OfflineOperation[]): void {
    if (operations.length > 0) new LeaderExecutor(this.offlineKeyspace, this.#calls).runOffline(index, operations);
  }

  /** See `Reader.read`. */
  read(command: Command, nowMs: number, replyBytesMax?: number): Reply {
    return this.#reader.read(command, nowMs, replyBytesMax);
  }

  /** See direct.ts. A key that has expired by this time is left to the general path. */
  readDirectly(call: DirectCall, out: ReplySink, nowMs: number): boolean {
    return this.#reader.readDirectly(call, out, nowMs);
  }

  /** What a standby answers instead of running an operation. Some clients send every cached read in a transaction. */
  standbyReply(operation: Operation, nowMs: number): Reply {
    const mustWrite = ({ action }: Command): boolean => action.type === 'write' && !action.onStandby;
    if (operation.type === 'command' && !mustWrite(operation)) return this.read(operation, nowMs);
    if (operation.type !== 'transaction' || operation.commands.some(mustWrite)) return READ_ONLY;
    if (operation.watches.some(({ key, modRevision }) => this.modRevision(key) !== modRevision)) return NULL_ARRAY;
    return arrayReply(operation.commands.map((command) => this.read(command, nowMs)));
  }

  /** Starts a script that only reads on the state as it is now. Later changes don't affect it. The caller must end it. */
  startRead(script: Command, nowMs: number): PausedRead {
    const copy = this.#keyspace.fork();
    copy.pace.supervisor = this.#keyspace.pace.supervisor;
    const reader = new Reader(copy, new ScriptCalls(copy));
    reader.budget.dataBytesMax = this.#reader.budget.dataBytesMax;
    try {
      return { resume: reader.start(script, nowMs), end: () => copy.end() };
    } catch (error) {
      copy.end();
      throw error;
    }
  }

  /** See `Reader.repeated`. */
  repeated(command: Command): Command {
    return unlessDamaged(command, () => this.#reader.repeated(command));
  }

  get pages(): Pages {
    return this.#keyspace.pages;
  }

  /** They are valid until the next command or entry. */
  get trees(): readonly Tree[] {
    return rootsOf(this.#keyspace);
  }

  /** The same for the tables of keys. */
  get tables(): readonly Table[] {
    return tablesOf(this.#keyspace);
  }

  get checkpointBytesMax(): number {
    return checkpointBytesMaxOf(this.#keyspace);
  }

  /** An independent keyspace with the committed content. The caller must end it (rule S30). */
  fork(): Keyspace {
    return this.drafts.committedFork();
  }

  /** The keyspace itself, for a state that no member runs, or for a repair between two entries. Changing it changes this state. */
  get offlineKeyspace(): Keyspace {
    assert(this.drafts.isEmpty, 'only a member has drafts');
    return this.#keyspace;
  }

  /** Frees its pages, once no fork needs them any more. */
  end(): void {
    this.#keyspace.end();
  }

  /** The state with all sealed drafts. There must be no open one. */
  checkpoint(holder: PinHolder = 'checkpoint'): Checkpoint {
    assert(!this.drafts.isOpen, 'a checkpoint is taken between entries');
    return new Checkpoint(this.#keyspace, this.drafts.journals, holder);
  }

  /**
   * Encodes the committed state in chunks of about SNAPSHOT_CHUNK_BYTES, as it is when the first one is requested. Iterate to the end, or
   * call `return`.
   *
   * @param isReusing if true, a chunk is only valid until the next one is requested. This saves garbage of the size of the data
   */
  *chunks({ isReusing = false } = {}): Generator<Buffer, void, undefined> {
    const copy = this.fork();
    try {
      yield* keyspaceChunks(copy, isReusing);
    } finally {
      copy.end();
    }
  }

  /** Like `chunks`: all committed keys, except those that had expired by the last entry. A value is valid until the iteration ends. */
  *contents(): Generator<KeyContent, void, undefined> {
    const copy = this.fork();
    // Sealed slots still count, because the other shard may not have them yet.
    copy.shard = copy.shard?.with({ outgoing: null }) ?? null;
    try {
      for (const { number } of copy.databases) {
        for (const { key, value, deadlineMs } of copy.entriesFrom(number, 0, new ScanBudget()))
          yield { database: number, key, value, deadlineMs };
      }
    } finally {
      copy.end();
    }
  }

  /** Committed (rule S16). */
  get featureLevel(): number {
    return this.drafts.committed.featureLevel;
  }

  /** Committed. Null unless the cluster is one of two sites. */
  get primarySite(): PrimarySite | null {
    return this.drafts.committed.primarySite;
  }

  /** The same with the leader's drafts. */
  get latestPrimarySite(): PrimarySite | null {
    return this.#keyspace.primarySite;
  }

  /** Whether the cluster takes no writes (rule S28). On the leader, this includes the drafts. */
  get isStandby(): boolean {
    return this.#keyspace.isStandby;
  }

  /** Whether this is a standby whose copy of the primary is incomplete, or hasn't begun. */
  get awaitsCopy(): boolean {
    const record = this.primarySite;
    return record?.isCopying === true || (record?.site === null && this.dataBytes + this.scriptBytes === 0);
  }

  /** Committed log time in milliseconds since the Unix epoch; 0 before the first entry. */
  get timeMs(): number {
    return this.drafts.committed.nowMs;
  }

  /** Committed. 16 hex digits; equal on all members that have applied the same entries (rule S15). */
  get stateHash(): string {
    return this.drafts.committed.hash.toString();
  }

  hasHash({ first, second }: StateHash): boolean {
    const { hash } = this.drafts.committed;
    return hash.first === first && hash.second === second;
  }

  /** Committed. Null if this is the only shard, and always was. */
  get shard(): ShardState | null {
    return this.drafts.committed.shard;
  }

  /** What the last committed entry announced to other clients. */
  get announcements(): readonly Announcement[] {
    return this.drafts.committed.announcements;
  }

  /** The same for the leader's open entry. */
  get latestAnnouncements(): readonly Announcement[] {
    return this.#keyspace.announcements;
  }

  /** What the last committed entry changed; null if it ran while the keys weren't listed. */
  get changedKeys(): ChangedKeys | null {
    return this.drafts.committed.changedKeys;
  }

  /** Whether entries list the keys that they change. It applies at once, also to the rest of the leader's open entry. */
  listChangedKeys(isWanted: boolean): void {
    this.#keyspace.listsChangedKeys = isWanted;
    if (isWanted) this.#keyspace.changedKeys ??= new ChangedKeys();
  }

  /** The committed value of `notify-keyspace-events`. */
  get notifiedEvents(): NotifiedEvents {
    return this.drafts.committed.notifiedEvents;
  }

  /** Committed. */
  get eviction(): EvictionSettings {
    return this.drafts.committed.eviction;
  }

  /** Null unless eviction is enabled. */
  get usage(): KeyUsage | null {
    return this.#keyspace.usage;
  }

  /** The part of `dataBytes` that may be evicted. */
  get evictableBytes(): number {
    return this.#keyspace.evictableBytes;
  }

  /** Whether the keys that may be evicted are being counted, or searched for. */
  get isScanningEvictable(): boolean {
    return this.#keyspace.isCountingEvictable || this.drafts.evictor.isSearching;
  }

  /** Looks at about this many more keys for each of these. It can run as an attempt. */
  scanEvictable(count: number): void {
    this.drafts.evictor.search(count);
    this.#keyspace.countEvictable(count);
  }

  /** Whether the first parts of a long entry were applied, and its last one was not. */
  get hasParts(): boolean {
    return this.#keyspace.parts.length > 0;
  }

  /** The memory of those parts. */
  get partsBytes(): number {
    const { parts } = this.#keyspace;
    return parts.length * (parts[0]?.length ?? 0);
  }

  /** Accounted size of all keys and values (rule S17). */
  get dataBytes(): number {
    return this.#keyspace.dataBytes;
  }

  get scripts(): Keyspace['scripts'] {
    return this.#keyspace.scripts;
  }

  get scriptBytes(): number {
    return this.#keyspace.scripts.bytes;
  }

  /** Number of keys in all databases, including expired keys that weren't removed yet. */
  get keys(): number {
    return this.#keyspace.size;
  }

  get keysWithDeadline(): number {
    return this.#keyspace.keysWithDeadline;
  }

  /** This member's setting. */
  get configuredDatabases(): number {
    return this.#keyspace.configuredDatabases;
  }

  /** How many databases clients can select. */
  get databaseCount(): number {
    return this.#keyspace.databaseCount;
  }

  /** The databases with keys. */
  get databases(): readonly { readonly number: number; readonly keys: number; readonly keysWithDeadline: number }[] {
    const used = this.#keyspace.databases.filter(({ records }) => records.size > 0);
    return used.map(({ number, records, deadlines }) => ({ number, keys: records.size, keysWithDeadline: deadlines.size }));
  }

  /** Statistics since this state was created, or loaded. They may differ between members. */
  get counts(): Readonly<Record<'expiredKeys' | 'evictedKeys' | 'hits' | 'misses', number>> {
    const { found, missed } = this.#reader.view;
    const { expiredKeys, evictedKeys } = this.#keyspace;
    const { lookups } = this.drafts;
    return { expiredKeys, evictedKeys, hits: found + lookups.found, misses: missed + lookups.missed };
  }

  /** The work so far, in elements of collections. */
  get work(): number {
    return this.#keyspace.pace.total;
  }

  /** Calls of scripts on this member that would have failed with several shards. */
  get crossSlotCalls(): number {
    return this.#calls.crossSlot + this.#reader.calls.crossSlot;
  }

  resetCrossSlotCalls(): void {
    this.#calls.crossSlot = this.#reader.calls.crossSlot = 0;
  }

  /** Whether the command's slot is no longer served here, or it has several. */
  refuses(command: Command): boolean {
    return this.#reader.calls.enter(command) !== null;
  }

  isStream(key: Key): boolean {
    return unlessDamaged(true, () => this.#keyspace.find(key)?.type === 'stream');
  }

  /** For a new leader, which can't know whether the last one has postponed blocked commands. The next tick runs those whose keys exist. */
  recheckWaiters(): void {
    const { waiters } = this.#keyspace;
    for (const { command } of waiters.all())
      for (const key of command.keys) if (unlessDamaged(undefined, () => this.#keyspace.find(key))) waiters.postpone(key, 0);
  }

  /** Whether a blocked command is still waiting. */
  isWaiting(waiter: WaiterId): boolean {
    return this.#keyspace.waiters.get(waiter) !== undefined;
  }

  /** Whether commands are blocked that clients of an earlier process of this member have sent. */
  hasEarlierWaiters(member: string, process: number): boolean {
    for (const { id } of this.#keyspace.waiters.all()) if (id.member === member && id.process !== process) return true;
    return false;
  }

  /** The members whose clients have blocked commands. */
  get waitingMembers(): ReadonlySet<string> {
    return new Set([...this.#keyspace.waiters.all()].map(({ id }) => id.member));
  }

  /** Whether the read involves a key that has expired by now. If so, log time must advance before the read is answered (rule S13). */
  mustTickFirst({ action, keys, definition, arguments: words }: Command, nowMs: number): boolean {
    if (this.#keyspace.expiry.nextDeadlineMs > nowMs || action.type !== 'read' || this.isStandby) return false;
    // A script, or SORT with a pattern, can read keys that it doesn't name.
    if (action.wholeKeyspace || definition.isScript || definition.patternOptionOf?.(words)) return true;
    return keys.some((key) => unlessDamaged(false, () => this.#keyspace.expiry.expiresBefore(key, nowMs)));
  }

  /**
   * For WATCH: whether one of the keys has expired and wasn't removed yet. It must be removed before WATCH records the keys'
   * revisions. Otherwise its later removal would count as a change.
   */
  mustTickBeforeWatch(keys: readonly Key[], nowMs: number): boolean {
    return !this.isStandby && keys.some((key) => unlessDamaged(false, () => this.#keyspace.expiry.containsExpired(key, nowMs)));
  }

  /** Whether EVALSHA can run this script like EVALSHA_RO. */
  onlyReads(sha: string): boolean {
    const source = this.#keyspace.scripts.find(sha);
    return source ? this.catalog.onlyReads(source) : false;
  }

  /** The earliest deadline of all keys and blocked commands, which may be in the past. */
  nextDeadlineMs(): number | null {
    const [key, waiter] = [this.#keyspace.expiry.dueMs, this.#keyspace.waiters.nextDeadlineMs()];
    return key === null || waiter === null ? (key ?? waiter) : Math.min(key, waiter);
  }

  /** For WATCH: the revision of the key's last write, deletion, expiry or flush, whether or not the key exists (rule S14). If its page is damaged, one that no key has. */
  modRevision(key: Key): number {
    return unlessDamaged(Number.MAX_SAFE_INTEGER, () => this.#keyspace.modRevision(key));
  }

  /** Whether keys of slots that have moved away are still to be deleted. */
  get needsSweep(): boolean {
    const { shard } = this.#keyspace;
    return shard !== null && unlessDamaged(false, () => keysIn(this.#keyspace, shard.abandoned, 1).length > 0);
  }

  loadOf(slots: readonly SlotRange[], nowMs: number): readonly LoadPart[] {
    return loadOf(this.#keyspace, slots, nowMs);
  }
}

/** Restores a state from the bytes of `StateMachine.chunks`, however they are split. */
export class StateMachineRestorer {
  readonly #reader: KeyspaceReader;
  #finished = false;

  constructor(catalog: Catalog, pages: Pages) {
    this.#reader = new KeyspaceReader(catalog, pages);
  }

  /** See `KeyspaceReader.keyspace`. */
  get keyspace(): Keyspace | null {
    return this.#reader.keyspace;
  }

  /** @throws MalformedBytesError if the bytes are not a state, or have an unknown format version */
  push(chunk: Uint8Array): void {
    assert(!this.#finished, 'push is not called after finish');
    this.#reader.push(chunk);
  }

  /** @throws MalformedBytesError if bytes are missing */
  finish(): StateMachine {
    assert(!this.#finished, 'finish is called only once');
    this.#finished = true;
    return new StateMachine(this.#reader.finish());
  }
}
