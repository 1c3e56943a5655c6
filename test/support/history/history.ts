/**
 * The calls of clients and their answers, with the order of all invocations and returns. The recorder runs in one process, so a
 * single counter can order all events. It also records times, which are needed to check deadlines. Histories are stored as JSON,
 * so that other checkers can read them.
 */
import { performance } from 'node:perf_hooks';
import { assertNever } from '../../../src/base/assert.ts';
import type { Reply } from '../../../src/base/reply.ts';

/**
 * A command as a client sends it, such as `['SET', 'k', 'v', 'PX', '100']`, in ASCII. The checker supports the commands in store-model.ts.
 */
export type Words = readonly string[];

export type RecordedCall =
  | { readonly type: 'command'; readonly words: Words }
  | { readonly type: 'watch'; readonly keys: readonly string[] }
  /** Everything from MULTI to EXEC counts as one call, and its answer is EXEC's. */
  | {
      readonly type: 'transaction';
      readonly commands: readonly Words[];
      /** `invoked` of the WATCH calls on the same connection that this EXEC depends on. */
      readonly watches: readonly number[];
    };

/** A reply with text in place of bytes. An aborted EXEC has the answer `null`. */
export type RecordedAnswer =
  | { readonly type: 'simple'; readonly text: string }
  | { readonly type: 'error'; readonly message: string }
  | { readonly type: 'integer'; readonly value: number }
  | { readonly type: 'bulk'; readonly text: string }
  | { readonly type: 'null' }
  | { readonly type: 'array'; readonly items: readonly RecordedAnswer[] };

export type RecordedOutcome =
  | { readonly type: 'ok'; readonly answer: RecordedAnswer }
  /** The call was rejected before anything was appended to the log (rule S14), so it never takes effect. */
  | { readonly type: 'refused'; readonly reason: string }
  /** The call may take effect at any time after its invocation, or never. */
  | { readonly type: 'unknown'; readonly reason: string };

export interface OpenOperation {
  readonly client: number;
  readonly call: RecordedCall;
  /** The position among all invocations and returns. It is unique, so it also identifies the operation. */
  readonly invoked: number;
  /** In milliseconds, by the recorder's clock. */
  readonly invokedAtMs: number;
}

export interface RecordedOperation extends OpenOperation {
  readonly outcome: RecordedOutcome;
  readonly returned: number;
  readonly returnedAtMs: number;
}

export interface RecordedHistory {
  readonly name: string;
  /** The initial values of keys. All other keys didn't exist. */
  readonly initial: Readonly<Record<string, string>>;
  /** See CheckOptions; null when no call sets a deadline. */
  readonly logTimeErrorMs: number | null;
  readonly operations: readonly RecordedOperation[];
}

export class HistoryRecorder {
  readonly #nowMs: () => number;
  readonly #open = new Map<number, OpenOperation>();
  readonly #operations: RecordedOperation[] = [];
  #events = 0;

  /** @param nowMs a monotonic clock. By default, it returns the milliseconds since the recorder was created. */
  constructor(nowMs?: () => number) {
    const startedAtMs = performance.now();
    this.#nowMs = nowMs ?? (() => performance.now() - startedAtMs);
  }

  invoke(client: number, call: RecordedCall): OpenOperation {
    this.#events += 1;
    const open = { client, call, invoked: this.#events, invokedAtMs: this.#nowMs() };
    this.#open.set(open.invoked, open);
    return open;
  }

  return(open: OpenOperation, outcome: RecordedOutcome): void {
    this.#open.delete(open.invoked);
    this.#events += 1;
    this.#operations.push({ ...open, outcome, returned: this.#events, returnedAtMs: this.#nowMs() });
  }

  /** Call this at the end of a history: all calls that have not returned get an unknown outcome. */
  abandonOpen(reason: string): void {
    for (const open of [...this.#open.values()]) this.return(open, { type: 'unknown', reason });
  }

  /** The operations that have returned, in order of their returns. */
  operations(): readonly RecordedOperation[] {
    return this.#operations;
  }
}

/** @throws if none of the recorded commands can return this reply */
export function answerOf(reply: Reply): RecordedAnswer {
  switch (reply.type) {
    case 'simple':
      return { type: 'simple', text: reply.text };
    case 'error':
      return { type: 'error', message: reply.message };
    case 'integer':
      return { type: 'integer', value: Number(reply.value) };
    case 'bulk':
      return { type: 'bulk', text: Buffer.from(reply.bytes).toString('latin1') };
    case 'null':
    case 'null-array':
      return { type: 'null' };
    case 'array':
      return { type: 'array', items: reply.items.map(answerOf) };
    case 'lazy':
    case 'map':
    case 'pairs':
    case 'keyed':
    case 'push':
    case 'set':
    case 'decimal':
    case 'double':
    case 'boolean':
    case 'verbatim':
    case 'big-number':
    case 'encoded':
    case 'by-protocol':
      throw new RangeError(`no recorded command returns a ${reply.type}`);
    default:
      return assertNever(reply);
  }
}

/** Encodes the history as a JSON document with one operation per line. */
export function encodeHistory({ operations, ...head }: RecordedHistory): string {
  const opening = JSON.stringify(head).slice(0, -1);
  return `${opening},"operations":[\n${operations.map((operation) => JSON.stringify(operation)).join(',\n')}\n]}\n`;
}

export function decodeHistory(text: string): RecordedHistory {
  return JSON.parse(text) as RecordedHistory;
}
