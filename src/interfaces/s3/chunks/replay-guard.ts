/**
 * Accepts each nonce once, so that someone who has recorded a request between members can't repeat it (rule S19). A nonce has the form
 * `<time>-<sender>-<number>`: each process picks a random sender ID and numbers its requests, which keeps the memory here bounded.
 */
import type { Clock } from '../../../base/clock.ts';

/** Older nonces are rejected, because a member forgets what it has seen when it restarts. */
export const NONCE_AGE_MS_MAX = 15 * 60_000;
/** A request is rejected if this many later ones of its sender have overtaken it. The sender then retries. */
export const NONCES_PER_SENDER_MAX = 4096;
/** Every restart of a member adds a sender. */
const SENDERS_MAX = 256;

interface Sender {
  /** Numbers up to this one are rejected. */
  floor: number;
  /** In order of arrival. */
  readonly seen: Set<number>;
}

export class ReplayGuard {
  readonly #clock: Clock;
  /** The least recently active comes first. */
  readonly #senders = new Map<string, Sender>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Verify the proof first, so that only members can add senders. */
  accepts(nonce: string): boolean {
    const [timeMs, id = '', text] = nonce.split('-');
    const [number, sender] = [Number(text), this.#senders.get(id) ?? { floor: 0, seen: new Set<number>() }];
    const isRecent = Math.abs(Number(timeMs) - this.#clock.wallMs()) <= NONCE_AGE_MS_MAX;
    if (!isRecent || !(number > sender.floor) || sender.seen.has(number)) return false;
    if (sender.seen.add(number).size > NONCES_PER_SENDER_MAX) {
      const [oldest = 0] = sender.seen;
      sender.seen.delete(oldest);
      sender.floor = Math.max(sender.floor, oldest);
    }
    this.#senders.delete(id);
    if (this.#senders.set(id, sender).size > SENDERS_MAX) {
      const [idle = ''] = this.#senders.keys();
      this.#senders.delete(idle);
    }
    return true;
  }
}
