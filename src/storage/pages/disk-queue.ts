/**
 * Orders the calls to the file of pages. A disk at its limit delays all calls alike, including those of the log. So the log bypasses this
 * queue, and the queue keeps few calls in flight.
 */
import { THREAD_SHARES } from '../../base/thread-shares.ts';
import { present } from '../../base/assert.ts';

/** Most urgent first: merges, without which the cache overflows, a few pages for a command, many pages for one command, writes, and copies and checks. */
const URGENCIES = ['cooling', 'command', 'long-command', 'write', 'upkeep'] as const;
export type Urgency = (typeof URGENCIES)[number];

/** Writers keep to this themselves. Their calls never wait here, because the pages could change meanwhile. */
export const WRITES_AT_ONCE: number = THREAD_SHARES.pageWrites;
/** A call starts while fewer than this many calls of any kind are in flight. */
const IN_FLIGHT_MAX: Readonly<Record<Urgency, number>> = {
  cooling: 16,
  command: 12,
  'long-command': 8,
  write: Infinity,
  upkeep: 4,
};
/** Each kind may always have this many in flight, so that none starves. */
const OWN_CALLS_MIN: Readonly<Record<Urgency, number>> = {
  cooling: 4,
  command: 4,
  'long-command': 2,
  write: WRITES_AT_ONCE,
  upkeep: 1,
};

export class DiskQueue {
  readonly #kinds = URGENCIES.map((urgency) => ({ urgency, inFlight: 0, waiting: new Set<() => void>() }));
  #inFlight = 0;

  /** If there is room, the call starts before this returns. */
  run<Value>(urgency: Urgency, call: () => Promise<Value>): Promise<Value> {
    const kind = present(this.#kinds[URGENCIES.indexOf(urgency)], 'each urgency has a queue');
    return new Promise((resolve, reject) => {
      const end = (): void => {
        kind.inFlight -= 1;
        this.#inFlight -= 1;
        this.#startWaiting();
      };
      kind.waiting.add(() => void call().then(resolve, reject).then(end));
      this.#startWaiting();
    });
  }

  #startWaiting(): void {
    for (const kind of this.#kinds) {
      for (const start of kind.waiting) {
        if (kind.inFlight >= OWN_CALLS_MIN[kind.urgency] && this.#inFlight >= IN_FLIGHT_MAX[kind.urgency]) break;
        kind.waiting.delete(start);
        kind.inFlight += 1;
        this.#inFlight += 1;
        start();
      }
    }
  }
}
