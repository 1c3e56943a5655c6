/** Writes to a target with several shards: one transaction for each slot, all in one pipeline (slot-markers.ts). */
import type { RespConnection } from '../../interfaces/redis/client/connection.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { MARKER_MS, SlotMarkers, sumIn, WRONG_MARKER } from './slot-markers.ts';
import type { AskAll } from './slot-markers.ts';
import { NeedsOneShardError, slotStepsOf } from './slot-steps.ts';
import type { SlotStep } from './slot-steps.ts';
import { TRANSIENT } from './steady-connection.ts';
import type { SteadyConnection } from './steady-connection.ts';
import { TargetWriter, withAdvice } from './target.ts';
import type { Outcome, TargetCommand } from './target.ts';

type Step<Type> = Extract<SlotStep, { readonly type: Type }>;

export class SlotWriter extends TargetWriter {
  /** The more commands a batch has, the more of them share a transaction. */
  protected override readonly batchScale = 8;
  /** By database. */
  readonly #markers = new Map<number, SlotMarkers>();
  #batch = 0;
  /** An attempt has failed, and may still arrive. */
  #hasRetried = false;
  #hasWarned = false;

  protected override async write(commands: readonly TargetCommand[]): Promise<void> {
    for (const step of this.#stepsOf(commands)) {
      if (step.type === 'slots') await this.#writeSlots(step);
      else await this.#writeToAll(step);
    }
  }

  protected override async removeMarkers(connection: SteadyConnection): Promise<void> {
    for (const [database, markers] of this.#markers) {
      await connection.ask(['SELECT', String(database)]);
      await this.#checkAndDelete(database, markers, (commands) => Promise.all(commands.map((words) => connection.ask(words))));
    }
  }

  async #checkAndDelete(database: number, markers: SlotMarkers, askAll: AskAll): Promise<void> {
    const mayHaveExpired = this.parts.clock.monotonicMs() - markers.sinceMs >= MARKER_MS;
    if (this.#hasRetried && !mayHaveExpired && !(await markers.areIntact(askAll)))
      this.parts.problems.add({ database, key: null, reason: WRONG_MARKER });
    await markers.delete(askAll);
    this.#markers.delete(database);
  }

  #stepsOf(commands: readonly TargetCommand[]): readonly SlotStep[] {
    try {
      return slotStepsOf(commands, this.database, (name) => {
        const text = `warning: the source ran ${name} on keys in different slots; it was imported, but fails with several shards`;
        if (!this.#hasWarned) this.parts.warn(text);
        this.#hasWarned = true;
      });
    } catch (error) {
      throw error instanceof NeedsOneShardError ? this.failure(error.message) : error;
    }
  }

  /** Markers are replaced long before they expire. */
  async #currentMarkers(): Promise<SlotMarkers> {
    const nowMs = this.parts.clock.monotonicMs();
    const before = this.#markers.get(this.database);
    if (before && nowMs - before.sinceMs < MARKER_MS / 2) return before;
    if (before) await this.#checkAndDelete(this.database, before, (commands) => this.askAll(commands));
    const markers = new SlotMarkers(this.parts.id, nowMs);
    this.#markers.set(this.database, markers);
    return markers;
  }

  async #writeSlots({ commands: pending }: Step<'slots'>): Promise<void> {
    const markers = await this.#currentMarkers();
    this.#batch += 1;
    await this.retrying(
      () => [...pending.values()].flat(),
      async (connection, mayHaveRun) => {
        this.#hasRetried ||= mayHaveRun;
        // The record of paused TTLs is in another slot, and must be there before them.
        const trailer = this.parts.trailer();
        if (trailer.length > 0) this.#requireSuccess(await connection.askAll(trailer));
        if (mayHaveRun) await this.#dropExecuted(connection, pending, markers);
        return this.#sendSlots(connection, pending, markers);
      },
    );
  }

  async #dropExecuted(connection: RespConnection, pending: Step<'slots'>['commands'], markers: SlotMarkers): Promise<void> {
    const slots = [...pending.keys()];
    const replies = await connection.askAll(slots.map((slot) => ['GET', markers.keyOf(slot)]));
    this.#requireSuccess(replies);
    for (const [at, slot] of slots.entries()) {
      const added = sumIn(replies[at]) - markers.sumOf(slot);
      if (added === 0) continue;
      if (added !== this.#batch) throw this.failure(WRONG_MARKER);
      this.lostReplies += pending.get(slot)?.length ?? 0;
      markers.executed(slot, this.#batch);
      pending.delete(slot);
    }
  }

  /** Leaves in `pending` what has to be sent again. */
  async #sendSlots(connection: RespConnection, pending: Step<'slots'>['commands'], markers: SlotMarkers): Promise<Outcome> {
    const transactions = [...pending].map(([slot, commands]) => {
      const sent = [['MULTI'], ...commands.map(({ words }) => words), ...markers.end(slot, this.#batch), ['EXEC']];
      return { slot, commands, sent };
    });
    const replies = await connection.askAll(transactions.flatMap(({ sent }) => sent));
    let retry: Outcome | null = null;
    let start = 0;
    for (const { slot, commands, sent } of transactions) {
      const own = replies.slice(start, (start += sent.length));
      const outcome = this.judge(commands, own);
      if (outcome.type === 'retry') retry ??= outcome;
      else if (outcome.type === 'rejected' && outcome.others.length > 0) pending.set(slot, outcome.others);
      else pending.delete(slot);
      const result = own.at(-1);
      if (result?.type !== 'array') continue;
      const marker = result.items.slice(commands.length);
      this.#requireSuccess(marker);
      markers.executed(slot, this.#batch);
      if (sumIn(marker[0]) !== markers.sumOf(slot)) throw this.failure(WRONG_MARKER);
    }
    return retry ?? (pending.size === 0 ? { type: 'done' } : { type: 'rejected', others: [...pending.values()].flat() });
  }

  /** These commands can't be in a transaction, but repeating them does no harm. */
  async #writeToAll({ name, command }: Step<'all-shards'>): Promise<void> {
    const { words, key } = command;
    const isLoad = name === 'function' && String(words[1]).toUpperCase() === 'LOAD';
    await this.retrying(
      () => [command],
      async (connection, mayHaveRun) => {
        this.#hasRetried ||= mayHaveRun;
        const reply = await connection.ask(mayHaveRun && isLoad ? ['FUNCTION', 'LOAD', 'REPLACE', ...words.slice(-1)] : words);
        if (reply.type === 'error' && TRANSIENT.test(reply.message)) return { type: 'retry', reason: reply.message };
        if (reply.type === 'error') this.rejected(words, key, reply.message);
        else if (name === 'flushall') this.#markers.clear();
        else if (name === 'flushdb') this.#markers.delete(this.database);
        return { type: 'done' };
      },
    );
  }

  #requireSuccess(replies: readonly ReceivedReply[]): void {
    for (const reply of replies) {
      if (reply.type !== 'error') continue;
      if (reply.message.startsWith('OOM ')) this.rejected([], null, reply.message);
      throw this.errorOf(withAdvice(reply.message));
    }
  }
}
