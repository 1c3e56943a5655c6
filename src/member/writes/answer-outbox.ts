/**
 * The leader's answers to forwarded writes, until they are sent. While the connection to a follower is being re-established, its
 * answers wait here: the follower may still be able to reach the leader, and only this answer tells it the outcome of the write
 * (rule S14).
 */
import type { MemberId } from '../../base/ids.ts';
import type { ForwardAnswerFrame } from '../../replication/peers/frame.ts';
import type { Outcome } from '../calls/command-service.ts';
import { answerFrames, groupAnswers, outcomeBytes } from './forwarding.ts';
import type { ForwardedAnswer } from './forwarding.ts';
import { FORWARD_TIMEOUT_MS } from '../settings/limits.ts';
import type { PeerAddress } from '../ports.ts';
import { WHOLE } from '../runs/sent-run.ts';

/** Limit for the replies that wait for one follower. Above it, the follower is only told that the outcome is unknown. */
export const WAITING_REPLY_BYTES_MAX = 4 * 1024 * 1024;

const NOT_KEPT: Outcome = { type: 'unknown', message: 'the reply was too long to be kept until the leader could send it' };

interface Box {
  readonly to: PeerAddress;
  answers: ForwardedAnswer[];
  /** Total size of the answers, once one of them could not be sent. */
  bytes: number;
  /** Since when sending has failed; null while the connection accepts frames. */
  blockedSinceMs: number | null;
  isDue: boolean;
}

export class AnswerOutbox {
  readonly #boxes = new Map<MemberId, Box>();
  readonly #send: (to: PeerAddress, frame: ForwardAnswerFrame) => boolean;

  /** @param send returns false if the frame was dropped immediately */
  constructor(send: (to: PeerAddress, frame: ForwardAnswerFrame) => boolean) {
    this.#send = send;
  }

  add(to: PeerAddress, request: number, outcome: Outcome, span = WHOLE): void {
    const box = this.#boxes.get(to.id) ?? { to, answers: [], bytes: 0, blockedSinceMs: null, isDue: true };
    this.#boxes.set(to.id, box);
    if (box.blockedSinceMs === null) box.answers.push({ request, outcome, span });
    else keep(box, { request, outcome, span });
  }

  get isEmpty(): boolean {
    return this.#boxes.size === 0;
  }

  flush(nowMs: number): void {
    for (const [id, box] of this.#boxes) {
      if (!box.isDue) continue;
      const groups = groupAnswers(box.answers);
      const firstUnsent = groups.findIndex((group) => ![...answerFrames(group)].every((frame) => this.#send(box.to, frame)));
      if (firstUnsent === -1) {
        this.#boxes.delete(id);
        continue;
      }
      box.blockedSinceMs = firstUnsent === 0 ? (box.blockedSinceMs ?? nowMs) : nowMs;
      box.isDue = false;
      box.answers = [];
      box.bytes = 0;
      for (const answer of groups.slice(firstUnsent).flat()) keep(box, answer);
    }
  }

  /** Called on every tick. Drops answers that are too old, and returns true if there are others to retry. */
  retry(nowMs: number): boolean {
    for (const [id, box] of this.#boxes) {
      if (box.blockedSinceMs !== null && nowMs - box.blockedSinceMs >= FORWARD_TIMEOUT_MS) this.#boxes.delete(id);
      else box.isDue = true;
    }
    return this.#boxes.size > 0;
  }
}

function keep(box: Box, answer: ForwardedAnswer): void {
  const bytes = outcomeBytes(answer.outcome);
  const fits = box.bytes + bytes <= WAITING_REPLY_BYTES_MAX;
  box.answers.push(fits ? answer : { ...answer, outcome: NOT_KEPT });
  if (fits) box.bytes += bytes;
}
