/**
 * Passes through all content (rule S33). The leader names one range after the other in the log, and each member walks it in the state after
 * that entry. On a standby, each member runs its own pass, which only finds damage.
 */
import type { CheckReport } from '../../api/node-status.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Entry } from '../../replication/consensus/core.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { checkNoteIn, checkProgress } from '../../storage/keyspace/content/check-note.ts';
import type { CheckNote, CheckProgress } from '../../storage/keyspace/content/check-note.ts';
import { CONTENT_START } from '../../storage/keyspace/content/walk.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { CommandHandler } from '../writes/command-handler.ts';
import type { Freeze } from '../writes/freeze.ts';
import type { DigestVotes } from './digest-votes.ts';
import { NoteFile } from './note-file.ts';
import type { RangeWalker, WalkedRange } from './range-walker.ts';

/** Unasked, a member checks nothing for this long after its start, and a pass begins at most this often. */
export const CHECK_FIRST_MS = 50_000;
export const CHECK_INTERVAL_MS = 86_400_000;
/** After this long without a voter's digest, the range is named again. */
const ANSWER_MS_MAX = 60_000;
/** After this long, the pass continues without that voter, and doesn't count as complete. */
const ABSENCE_MS_MAX = 600_000;
const SAVE_MS = 10_000;

const NO_PROGRESS: CheckProgress = {
  ...{ startedAtMs: null, endedAtMs: null, comparedAtMs: null },
  ...{ next: null, doneBytes: 0, isRequested: false, isUnanimous: false },
};

export interface ContentCheckParts {
  readonly replica: Replica;
  readonly commands: Pick<CommandHandler, 'proposeOperation'>;
  readonly walker: RangeWalker;
  readonly votes: DigestVotes;
  readonly freeze: Freeze;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly log: Log;
  /** Takes a checkpoint if pages were replaced since the last one. */
  readonly save: () => void;
}

export class ContentCheck implements ReplicaComponent {
  readonly #parts: ContentCheckParts;
  readonly #file: NoteFile<CheckProgress>;
  readonly #dueAtMs: number;
  #progress = NO_PROGRESS;
  #savedAtMs = -Infinity;
  #isRunning = false;
  #isRequested = false;
  /** The range of the last entry that has named one. */
  #named: { readonly stateHash: string; readonly walked: Promise<WalkedRange | null> } | null = null;
  readonly #absentSinceMs = new Map<MemberId, number>();

  constructor(parts: ContentCheckParts) {
    this.#parts = parts;
    this.#file = new NoteFile(parts.disk, 'check.json', checkProgress, parts.log);
    this.#dueAtMs = parts.clock.monotonicMs() + CHECK_FIRST_MS;
  }

  async start(): Promise<void> {
    this.#progress = (await this.#file.read()) ?? NO_PROGRESS;
  }

  stop(): Promise<void> {
    this.#parts.walker.abandon();
    return this.#file.drain();
  }

