/** Imports from a running server or an RDB file: copies, follows, compares, and reports. */
import { statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import { systemRandom } from '../../system/random.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import type { ExitCode } from '../../system/command.ts';
import type { Endpoint } from './endpoint.ts';
import { EvictionWatch } from './eviction-watch.ts';
import { follow } from './follow.ts';
import type { FollowTotals } from './follow.ts';
import { checkRestorable, pausedRanges, restoreTtls, TtlPause } from './paused-ttls.ts';
import { Problems, shortKey } from './problems.ts';
import { bytesText, copyText } from './progress.ts';
import type { Progress } from './progress.ts';
import { AOF_ADVICE, checkingReader, fileReader } from './rdb-file.ts';
import type { ReadChunk } from './rdb-file.ts';
import { Replica } from './replica.ts';
import { KeyFinder } from './selection.ts';
import type { Selection } from './selection.ts';
import { SlotWriter } from './slot-writer.ts';
import { copySnapshot } from './snapshot-copy.ts';
import type { CopiedSnapshot, CopyParts, CopyTotals, ExistingKeys } from './snapshot-copy.ts';
import { SteadyConnection } from './steady-connection.ts';
import { TargetWriter } from './target.ts';
import { compareFile, compareServers, databasesOf, infoOf, shardsOf } from './verify.ts';
import type { ExtraKeys, VerifyParts } from './verify.ts';
import { WriterPool } from './writer-pool.ts';

const CATCH_UP_POLL_MS = 100;
/** Connections that write the keys of the snapshot. */
const WRITERS = 4;
const LAG_POLL_MS = 1_000;
/** Applications count as stopped once the source has taken no write for this long. */
const QUIET_MS = 1_000;
const QUIET_WAITS_MAX = 3;
const RESTORE_COMMAND = '`quorate import --restore-ttls --to ADDRESS`';

/** The terminal has closed, which is no decision to switch over. */
export const HANGUP = Symbol('hangup');

export interface ImportPlan {
  readonly source: Endpoint | { readonly file: string };
  readonly target: Endpoint;
  readonly selection: Selection;
  /** Null to reject a target that has keys. */
  readonly existing: 'replace' | 'skip' | null;
  /** Keys that only the target has don't fail the comparison. */
  readonly allowsOtherKeys: boolean;
  /** Stop as soon as the target is up to date. */
  readonly once: boolean;
  /** Number of keys to compare afterwards; Infinity for all, 0 for none. */
  readonly compare: number;
  /** Copy nothing. */
  readonly compareOnly: boolean;
  readonly report: string | null;
}

export interface ImportEnvironment {
  readonly clock: Clock;
  readonly progress: Progress;
  /** Aborted when the user wants to stop, or with the reason HANGUP. */
  readonly signal: AbortSignal;
}

export interface ImportResult {
  readonly keys: number;
  readonly skipped: number;
  readonly expired: number;
  readonly commands: number;
  readonly compared: number;
  /** Keys that could not be compared, because applications kept changing them. */
  readonly changing: number;
  /** Keys that the source doesn't have, unless they count as problems. */
  readonly onlyInTarget: number;
  readonly lostReplies: number;
  readonly problems: Problems;
  /** An error after the copy was complete. */
  readonly failure: CommandError | null;
}

export async function runImport(plan: ImportPlan, environment: ImportEnvironment): Promise<ImportResult> {
  const run = new ImportRun(plan, environment);
  try {
    await ('file' in plan.source ? run.fromFile(plan.source.file) : run.fromServer(plan.source));
    return run.result(null);
  } catch (error) {
    if (run.isCopied && error instanceof CommandError) return run.result(error);
    throw error;
  } finally {
    run.close();
  }
}

/** Restores the TTLs of all imports that were killed. Returns the number of keys. */
export async function runRestore(endpoint: Endpoint, clock: Clock, progress: Progress): Promise<number> {
  const target = new SteadyConnection(endpoint, clock);
  const totals = { restored: 0 };
  progress.show(() => `restored ${totals.restored} TTLs`);
  try {
    await restoreTtls(target, await pausedRanges(target), totals);
    return totals.restored;
  } finally {
    progress.end();
    target.close();
  }
}

class ImportRun {
  readonly #plan: ImportPlan;
  readonly #environment: ImportEnvironment;
  readonly #problems: Problems;
  readonly #copied: CopyTotals = { bytes: 0, keys: 0, skipped: 0, expired: 0 };
  readonly #followed: FollowTotals = { commands: 0, lastWriteMs: -Infinity };
  readonly #compared = { compared: 0, changing: 0, onlyInTarget: 0 };
  /** The first one also writes what follows after the snapshot. */
  #writers: readonly [TargetWriter, ...TargetWriter[]];
  #shards = 1;
  readonly #open: { close: () => void }[] = [];
  /** For everything but the imported data and the comparison. */
  readonly #target: SteadyConnection;
  readonly #evictions: EvictionWatch;
  readonly #closing = new AbortController();
  /** Null unless the import is live. */
  #ttlPause: TtlPause | null = null;
  #isCopied = false;

  constructor(plan: ImportPlan, environment: ImportEnvironment) {
    this.#plan = plan;
    this.#environment = environment;
    this.#problems = new Problems(plan.report);
    this.#writers = this.#newWriters(TargetWriter, WRITERS);
    this.#target = this.#steady(plan.target);
    this.#evictions = new EvictionWatch(this.#target, this.#problems);
  }

  #newWriters(Writer: typeof TargetWriter, count: number): readonly [TargetWriter, ...TargetWriter[]] {
    const { clock, progress } = this.#environment;
    const id = systemRandom.hex(16);
    const writer = (index: number): TargetWriter =>
      new Writer({
        endpoint: this.#plan.target,
        clock,
        problems: this.#problems,
        id: `${id}-${index}`,
        trailer: () => this.#ttlPause?.record ?? [],
        warn: (text) => progress.say(text),
      });
    const writers = [writer(0), ...Array.from({ length: count - 1 }, (_, index) => writer(index + 1))] as const;
    this.#open.push(...writers);
    return writers;
  }

  /** Call this before the first write. One writer is enough for several shards, and each would need a marker in every slot. */
  async #learnShards(): Promise<void> {
    this.#shards = await shardsOf(this.#target);
    if (this.#shards > 1) this.#writers = this.#newWriters(SlotWriter, 1);
  }

  get isCopied(): boolean {
    return this.#isCopied;
  }

  result(failure: CommandError | null): ImportResult {
    const { keys, skipped, expired } = this.#copied;
    const lostReplies = sum(this.#writers.map((writer) => writer.lostReplies));
    const { commands } = this.#followed;
    return { keys, skipped, expired, commands, ...this.#compared, lostReplies, problems: this.#problems, failure };
  }

  close(): void {
    this.#closing.abort();
    this.#environment.progress.end();
    for (const each of this.#open.splice(0).reverse()) each.close();
  }

  async fromFile(file: string): Promise<void> {
    const { progress, signal } = this.#environment;
    const stats = statSync(file);
    if (stats.isDirectory()) throw new CommandError(EXIT_FAILED, `${file} is a folder; if it holds an AOF, ${AOF_ADVICE}`);
    await this.#foreignPauses();
    await this.#learnShards();
    const existing = this.#plan.compareOnly ? null : await this.#existing();
    const check = (): ReadChunk => checkingReader(file, (text) => progress.say(text));
    if (stats.isFile()) {
      progress.show(() => `checking ${file}`);
      const read = check();
      while ((await read()) !== null) if (signal.aborted) throw new CommandError(EXIT_FAILED, 'interrupted; nothing was copied');
    }
    // A pipe can be read only once, so it is checked during the copy.
    const open = stats.isFile() ? fileReader : check;
    if (existing !== null) await this.#withCleanup(() => this.#copy(open(file), stats.size, existing));
    if (this.#plan.compare === 0) return;
    const extraKeys = existing === 'none' ? 'ignore' : this.#extraKeys;
    await this.#comparing(async () => compareFile(open(file), extraKeys, await this.#verifyParts(this.#target)));
  }

  async fromServer(source: Endpoint): Promise<void> {
    const taken = await this.#foreignPauses();
    const control = this.#steady(source);
    if (this.#plan.compareOnly) {
      await this.#compare(source, (await this.#isShard(control)) ? 'ignore' : this.#extraKeys);
      return;
    }
    await this.#learnShards();
    const existing = await this.#existing();
    // The switchover depends on the offset, so fail before the copy if it can't be read.
    await offsetOf(control);
    if (this.#plan.selection.isEverything) await this.#warnIfTooLarge(control);
    await checkRestorable(this.#target);
    const ttlPause = new TtlPause(taken, systemRandom, () => {
      const notice = `Keys don't expire in the target until the import ends. If it is killed, run ${RESTORE_COMMAND}.`;
      this.#environment.progress.say(notice);
    });
    this.#ttlPause = ttlPause;
    await this.#withCleanup(() => this.#replicate(source, control, existing, ttlPause));
  }

  async #replicate(source: Endpoint, control: SteadyConnection, existing: ExistingKeys, ttlPause: TtlPause): Promise<void> {
    // The other shards of a cluster are imported into the same target.
    const isShard = await this.#isShard(control);
    const keys = this.#plan.selection.hasPatterns ? await KeyFinder.learn(control) : null;
    const { clock, progress } = this.#environment;
    const replica = await Replica.connect({ source, clock, spoolFolder: tmpdir(), warn: (text) => progress.say(text) });
    this.#open.push(replica);
    const { streamDatabase } = await this.#copy(
      () => replica.snapshot.read(),
      () => replica.snapshotBytes,
      existing,
    );

    const following = follow({
      replica,
      keys,
      clock,
      ttlPause,
      target: this.#writers[0],
      database: streamDatabase,
      selection: this.#plan.selection,
      ownsTarget: !isShard && existing === 'none',
      problems: this.#problems,
      totals: this.#followed,
    });
    // Otherwise, an early failure would be an unhandled rejection, which ends the process.
    following.catch(() => undefined);
    try {
      await Promise.race([following, this.#untilUpToDate(control, replica)]);
      if (this.#plan.compare > 0) await Promise.race([following, this.#compare(source, isShard ? 'ignore' : this.#extraKeys)]);
      if (!this.#plan.once) await Promise.race([following, this.#untilQuiet(control, replica)]);
    } finally {
      replica.close();
      // No write may arrive after the TTLs were restored.
      await Promise.allSettled([following]);
    }
    await following;
  }

  get #extraKeys(): ExtraKeys {
    return this.#plan.allowsOtherKeys || this.#plan.existing === 'skip' ? 'count' : 'problem';
  }

  /** Warns if the source has only a part of the keys. */
  async #isShard(source: SteadyConnection): Promise<boolean> {
    if (!/^cluster_enabled:1/m.test(await infoOf(source, 'cluster'))) return false;
    this.#environment.progress.say(
      `warning: ${source.label} is one node of a Redis Cluster and has only the keys of its shard; ` +
        'run one import with --replace for each primary that CLUSTER NODES lists',
    );
    return true;
  }

  /** Reports other imports whose TTLs are still paused, and returns their ranges. */
  async #foreignPauses(): Promise<ReadonlySet<number>> {
    const ranges = await pausedRanges(this.#target);
    if (ranges.size === 0) return ranges;
    const reason = `another import has paused TTLs in ${this.#plan.target.label}; if it no longer runs, run ${RESTORE_COMMAND}`;
    this.#environment.progress.say(`warning: ${reason}`);
    if (this.#plan.compareOnly) this.#problems.add({ database: 0, key: null, reason });
    return ranges;
  }

  /** Cleans up the target even if writing fails. */
  async #withCleanup(write: () => Promise<unknown>): Promise<void> {
    try {
      await write();
    } catch (error) {
      await this.#cleanUp().catch((failure: unknown) => {
        // Markers expire by themselves, so only paused TTLs are worth a second error.
        if (this.#ttlPause?.isUsed !== true) return;
        throw new CommandError(exitCodeOf(error), `${errorMessage(error)}\nerror: ${errorMessage(failure)}`, { cause: error });
      });
      throw error;
    }
    await this.#cleanUp();
  }

  async #cleanUp(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.idle()));
    if (this.#ttlPause?.isUsed === true) {
      const totals = { restored: 0 };
      this.#environment.progress.show(() => `restored ${totals.restored} TTLs`);
      try {
        await restoreTtls(this.#target, new Set(this.#ttlPause.marks), totals);
      } catch (error) {
        const advice = `imported keys don't expire until you run ${RESTORE_COMMAND}`;
        throw new CommandError(EXIT_FAILED, `failed to restore the TTLs (${errorMessage(error)}); ${advice}`, { cause: error });
      }
    }
    await this.#deleteMarkers();
  }

  async #deleteMarkers(): Promise<void> {
    for (const writer of this.#writers) await writer.deleteMarkers(this.#target);
  }

  #steady(endpoint: Endpoint): SteadyConnection {
    const connection = new SteadyConnection(endpoint, this.#environment.clock);
    this.#open.push(connection);
    return connection;
  }

  async #existing(): Promise<ExistingKeys> {
    const databases = await databasesOf(this.#target);
    const keys = sum(databases.values());
    if (keys === 0) return 'none';
    if (this.#plan.existing !== null) return this.#plan.existing;
    const [database = 0] = databases.keys();
    await this.#target.ask(['SELECT', String(database)]);
    const key = await this.#target.ask(['RANDOMKEY']);
    const example = key.type === 'bulk' ? `, such as ${shortKey(key.bytes, database)}` : '';
    const skip = 'file' in this.#plan.source ? ', --skip-existing keeps them' : '';
    throw new CommandError(
      EXIT_FAILED,
      `${this.#plan.target.label} already has ${keys} keys${example}; FLUSHALL deletes all of them, --replace overwrites those with the same names${skip}`,
    );
  }

  async #copy(read: ReadChunk, total: number | (() => number | null), existing: ExistingKeys): Promise<CopiedSnapshot> {
    const { clock, progress, signal } = this.#environment;
    const startedMs = clock.monotonicMs();
    const totalBytes = (): number | null => (typeof total === 'number' ? total : total());
    progress.show(() => copyText(this.#copied, totalBytes(), clock.monotonicMs() - startedMs));
    const { selection } = this.#plan;
    const parts: CopyParts = {
      ...{ clock, signal, selection, existing, existingLibraries: this.#plan.existing ?? 'none' },
      ttlPause: this.#ttlPause,
      writers: new WriterPool(this.#writers),
      problems: this.#problems,
      totals: this.#copied,
    };
    if ((await this.#evictions.begin()) && this.#shards > 1)
      progress.say(
        'warning: the target evicts keys when it is full, which the import may not notice in other shards; use --verify',
      );
    const copied = await copySnapshot(read, parts);
    if (copied === null)
      throw new CommandError(EXIT_FAILED, `interrupted after ${this.#copied.keys} keys; use --replace to start again`);
    await this.#evictions.check();
    this.#warnAboutSelection();
    return copied;
  }

  #warnAboutSelection(): void {
    for (const option of this.#plan.selection.unmatchedOptions)
      this.#environment.progress.say(`warning: ${option} matches no key`);
  }

  /** With `once`, until everything written before this moment is in the target. Otherwise until the user stops the import. */
  async #untilUpToDate(control: SteadyConnection, replica: Replica): Promise<void> {
    const { clock, progress, signal } = this.#environment;
    let lagBytes = 0;
    progress.show(() => {
      const problems = this.#problems.count === 0 ? '' : `, ${this.#problems.count} problems`;
      return `following: ${this.#followed.commands} commands${problems}, ${bytesText(lagBytes)} behind; Ctrl-C finishes`;
    });
    if (!this.#plan.once) {
      this.#showNewProblems();
      const { count } = this.#problems;
      const copied =
        count === 0
          ? `All ${this.#copied.keys} keys are copied.`
          : `The copy is incomplete: check the ${count} problems before you switch over.`;
      progress.say(`${copied} New writes follow until you press Ctrl-C.`);
      while (await pause(clock, LAG_POLL_MS, signal)) {
        await this.#evictions.check();
        this.#showNewProblems();
        lagBytes = Math.max(0, (await offsetOf(control)) - replica.applied);
      }
    }
    const offset = await offsetOf(control);
    if (!this.#plan.once) progress.say(`${bytesText(Math.max(0, offset - replica.applied))} behind; finishing`);
    await this.#untilApplied(replica, offset);
    if (!this.#plan.once && signal.reason === HANGUP) throw this.#stoppedEarly('the terminal was closed');
  }

  async #untilApplied(replica: Replica, offset: number): Promise<void> {
    while (replica.applied < offset) if (!(await pause(this.#environment.clock, CATCH_UP_POLL_MS, this.#closing.signal))) return;
    await this.#evictions.check();
  }

  /** A live import is only complete if the applications have stopped before it ends. */
  async #untilQuiet(control: SteadyConnection, replica: Replica): Promise<void> {
    const { clock } = this.#environment;
    // Writes that still wait for the target don't count as taken yet.
    await this.#untilApplied(replica, await offsetOf(control));
    for (let waits = 0; ; waits += 1) {
      const { lastWriteMs } = this.#followed;
      const leftMs = lastWriteMs + QUIET_MS - clock.monotonicMs();
      if (leftMs <= 0) return;
      if (waits === QUIET_WAITS_MAX) throw this.#stoppedEarly('the source still takes writes');
      if (!(await pause(clock, leftMs, this.#closing.signal))) return;
      await this.#untilApplied(replica, await offsetOf(control));
      if (this.#followed.lastWriteMs === lastWriteMs) return;
    }
  }

  #stoppedEarly(cause: string): CommandError {
    this.#isCopied = true;
    const advice = 'empty the target, start the import again, and stop your applications before you end it';
    return new CommandError(EXIT_FAILED, `${cause}, so the target lacks all later writes; ${advice}`);
  }

  /** Users must know what is missing before they stop their applications. */
  #showNewProblems(): void {
    const lines = this.#problems.takeNewLines();
    if (lines.length > 0) this.#environment.progress.say(['warning: not imported:', ...lines].join('\n'));
  }

  /** The two servers count differently, so this is only a warning. */
  async #warnIfTooLarge(source: SteadyConnection): Promise<void> {
    const bytes = await infoNumber(source, 'memory', 'used_memory_dataset');
    const bytesMax = this.#shards * (await infoNumber(this.#target, 'memory', 'maxmemory'));
    if (bytesMax === 0 || bytes <= bytesMax) return;
    this.#environment.progress.say(
      `warning: ${source.label} has ${bytesText(bytes)} of data, and ${this.#target.label} has room for ${bytesText(bytesMax)}`,
    );
  }

  async #compare(source: Endpoint, extraKeys: ExtraKeys): Promise<void> {
    const connection = this.#steady(source);
    await this.#comparing(async () => compareServers(connection, extraKeys, await this.#verifyParts(connection)));
  }

  async #comparing(compare: () => Promise<void>): Promise<void> {
    this.#isCopied = !this.#plan.compareOnly;
    this.#environment.progress.show(() => `compared ${this.#compared.compared} keys, ${this.#problems.count} problems`);
    try {
      // The target may be unreachable afterwards.
      await this.#deleteMarkers();
      await compare();
      if (this.#plan.compareOnly) this.#warnAboutSelection();
    } catch (error) {
      if (!this.#isCopied) throw error;
      const text = `the copy is complete, but the comparison failed (${errorMessage(error)}); run again with --verify-only`;
      throw new CommandError(exitCodeOf(error), text, { cause: error });
    }
  }

  async #verifyParts(counted: SteadyConnection): Promise<VerifyParts> {
    const { clock } = this.#environment;
    const keys = sum((await databasesOf(counted)).values());
    return {
      ...{ target: this.#steady(this.#plan.target), clock, random: systemRandom, selection: this.#plan.selection },
      signal: new AbortController().signal,
      problems: this.#problems,
      totals: this.#compared,
      expectsWrites: this.#plan.once && !this.#plan.compareOnly,
      resumedDeadline: (deadlineMs) => this.#ttlPause?.resumed(deadlineMs) ?? deadlineMs,
      share: Math.min(1, this.#plan.compare / Math.max(1, keys)),
    };
  }
}

function exitCodeOf(error: unknown): ExitCode {
  return error instanceof CommandError ? error.exitCode : EXIT_FAILED;
}

function offsetOf(source: SteadyConnection): Promise<number> {
  return infoNumber(source, 'replication', 'master_repl_offset');
}

/** 0 if the server doesn't report this field. */
async function infoNumber(server: SteadyConnection, section: string, field: string): Promise<number> {
  return Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(await infoOf(server, section))?.[1] ?? 0);
}

function sum(numbers: Iterable<number>): number {
  let total = 0;
  for (const number of numbers) total += number;
  return total;
}
