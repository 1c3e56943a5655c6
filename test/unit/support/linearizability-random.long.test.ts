/** Random histories: the checker agrees with an exhaustive search, and with the production state machine. */
import { describe, expect, test } from '@jest/globals';
import { SeededRandom } from '../../../src/base/random.ts';
import { encodeHistory } from '../../support/history/history.ts';
import type { RecordedHistory, RecordedOperation } from '../../support/history/history.ts';
import { checkHistory } from '../../support/history/linearizability.ts';
import { randomHistory } from '../../support/history/random-history.ts';
import { CompiledCall, isSameAnswer, NO_KEY } from '../../support/history/store-model.ts';
import type { Effect, StoreState, Window } from '../../support/history/store-model.ts';

/** An exhaustive search: tries every subset of the unknown calls in every order. */
class EveryOrder {
  readonly #calls: readonly PossibleCall[];

  constructor({ operations, logTimeErrorMs }: RecordedHistory) {
    const errorMs = (logTimeErrorMs ?? 0) + 1;
    const byInvocation = new Map(operations.map((operation) => [operation.invoked, operation]));
    const keys = new Set<string>();
    this.#calls = operations
      .filter(({ outcome }) => outcome.type !== 'refused')
      .map((operation): PossibleCall => {
        const { call, outcome, invokedAtMs, returnedAtMs } = operation;
        const watches = (call.type === 'transaction' ? call.watches : []).map((invoked) => byInvocation.get(invoked)!);
        const watched = watches.flatMap((watch) => (watch.call.type === 'watch' ? watch.call.keys : []));
        const compiled = new CompiledCall(call, watched);
        for (const key of compiled.keys) keys.add(key);
        const isAborted = call.type === 'transaction' && outcome.type === 'ok' && outcome.answer.type === 'null';
        const toMs = outcome.type === 'ok' ? returnedAtMs + errorMs : Number.POSITIVE_INFINITY;
        return { operation, compiled, watches, isAborted, window: { fromMs: invokedAtMs - errorMs, toMs } };
      });
    const positionOf = new Map([...keys].map((key, position) => [key, position]));
    for (const { compiled } of this.#calls) compiled.place(positionOf);
  }

  exists(): boolean {
    const keys = new Set(this.#calls.flatMap(({ compiled }) => compiled.positions));
    return this.#search(
      Array.from(keys, () => NO_KEY),
      this.#calls,
      new Map(),
    );
  }

  /** @param touchedSince for each WATCH call already placed, the positions touched since */
  #search(state: StoreState, rest: readonly PossibleCall[], touchedSince: ReadonlyMap<number, ReadonlySet<number>>): boolean {
    if (rest.every(({ operation }) => operation.outcome.type === 'unknown')) return true;
    return rest.some((next) => {
      const isTooLate = rest.some(
        ({ operation }) => operation.outcome.type === 'ok' && operation.returned < next.operation.invoked,
      );
      if (isTooLate) return false;
      const others = rest.filter((other) => other !== next);
      if (next.isAborted) return this.#search(state, others, touchedSince);
      return this.#effects(next, state, touchedSince).some(({ state: to, touched }) => {
        const since = new Map([...touchedSince].map(([watch, those]) => [watch, new Set([...those, ...touched])]));
        if (next.operation.call.type === 'watch') since.set(next.operation.invoked, new Set());
        return this.#search(to, others, since);
      });
    });
  }

  #effects(
    { operation, compiled, watches, window }: PossibleCall,
    state: StoreState,
    touchedSince: ReadonlyMap<number, ReadonlySet<number>>,
  ): readonly Effect[] {
    const canSucceed = watches.every(({ invoked, outcome, call }) => {
      if (outcome.type === 'unknown') return true;
      const touched = touchedSince.get(invoked);
      if (touched === undefined || call.type !== 'watch') return false;
      const watch = this.#calls.find((each) => each.operation.invoked === invoked)!;
      return watch.compiled.positions.every((position) => !touched.has(position));
    });
    if (!canSucceed) return [];
    const { outcome } = operation;
    const all = compiled.effects(state, window);
    return outcome.type === 'ok' ? all.filter(({ answer }) => isSameAnswer(answer, compiled.expected(outcome.answer))) : all;
  }
}

