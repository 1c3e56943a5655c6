/**
 * Short random histories in which every leader changes the members and is then replaced, while members lack single slots. Whole-cluster
 * simulations hardly ever reach these states of Multi-Paxos. The group checks the safety rules after each step.
 */
import type { Configuration } from '../../src/replication/consensus/core.ts';
import { isQuorum } from '../../src/replication/consensus/quorum.ts';
import { SeededRandom } from '../../src/base/random.ts';
import type { InFlight } from '../transcripts/group.ts';
import { Stage } from '../transcripts/verbs.ts';
import { ordinalOf } from '../transcripts/words.ts';

const FOUNDERS = ['1 2 learner 3', '1 2 3 learner 4', '1 2 3 4', '1 2 3 4 learner 5', '1 2 3 4 5', '1 2 3 learner 4 5'];
const RECOVERY_TICKS_MAX = 1000;

export class InterruptedChanges {
  readonly #stage = new Stage('MultiPaxos');
  readonly #random: SeededRandom;
  /** Whether a member receives a slot, or snapshots. A gap has to last through several leaders to matter. */
  readonly #receives = new Map<string, boolean>();
  readonly #configurations: Configuration[] = [];

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  /** Returns whether there is a leader in the end. @throws if a safety rule is violated */
  run(): boolean {
    this.#act(`members ${this.#oneOf(FOUNDERS)} appendBytesMax=1`, 'elect 1', 'stabilize', 'tick 1', 'stabilize');
    let leader = 1;
    for (let left = this.#random.below(4); ; left -= 1) {
      if (this.#status(leader).role === 'leader') this.#lead(leader);
      if (left === 0) break;
      this.#act(`crash ${leader}`, `restart ${leader}`);
      leader = this.#campaign(leader);
    }
    if (this.#configurations.every((each) => isQuorum(each, (id) => ordinalOf(id) !== leader))) this.#act(`crash ${leader}`);
    return this.#recovers();
  }

  #lead(leader: number): void {
    const { group } = this.#stage;
    do {
      const { configuration } = this.#status(leader);
      const { id, role } = this.#oneOf(configuration.members);
      this.#act(`propose ${leader} x`, `change ${leader} ${role === 'voter' ? 'remove' : 'promote'} ${ordinalOf(id)}`);
      this.#configurations.push(configuration, this.#status(leader).configuration);
      this.#exchange();
      this.#act(`tick ${leader}`);
      this.#exchange();
    } while (this.#chance(3) && this.#status(leader).role === 'leader');
    for (const each of group.ordinals)
      if (group.node(each).applied.index >= this.#status(each).firstIndex && this.#chance(2)) this.#act(`compact ${each}`);
  }

  /** Returns the candidate, which may have lost. */
  #campaign(former: number): number {
    const { group } = this.#stage;
    const candidate = this.#oneOf(group.ordinals.filter((each) => each !== former));
    this.#act('tick all 10');
    group.drop([...group.inFlight]);
    for (let tick = 0; tick < 60 && this.#status(candidate).role !== 'leader'; tick += 1) {
      this.#act(`tick ${candidate}`);
      this.#exchange();
    }
    return candidate;
  }

  #exchange(): void {
    const { group } = this.#stage;
    for (let round = 0; round < 10; round += 1) {
      for (const each of group.ordinals) if (group.hasWrites(each)) group.persist(each);
      if (group.inFlight.length === 0) return;
      group.drop(group.inFlight.filter((each) => !this.#arrives(each)));
      group.deliver([...group.inFlight]);
    }
  }

  #arrives({ to, parcel }: InFlight): boolean {
    const message = parcel.type === 'message' ? parcel.message : null;
    if (message && message.type !== 'accept')
      return !['promise', 'chosen', 'heartbeat'].includes(message.type) || !this.#chance(3);
    const [entry] = message?.entries ?? [];
    const key = `${to} ${entry?.index}@${entry?.term}`;
    if (!this.#receives.has(key)) this.#receives.set(key, !this.#chance(entry?.kind === 'noop' ? 8 : 2));
    return this.#receives.get(key) === true;
  }

  #recovers(): boolean {
    const { group } = this.#stage;
    for (let tick = 0; tick < RECOVERY_TICKS_MAX; tick += 1) {
      this.#act('tick all', 'stabilize');
      if (group.ordinals.some((each) => group.isUp(each) && this.#status(each).settled)) return true;
    }
    return false;
  }

  #status(ordinal: number) {
    return this.#stage.group.core(ordinal).status();
  }

  #act(...lines: readonly string[]): void {
    for (const [verb = '', ...words] of lines.map((line) => line.split(' '))) this.#stage.act({ verb, words });
  }

  #chance(oneIn: number): boolean {
    return this.#random.below(oneIn) === 0;
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }
}
