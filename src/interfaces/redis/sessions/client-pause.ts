/** CLIENT PAUSE on one member. It only holds commands of Redis clients, so replication, elections and expiry continue. */
import type { Clock } from '../../../base/clock.ts';
import { DELAY_MS_MAX } from '../../../member/settings/limits.ts';
import { optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { commandTable } from '../command-table.ts';

export class ClientPause {
  /** Null while clients aren't paused. */
  mode: 'write' | 'all' | null = null;
  readonly #clock: Clock;
  #untilMs = 0;
  #hasEnded = false;
  #cancel: () => void = () => undefined;
  /** At most one for each connection. */
  readonly #waiting = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get leftMs(): number {
    return this.mode === null ? 0 : Math.max(0, Math.round(this.#untilMs - this.#clock.monotonicMs()));
  }

  /** As in Redis, a second pause neither shortens nor weakens the first one. */
  begin(mode: 'write' | 'all', durationMs: number): void {
    const leftMs = Math.min(Math.max(this.leftMs, durationMs), DELAY_MS_MAX);
    this.mode = this.mode === 'all' ? 'all' : mode;
    this.#untilMs = this.#clock.monotonicMs() + leftMs;
    this.#cancel();
    this.#cancel = this.#clock.schedule(leftMs, () => this.end());
  }

  /** Takes over the pause of another member, unless CLIENT UNPAUSE has overtaken its answer. */
  adopt(mode: 'write' | 'all', leftMs: number): void {
    if (!this.#hasEnded) this.begin(mode, leftMs);
  }

  /** CLIENT UNPAUSE. */
  unpause(): void {
    this.#hasEnded = true;
    this.end();
  }

  end(): void {
    this.mode = null;
    this.#cancel();
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const resume of waiting) resume();
  }

  /** Unlike in Redis, a client can always log in and end the pause. @param isWritingExec it ends a transaction that may write */
  holds(name: string, words: readonly Buffer[], isWritingExec: boolean): boolean {
    if (this.mode === 'write') return isWritingExec || mayWrite(name);
    const isUnpause = name === 'client' && words.length > 1 && optionAt(words, 1) === 'UNPAUSE';
    return this.mode === 'all' && !isUnpause && name !== 'auth' && name !== 'hello';
  }

  /** Returns a function that cancels the wait. */
  whenOver(resume: () => void): () => void {
    this.#waiting.add(resume);
    return () => this.#waiting.delete(resume);
  }
}

/** As in Redis, that includes messages. */
function mayWrite(name: string): boolean {
  const { flags = [], isScript = false } = commandTable.get(name) ?? {};
  return name === 'migrate' || flags.includes('write') || flags.includes('pubsub') || (isScript && !flags.includes('readonly'));
}