interface PossibleCall {
  readonly operation: RecordedOperation;
  readonly compiled: CompiledCall;
  readonly watches: readonly RecordedOperation[];
  readonly isAborted: boolean;
  readonly window: Window;
}

describe('compared with a search that tries every order', () => {
  const plain = { clients: 3, keys: 1, oneUnknownIn: 5, withDeadlines: false, withTransactions: false, fewValues: true };
  test.each([
    { name: 'one key', ...plain },
    { name: 'one key, deadlines', ...plain, withDeadlines: true },
    { name: 'two keys, transactions', ...plain, keys: 2, withTransactions: true },
    { name: 'two keys, transactions, deadlines', ...plain, keys: 2, withTransactions: true, withDeadlines: true },
  ])('the checker agrees with the exhaustive search on valid and invalid histories: $name', (kind) => {
    const verdicts = { linearizable: 0, 'not-linearizable': 0, 'gave-up': 0 };
    for (let seed = 1; seed <= 1_000; seed += 1) {
      const random = new SeededRandom(seed);
      const history = randomHistory(random, { ...kind, operations: 3 + random.below(5), falsified: random.below(3) });
      const { type } = checkHistory(history);
      verdicts[type] += 1;
      const expected = new EveryOrder(history).exists() ? 'linearizable' : 'not-linearizable';
      if (type !== expected) throw new Error(`seed ${seed}: ${type}, not ${expected}:\n${encodeHistory(history)}`);
    }
    expect(verdicts).toMatchObject({ 'gave-up': 0 });
    expect(verdicts.linearizable).toBeGreaterThan(200);
    expect(verdicts['not-linearizable']).toBeGreaterThan(200);
  });
});

describe('histories as long as those of a scenario', () => {
  const long = {
    operations: 2_000,
    clients: 8,
    keys: 8,
    oneUnknownIn: 100,
    withDeadlines: false,
    withTransactions: false,
    fewValues: false,
  };
  const kinds = [
    { name: '2,000 calls on 8 keys', ...long },
    { name: 'the same with deadlines', ...long, withDeadlines: true },
    { name: 'the same with transactions among all keys', ...long, withTransactions: true },
    { name: 'with transactions and deadlines', ...long, withTransactions: true, withDeadlines: true },
    { name: '500 calls on 3 keys, each tenth without an answer', ...long, operations: 500, keys: 3, oneUnknownIn: 10 },
  ];

  test.each(kinds)('the real state machine gives the replies that the checker expects: $name', (kind) => {
    for (let seed = 1; seed <= 3; seed += 1) {
      const history = randomHistory(new SeededRandom(seed), { ...kind, falsified: 0 });
      expect(history.operations.filter(({ outcome }) => outcome.type === 'unknown').length).toBeGreaterThan(5);
      expect(checkHistory(history)).toMatchObject({ type: 'linearizable' });
    }
  });

  // Proving a violation requires trying every order. Transactions across all keys and many unknown outcomes allow too many orders, so those
  // histories are shorter.
  const shorter = kinds.map((kind) => ({
    ...kind,
    operations: kind.withTransactions || kind.oneUnknownIn < 20 ? 150 : kind.operations,
  }));
  test.each(shorter)('a single read of a value that was never written is detected: $name', (kind) => {
    for (let seed = 1; seed <= 3; seed += 1) {
      const history = randomHistory(new SeededRandom(seed), { ...kind, falsified: 0 });
      const isGet = ({ call }: RecordedOperation) => call.type === 'command' && call.words[0] === 'GET';
      const last = history.operations.findLast((operation) => isGet(operation) && operation.outcome.type === 'ok')!;
      const operations = history.operations.map((operation): RecordedOperation =>
        operation === last ? { ...last, outcome: { type: 'ok', answer: { type: 'bulk', text: 'never written' } } } : operation,
      );
      const verdict = checkHistory({ ...history, operations });
      expect(verdict.type).toBe('not-linearizable');
      const offending = verdict.type === 'not-linearizable' ? verdict.offending : [];
      expect(offending.map(({ invoked }) => invoked)).toContain(last.invoked);
      expect(offending.length).toBeLessThan(20);
    }
  });
});
