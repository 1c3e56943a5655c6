/** Rule S14: the leader's answer to a forwarded write reaches the follower even after a short loss of connection. */
import { expect, test } from '@jest/globals';
import { AnswerOutbox, WAITING_REPLY_BYTES_MAX } from '../../../../src/member/writes/answer-outbox.ts';
import { AnswerAssembler } from '../../../../src/member/writes/forwarding.ts';
import type { ForwardedAnswer } from '../../../../src/member/writes/forwarding.ts';
import { FORWARD_TIMEOUT_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { parseMemberId } from '../../../../src/base/ids.ts';
import { bulkReply, OK } from '../../../../src/base/reply.ts';

const FOLLOWER = { id: present(parseMemberId('a'.repeat(16)), 'an id'), name: 'follower' };
const REPLIED = { type: 'replied', reply: OK } as const;

/** A connection that can be interrupted, and the answers that arrived over it. */
class Scene {
  isOpen = true;
  tries = 0;
  readonly arrived: ForwardedAnswer[] = [];
  readonly #assembler = new AnswerAssembler();
  readonly outbox = new AnswerOutbox((_to, frame) => {
    this.tries += 1;
    if (this.isOpen) this.arrived.push(...this.#assembler.push(frame));
    return this.isOpen;
  });

  get requests(): number[] {
    return this.arrived.map(({ request }) => request);
  }
}

test('answers wait for the connection, with only a few attempts per second', () => {
  const scene = new Scene();
  scene.isOpen = false;
  scene.outbox.add(FOLLOWER, 1, REPLIED);
  scene.outbox.flush(0);
  scene.outbox.add(FOLLOWER, 2, REPLIED);
  scene.outbox.flush(1);
  expect(scene.tries).toBe(1);
  scene.isOpen = true;
  expect(scene.outbox.retry(50)).toBe(true);
  scene.outbox.flush(50);
  expect(scene.requests).toEqual([1, 2]);
  expect(scene.outbox.retry(100)).toBe(false);
});

test('replies above WAITING_REPLY_BYTES_MAX are dropped, and the outcome is reported as unknown', () => {
  const scene = new Scene();
  scene.isOpen = false;
  const long = { type: 'replied', reply: bulkReply(Buffer.alloc(WAITING_REPLY_BYTES_MAX * 0.6)) } as const;
  scene.outbox.add(FOLLOWER, 1, long);
  scene.outbox.add(FOLLOWER, 2, long);
  scene.outbox.flush(0);
  scene.outbox.add(FOLLOWER, 3, long);
  scene.outbox.add(FOLLOWER, 4, REPLIED);
  scene.isOpen = true;
  scene.outbox.retry(50);
  scene.outbox.flush(50);
  expect(scene.arrived.map(({ request, outcome }) => [request, outcome.type])).toEqual([
    [1, 'replied'],
    [2, 'unknown'],
    [3, 'unknown'],
    [4, 'replied'],
  ]);
});

test('answers that no client is waiting for are dropped', () => {
  const scene = new Scene();
  scene.isOpen = false;
  scene.outbox.add(FOLLOWER, 1, REPLIED);
  scene.outbox.flush(0);
  expect(scene.outbox.retry(FORWARD_TIMEOUT_MS - 1)).toBe(true);
  expect(scene.outbox.retry(FORWARD_TIMEOUT_MS)).toBe(false);
});
