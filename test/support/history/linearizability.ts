/**
 * Decides whether a history is linearizable. It is if each call can be assigned a moment between its invocation and its return, such that
 * the store in store-model.ts gives the same answers when it runs the calls in that order. Linearizability is local (Herlihy and Wing 1990,
 * theorem 1), so keys can be checked separately unless a call or transaction uses them together.
 */
import { AssertionError, assertNever } from '../../../src/base/assert.ts';
import { answered, minimalContradiction, shortestBeginning } from './contradiction.ts';
import type { RecordedAnswer, RecordedCall, RecordedHistory, RecordedOperation } from './history.ts';
import { partitionsOf } from './partitions.ts';
import type { Partition } from './partitions.ts';
import { searchOrder } from './search.ts';
import type { Found, Furthest } from './search.ts';

/** The most configurations to search in one partition. Beyond that, the checker gives up, and tests must not treat this as a pass. */
export const CONFIGURATIONS_MAX = 500_000;

export interface CheckOptions {
  /** The initial values of keys. All other keys didn't exist. */
  readonly initial?: ReadonlyMap<string, string>;
  /**
   * The largest error of log time (rule S13), compared with the recorder's clock plus a constant offset. It includes the error of the
   * median of the members' clocks and the delay of log time. Required if a call sets a deadline.
   */
  readonly logTimeErrorMs?: number | undefined;
  readonly configurationsMax?: number;
}

export type Verdict =
  | { readonly type: 'linearizable'; readonly operations: number; readonly configurations: number }
  | {
      readonly type: 'not-linearizable';
      readonly keys: readonly string[];
      /**
       * For a short history, the fewest calls that contradict each other, whatever the others did. For a long one, the calls of which none
       * can come next after most others have been ordered.
       */
      readonly offending: readonly RecordedOperation[];
      readonly explanation: string;
    }
  | { readonly type: 'gave-up'; readonly keys: readonly string[]; readonly configurations: number; readonly explanation: string };

/** @throws RangeError if the checker doesn't support a call, or if a call sets a deadline and `logTimeErrorMs` is missing */
export function checkLinearizable(operations: readonly RecordedOperation[], options: CheckOptions = {}): Verdict {
  const configurationsMax = options.configurationsMax ?? CONFIGURATIONS_MAX;
  let configurations = 0;
  for (const partition of partitionsOf(operations, options)) {
    const found = searchOrder(partition, configurationsMax);
    configurations += found.configurations;
    if (found.type === 'gave-up') return gaveUp(partition, found);
    if (found.type === 'no-order') return contradicted(partition, operations, options);
  }
  return { type: 'linearizable', operations: operations.length, configurations };
}

export function checkHistory({ operations, initial, logTimeErrorMs }: RecordedHistory): Verdict {
  return checkLinearizable(operations, {
    initial: new Map(Object.entries(initial)),
    logTimeErrorMs: logTimeErrorMs ?? undefined,
  });
}

function gaveUp(partition: Partition, { configurations, furthest }: Found): Verdict {
  const { keys } = partition;
  const explanation = [
    `gave up on ${keys.join(', ')} after ${configurations} configurations, without finding an order or a contradiction: ${describeFurthest(partition, furthest)}:`,
    ...furthest.next.map(({ operation }) => describeOperation(operation)),
  ].join('\n  ');
  return { type: 'gave-up', keys, configurations, explanation };
}

function describeFurthest({ keys, known }: Partition, { taken, state, next }: Furthest): string {
  const concerned = new Set(next.flatMap(({ call }) => call.keys));
  const values = keys.flatMap((key, position) => (concerned.has(key) ? [`${key} is ${state[position]!.value ?? '(nil)'}`] : []));
  return `${taken} of ${known.length} calls can be ordered; then ${values.join(', ')}, and none of these calls can come next`;
}

/**
 * Limits for finding the fewest contradicting calls: the number of calls, and the configurations to search, each time and in total. If many
 * calls have unknown outcomes, there are too many possible orders to search them all.
 */