  get report(): CheckReport {
    const { startedAtMs, endedAtMs, comparedAtMs, next, doneBytes } = this.#progress;
    const timeOf = (ms: number | null): string | null => (ms === null ? null : new Date(ms).toISOString());
    const totalBytes = Math.max(doneBytes, this.#parts.replica.state.pages.counts.own * PAGE_BYTES);
    const running = next || this.#isRequested ? { doneBytes: next ? doneBytes : 0, totalBytes } : null;
    return {
      compares: this.#isLogged,
      startedAt: timeOf(startedAtMs),
      endedAt: timeOf(endedAtMs),
      comparedAt: timeOf(comparedAtMs),
      running,
    };
  }

  /** Starts a pass, unless a requested one is running. False if only the leader can do that. */
  request(): boolean {
    if (!this.#isInCharge) return false;
    this.#isRequested = true;
    return true;
  }

  onSecond(nowMs: number): void {
    const { replica, votes } = this.#parts;
    const { next, startedAtMs, isRequested } = this.#progress;
    votes.expire(nowMs);
    this.#isRequested &&= this.#isInCharge;
    const isDue =
      next !== null ||
      (replica.state.dataBytes > 0 && Math.abs(replica.timeMs() - (startedAtMs ?? -Infinity)) >= CHECK_INTERVAL_MS);
    if (this.#isRunning || !this.#mayRun || !(this.#isRequested || (next && isRequested) || (isDue && nowMs >= this.#dueAtMs)))
      return;
    this.#isRunning = true;
    void (this.#isLogged ? this.#leadPass() : this.#runOwnPass()).finally(() => (this.#isRunning = false));
  }

  applied({ kind, index }: Entry): void {
    const { replica, walker, votes, log } = this.#parts;
    const { state } = replica;
    const note = kind === 'command' && state.announcements.length > 0 ? checkNoteIn(state.announcements) : null;
    if (!note) return;
    const { progress, previous } = note;
    if (!state.isStandby) this.#setProgress(progress);
    else if (previous) votes.onPrimaryDigest(previous.stateHash, previous.digest);
    // The leader has moved on, so nobody waits for earlier ranges.
    if (!state.isStandby && progress.next && this.#named) walker.abandon();
    const { stateHash } = state;
    const walked = progress.next && walker.walk(progress.next, progress.isRequested || state.isStandby);
    this.#named = walked && { stateHash, walked };
    void walked?.then((range) => {
      for (const miscount of range?.miscounts ?? [])
        log.error({ event: 'keys-miscounted', ...miscount }, 'the counts of some slots differ from their keys');
      if (range) votes.onWalked(stateHash, index, range);
    });
  }

  /** Its forks would keep the whole old state. */
  installed(): void {
    this.#parts.walker.abandon();
  }

  get #isLogged(): boolean {
    return !this.#parts.replica.state.isStandby;
  }

  get #isInCharge(): boolean {
    return !this.#isLogged || this.#parts.replica.status.role === 'leader';
  }

  get #mayRun(): boolean {
    return this.#isInCharge && !this.#parts.replica.isStopped && !this.#parts.freeze.rejectsWrites;
  }

  /** The running pass, or a new one. */
  #continued(progress: CheckProgress): CheckProgress {
    // What an unasked pass has checked may be days old, so a request starts over.
    if (progress.next && (progress.isRequested || !this.#isRequested)) return progress;
    const startedAtMs = Math.floor(this.#parts.replica.timeMs());
    return { ...progress, startedAtMs, next: CONTENT_START, doneBytes: 0, isRequested: this.#isRequested, isUnanimous: true };
  }

  #after(progress: CheckProgress, { next, pageBytes, miscounts }: WalkedRange, hasAllAgreed: boolean): CheckProgress {
    const later = {
      ...progress,
      next,
      doneBytes: progress.doneBytes + pageBytes,
      isUnanimous: progress.isUnanimous && hasAllAgreed && miscounts.length === 0,
    };
    const endedAtMs = Math.floor(this.#parts.replica.timeMs());
    return next
      ? this.#continued(later)
      : { ...later, endedAtMs, comparedAtMs: later.isUnanimous ? endedAtMs : later.comparedAtMs };
  }

  async #runOwnPass(): Promise<void> {
    const mayContinue = (): boolean => this.#mayRun && !this.#isLogged;
    this.#setProgress(this.#continued(this.#progress));
    for (let progress = this.#progress; progress.next; progress = this.#progress) {
      const range = await this.#parts.walker.walk(progress.next, progress.isRequested);
      if (!range || !mayContinue()) return;
      this.#setProgress(this.#after(progress, range, false));
    }
  }

  /** If it ends early, the next call continues from the last entry. */
  async #leadPass(): Promise<void> {
    const { votes } = this.#parts;
    for (let note: CheckNote = { progress: this.#continued(this.#progress), previous: null }; await this.#log(note);) {
      const named = this.#named;
      const range = await named?.walked;
      if (!named || !range || !(await this.#awaitVoters(named.stateHash)) || named !== this.#named) return;
      const { digest, isUnanimous } = votes.outcomeOf(named.stateHash);
      note = {
        progress: this.#after(note.progress, range, isUnanimous),
        previous: digest === null ? null : { stateHash: named.stateHash, digest },
      };
    }
  }

  /** True once its entry is applied. */
  async #log(note: CheckNote): Promise<boolean> {
    if (!this.#mayRun || !this.#isLogged) return false;
    return new Promise((resolve) =>
      this.#parts.commands.proposeOperation({ type: 'tick', check: JSON.stringify(note) }, (outcome) =>
        resolve(outcome.type === 'replied' && outcome.reply.type !== 'error'),
      ),
    );
  }

  /** False if the range has to be named again. */
  async #awaitVoters(stateHash: string): Promise<boolean> {
    const { votes, clock } = this.#parts;
    const absent = this.#absentSinceMs;
    for (const endMs = clock.monotonicMs() + ANSWER_MS_MAX; this.#mayRun && clock.monotonicMs() < endMs;) {
      await new Promise<void>((resolve) => clock.schedule(TICK_MS, resolve));
      const [{ missing }, nowMs] = [votes.outcomeOf(stateHash), clock.monotonicMs()];
      for (const id of absent.keys()) if (!missing.includes(id)) absent.delete(id);
      for (const id of missing) absent.set(id, absent.get(id) ?? nowMs);
      if ([...absent.values()].every((sinceMs) => nowMs - sinceMs >= ABSENCE_MS_MAX)) return true;
    }
    return false;
  }

  #setProgress(progress: CheckProgress): void {
    const { clock, log } = this.#parts;
    const { next, isUnanimous, doneBytes, endedAtMs } = progress;
    if (endedAtMs !== this.#progress.endedAtMs && !next)
      log.info({ event: 'content-checked', bytes: doneBytes, isCompared: isUnanimous }, 'finished a pass through all data');
    // A restart also needs the pages that were replaced since the checkpoint, which no walk sees.
    if (endedAtMs !== this.#progress.endedAtMs && !next) this.#parts.save();
    this.#progress = progress;
    if (progress.isRequested) this.#isRequested = false;
    if (!next) this.#absentSinceMs.clear();
    if (next && clock.monotonicMs() - this.#savedAtMs < SAVE_MS) return;
    this.#savedAtMs = clock.monotonicMs();
    void this.#file.write(progress);
  }
}
