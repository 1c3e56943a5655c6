/** Three cores that move one tick at a time. Messages arrive and disks sync at once, unless a test holds them back. */
import type { Answer, CoreStatus, Event, Member, Protocol, ReplicationCore } from '../../src/replication/consensus/core.ts';
import { CORE_OPTIONS_DEFAULT } from '../../src/replication/consensus/options.ts';
import type { LeaseMessage } from '../../src/replication/consensus/lease-message.ts';
import type { CoreOptions } from '../../src/replication/consensus/options.ts';
import { present } from '../../src/base/assert.ts';
import { SeededRandom } from '../../src/base/random.ts';
import { writeToDisk } from './core-machine.ts';
import type { ClusterNode } from './core-machine.ts';
import { configurationOf } from './raft-member.ts';
import { encodeMessage } from './encoded-message.ts';

export interface SteppedMember extends Pick<ClusterNode, 'disk'> {
  readonly member: Member;
  core: ReplicationCore;
  clock: number;
  /** It gets no ticks, but its clock runs. */
  isPaused: boolean;
}

export interface Letter {
  readonly from: SteppedMember;
  readonly to: SteppedMember;
  readonly message: unknown;
  /** Set if the message is about a lease. */
  readonly lease?: LeaseMessage;
}

export class SteppedGroup {
  readonly members: readonly SteppedMember[];
  readonly leader: SteppedMember;
  readonly followers: readonly [SteppedMember, SteppedMember];
  /** Letters for which this is true go to `held`. */
  holds: (letter: Letter) => boolean = () => false;
  readonly held: Letter[] = [];
  readonly answers: Answer[] = [];
  readonly #protocol: Protocol;
  readonly #options: Partial<CoreOptions>;
  readonly #queue: (() => void)[] = [];
  #request = 0;
  #starts = 0;

  /** Starts the members, and runs them until a leader has been in office for a while. */
  constructor(protocol: Protocol, options: Partial<CoreOptions> = {}) {
    this.#protocol = protocol;
    this.#options = options;
    const configuration = configurationOf([1, 2, 3]);
    this.members = configuration.members.map((member) => {
      const disk = { hardState: { term: 0, vote: null }, base: { index: 0, term: 0, configuration }, entries: [] };
      return { member, disk, core: this.#create(member, disk), clock: 0, isPaused: false };
    });
    this.tick(100);
    this.leader = present(this.leaders()[0], 'a connected group elects a leader');
    const [first, second] = this.members.filter((each) => each !== this.leader);
    this.followers = [present(first, 'a follower'), present(second, 'a follower')];
  }

  get status(): CoreStatus {
    return this.leader.core.status();
  }

  leaders(): SteppedMember[] {
    return this.members.filter(({ core }) => core.status().role === 'leader');
  }

  restart(one: SteppedMember): void {
    this.#starts += 1;
    one.core = this.#create(one.member, one.disk);
    one.clock = 0;
  }

  isolate(one: SteppedMember): void {
    this.holds = ({ from, to }) => from === one || to === one;
  }

  tick(count = 1): void {
    for (let tick = 0; tick < count; tick += 1) {
      for (const one of this.members) {
        one.clock += 1;
        this.step(one, { type: 'clock', ticks: one.clock });
      }
      // Leaders last, so that followers receive a heartbeat after their own tick.
      const leaders = this.leaders();
      for (const one of [...this.members.filter((each) => !leaders.includes(each)), ...leaders])
        if (!one.isPaused) this.step(one, { type: 'tick' });
    }
  }

  /** Whether the first leader answers a read in the same step. */
  readsAtOnce(mayBeStale = false): boolean {
    const request = (this.#request += 1);
    const answers = this.step(this.leader, { type: 'read', request, mayBeStale });
    return answers.some((answer) => answer.type === 'read-ready' && answer.request === request);
  }

  deliver(letter: Letter): void {
    this.step(letter.to, eventOf(letter));
  }

  /** Returns the answers of this step, and runs everything that follows from it. */
  step(one: SteppedMember, event: Event): readonly Answer[] {
    const answers = this.#perform(one, event);
    for (let next = this.#queue.shift(); next; next = this.#queue.shift()) next();
    return answers;
  }

  #perform(from: SteppedMember, event: Event): readonly Answer[] {
    const { codec, isGapless } = this.#protocol;
    const { persist, messages, messagesAfterPersist, leaseMessages, answers } = from.core.step(event);
    if (persist) {
      writeToDisk(from, persist, isGapless);
      this.#queue.push(() => this.#perform(from, { type: 'persisted', sequence: persist.sequence }));
    }
    for (const { to, message } of [...messages, ...messagesAfterPersist])
      this.#post(from, to, { message: codec.decode(encodeMessage(codec, message)) });
    for (const { to, message } of leaseMessages) this.#post(from, to, { message, lease: message });
    this.answers.push(...answers);
    return answers;
  }

  #post(from: SteppedMember, { id }: Member, content: Pick<Letter, 'message' | 'lease'>): void {
    const to = present(
      this.members.find(({ member }) => member.id === id),
      'messages go to members',
    );
    const letter = { from, to, ...content };
    if (this.holds(letter)) this.held.push(letter);
    else this.#queue.push(() => this.#perform(to, eventOf(letter)));
  }

  #create({ id, name }: Member, disk: SteppedMember['disk']): ReplicationCore {
    const options = { ...CORE_OPTIONS_DEFAULT, ...this.#options, id, name };
    return this.#protocol.createCore(options, disk, new SeededRandom(Number.parseInt(id, 16) + 1000 * this.#starts));
  }
}

function eventOf({ from: { member }, message, lease }: Letter): Event {
  return lease ? { type: 'lease-message', from: member.id, message: lease } : { type: 'receive', from: member, message };
}