const REDUCED_CALLS_MAX = 100;
const REDUCING_CONFIGURATIONS_MAX = { each: 1_000, all: 15_000 };

function contradicted({ keys, calls }: Partition, operations: readonly RecordedOperation[], options: CheckOptions): Verdict {
  const concerned = new Set(calls.map(({ invoked }) => invoked));
  // Include all WATCH calls, because a rejected WATCH can be the cause. Irrelevant ones are dropped soon.
  const all = operations.filter(({ invoked, call }) => concerned.has(invoked) || call.type === 'watch');
  let left = REDUCING_CONFIGURATIONS_MAX.all;
  const hasNoOrder = (some: readonly RecordedOperation[], configurationsMax: number): boolean =>
    configurationsMax > 0 &&
    partitionsOf(some, options).some((partition) => {
      const { type, configurations } = searchOrder(partition, configurationsMax);
      left -= configurations;
      return type === 'no-order';
    });
  const beginning = shortestBeginning(all, (some) => hasNoOrder(some, options.configurationsMax ?? CONFIGURATIONS_MAX));
  if (answered(beginning).length <= REDUCED_CALLS_MAX) {
    left = REDUCING_CONFIGURATIONS_MAX.all;
    const offending = minimalContradiction(beginning, (some) =>
      hasNoOrder(some, Math.min(left, REDUCING_CONFIGURATIONS_MAX.each)),
    );
    if (offending.length <= REDUCED_CALLS_MAX / 5) {
      const lines = [
        `these answers on ${keys.join(', ')} contradict each other, whatever the other calls did:`,
        ...offending.map(describeOperation),
      ];
      return { type: 'not-linearizable', keys, offending, explanation: lines.join('\n  ') };
    }
  }
  return stuck(beginning, options);
}

/** Explains a long history: how many calls can be ordered, and which ones can't come next. */
function stuck(beginning: readonly RecordedOperation[], options: CheckOptions): Verdict {
  for (const partition of partitionsOf(beginning, options)) {
    const { type, furthest } = searchOrder(partition, options.configurationsMax ?? CONFIGURATIONS_MAX);
    if (type !== 'no-order') continue;
    const { keys } = partition;
    const offending = furthest.next.map(({ operation }) => operation);
    const lines = [
      `no order of the calls on ${keys.join(', ')} gives their answers: ${describeFurthest(partition, furthest)}:`,
      ...offending.map(describeOperation),
    ];
    return { type: 'not-linearizable', keys, offending, explanation: lines.join('\n  ') };
  }
  throw new AssertionError('the shortest beginning without an order has none');
}

/** Describes an operation on one line. */
export function describeOperation({ client, call, outcome, invokedAtMs, returnedAtMs }: RecordedOperation): string {
  const became = outcome.type === 'ok' ? describeAnswer(outcome.answer) : `${outcome.type} (${outcome.reason})`;
  return `client ${client}: ${describeCall(call)} -> ${became} [${invokedAtMs.toFixed(1)}, ${returnedAtMs.toFixed(1)} ms]`;
}

function describeCall(call: RecordedCall): string {
  switch (call.type) {
    case 'command':
      return call.words.join(' ');
    case 'watch':
      return `WATCH ${call.keys.join(' ')}`;
    case 'transaction':
      return `MULTI; ${call.commands.map((words) => words.join(' ')).join('; ')}; EXEC`;
    default:
      return assertNever(call);
  }
}

function describeAnswer(answer: RecordedAnswer): string {
  switch (answer.type) {
    case 'simple':
      return answer.text;
    case 'error':
      return `-${answer.message}`;
    case 'integer':
      return String(answer.value);
    case 'bulk':
      return JSON.stringify(answer.text);
    case 'null':
      return '(nil)';
    case 'array':
      return `[${answer.items.map(describeAnswer).join(', ')}]`;
    default:
      return assertNever(answer);
  }
}
