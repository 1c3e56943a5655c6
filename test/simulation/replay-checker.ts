/**
 * Checks that the committed state of a member is, byte for byte, what the committed log leads to (rules S15 and S27). The state hash
 * can't show that: it covers the entries, not the keys, so it misses a wrong undo and a snapshot with uncommitted changes.
 */
import { createHash } from 'node:crypto';
import type { Entry } from '../../src/replication/consensus/core.ts';
import { holdsChanges, isPart } from '../../src/storage/keyspace/changes/entry.ts';
import { StateMachine } from '../../src/storage/keyspace/state-machine.ts';
import { hold } from '../support/core-checker.ts';
import { CATALOG } from '../../src/catalog.ts';
import { memoryPages } from '../support/memory-pages.ts';

interface Sample {
  /** That of the last entry in the state. */
  readonly term: number | null;
  readonly digest: string;
  readonly what: string;
}

export function digestOf(chunks: Iterable<Uint8Array>): string {
  const hash = createHash('sha1');
  for (const chunk of chunks) hash.update(chunk);
  return hash.digest('hex');
}

export class ReplayChecker {
  readonly #entries = new Map<string, Entry>();
  /** By the index of their last entry. */
  readonly #samples = new Map<number, Sample[]>();
  readonly #count: (what: string) => void;

  constructor(count: (what: string) => void) {
    this.#count = count;
  }

  applied(entry: Entry): void {
    this.#entries.set(`${entry.index}@${entry.term}`, entry);
  }

  /** @param what names the state in a failure */
  sample(what: string, index: number, term: number | null, chunks: Iterable<Uint8Array>): void {
    this.#samples.set(index, [...(this.#samples.get(index) ?? []), { term, digest: digestOf(chunks), what }]);
  }

  /** @param mayLoseEntries if so, a sample may be of entries that a failover has discarded */
  check(termOfCommitted: (index: number) => number | null, mayLoseEntries: boolean): void {
    const state = StateMachine.empty(CATALOG, memoryPages());
    for (let index = 1, term = termOfCommitted(1); term !== null; term = termOfCommitted((index += 1))) {
      const entry = this.#entries.get(`${index}@${term}`);
      hold(entry !== undefined, `nobody applied the committed entry ${index}`);
      if (entry.kind === 'command') this.#apply(state, entry);
      const samples = this.#samples.get(index)?.filter((sample) => !mayLoseEntries || sample.term === term) ?? [];
      const expected = samples.length > 0 ? digestOf(state.chunks()) : '';
      for (const { digest, what } of samples)
        hold(digest === expected, `S27: ${what} differs from the committed log up to entry ${index}`);
    }
  }

  #apply(state: StateMachine, { index, payload }: Entry): void {
    const { stateHash, hasParts } = state;
    state.apply(index, payload);
    const hasEffect = state.stateHash !== stateHash;
    if (!holdsChanges(payload)) this.#count('entries: with commands');
    else if (!isPart(payload)) this.#count(hasEffect ? 'entries: with changes' : 'entries: void without their predecessor');
    else if (hasEffect) this.#count('entries: in parts');
    if (hasParts && !isPart(payload)) this.#count('entries: unfinished');
  }
}
