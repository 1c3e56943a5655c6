/** Tells all members of a shard where a reader would continue, so that each keeps the later entries on its disk. Any of them may lead next. */
import { ADMIN_PATHS } from '../../api/admin-calls.ts';
import type { LogReader, LogRequest } from '../../api/admin-calls.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberClient } from './member-client.ts';

/** Each change costs every member a small synced file. The same index is repeated for members that are new, or were down. */
const PAUSE_MS = { changed: 5000, same: 30_000 } as const;
const CALL_MS = 3000;

export class LogHold {
  readonly #reader: LogReader;
  readonly #clock: Clock;
  #told: { readonly after: number | null; readonly atMs: number } | null = null;

  constructor(reader: LogReader, clock: Clock) {
    [this.#reader, this.#clock] = [reader, clock];
  }

  /** Whether `tell` may call the members now. */
  get isDue(): boolean {
    return this.#clock.monotonicMs() - (this.#told?.atMs ?? -Infinity) >= PAUSE_MS.changed;
  }

  /** It waits for no answer, so a member that is down delays nothing. @param after null ends the hold */
  tell(members: readonly Pick<MemberClient, 'post'>[], after: number | null): void {
    const atMs = this.#clock.monotonicMs();
    if (!this.isDue || (this.#told?.after === after && atMs - this.#told.atMs < PAUSE_MS.same)) return;
    this.#told = { after, atMs };
    const request: LogRequest = { after: null, hold: { reader: this.#reader, after } };
    void Promise.allSettled(members.map(async (member) => member.post(ADMIN_PATHS.log, request, CALL_MS)));
  }
}
