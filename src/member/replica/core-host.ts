/**
 * Runs the core of a replication protocol according to the durability rule in src/replication/consensus/core.ts: it writes what the core persists to
 * the log, and sends the core's promises only once everything before them is on disk. When the cluster switches protocols, it replaces
 * the core (rule S23). Everything else on this member continues, including its connections and the commands that wait.
 */
import type {
  Configuration,
  CoreStatus,
  DurableState,
  Effects,
  Entry,
  Event,
  LogBase,
  Member,
  Persist,
  Protocol,
  ReplicationCore,
} from '../../replication/consensus/core.ts';
import { assert, present } from '../../base/assert.ts';
import type { WriteAheadLog } from '../../replication/log/types.ts';
import type { PeerFrame } from '../../replication/peers/frame.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { PeerRecords } from '../membership/peer-memories.ts';
import type { PeerAddress, PeerNetwork } from '../ports.ts';
import { PartsWriter } from '../../base/bytes.ts';

/** The protocol of the log, and the index of the entry since which it applies; 0 if the cluster was created with it. */
export interface CoreInForce {
  readonly protocol: Protocol;
  readonly since: number;
  readonly core: ReplicationCore;
  /** See `OpenedLog`. */
  readonly unusedTerm?: number | undefined;
}

/** Where the next protocol starts. */
export interface ProtocolEnd {
  readonly base: LogBase;
  /** True if a durable snapshot ends there. */
  readonly isSnapshot: boolean;
}

type ProtocolFrame = PeerFrame & { readonly type: 'protocol' };

interface HeldMessages {
  readonly sequence: number;
  readonly envelopes: Effects['messagesAfterPersist'];
}

/** Messages of the next protocol that are kept until this member has switched to it, too. */
const EARLY_FRAMES_MAX = 64;

/** A longer payload is not copied into its messages: the disk and all followers get the same bytes. */
const SHARED_PAYLOAD_BYTES_MIN = 2048;
/** The usual sizes of messages. */
const CONTROL_MESSAGE_BYTES = 64;
const BULK_MESSAGE_BYTES = 512;

export class CoreHost {
  readonly #memories: PeerRecords;
  #inForce: CoreInForce;
  /** The cached status of the core; null after a step. */
  #status: CoreStatus | null = null;
  #log: WriteAheadLog | null = null;
  #network: PeerNetwork | null = null;
  #held: HeldMessages[] = [];
  #lastSequence = 0;
  #durableSequence = 0;
  #confirmedSequence = 0;
  /** The last sequence before the current core, because each core counts from 1. */
  #earlierSequences = 0;
  /** The time when the current core started, and the latest clock value that was passed to it. */
  #startedAtMs: number | null = null;
  #clockTicks = 0;
  #early: { readonly from: PeerAddress; readonly frame: ProtocolFrame }[] = [];
  #isReplacing = false;
  #isStopped = false;
  /** Called once this sequence is on disk. */
  #durable: { readonly sequence: number; readonly resolve: () => void } | null = null;

  constructor(inForce: CoreInForce, memories: PeerRecords) {
    this.#inForce = inForce;
    this.#memories = memories;
  }

  start(log: WriteAheadLog, network: PeerNetwork): void {
    this.#log = log;
    this.#network = network;
  }

  get network(): PeerNetwork {
    assert(this.#network !== null, 'a replica is started before it uses the network');
    return this.#network;
  }

  get protocol(): Protocol {
    return this.#inForce.protocol;
  }

  get since(): number {
    return this.#inForce.since;
  }

  /** True while the log writes something to disk. */
  get isWriting(): boolean {
    return this.#durableSequence < this.#lastSequence;
  }

  /** The core accepts no more events, because it is about to be replaced. */
  get isReplacing(): boolean {
    return this.#isReplacing;
  }

  status(): CoreStatus {
    return (this.#status ??= this.#inForce.core.status());
  }

  configurationAt(index: number): Configuration {
    return this.#inForce.core.configurationAt(index);
  }

  termAt(index: number): number | null {
    return this.#inForce.core.termAt(index);
  }

  localReadIndex(): number | null {
    return this.#inForce.core.localReadIndex();
  }

  entries(from: number, through: number): readonly Entry[] {
    return this.#inForce.core.entries(from, through);
  }

  onPersisted(sequence: number): void {
    this.#durableSequence = Math.max(this.#durableSequence, sequence);
    if (this.#durable && this.#durableSequence >= this.#durable.sequence) this.#durable.resolve();
  }

  /** Passes an event to the core, writes and sends what it returns, and leaves the other effects to the caller. */
  step(event: Event): Effects {
    const effects = this.#inForce.core.step(event);
    this.#status = null;
    const { persist } = effects;
    if (persist)
      this.#write(this.#earlierSequences === 0 ? persist : { ...persist, sequence: persist.sequence + this.#earlierSequences });
    for (const { to, message } of effects.messages) this.#send(to, message);
    for (const { to, message } of effects.leaseMessages) this.#network?.send(to, 'control', { type: 'lease', message });
    if (effects.messagesAfterPersist.length > 0) this.#hold(effects.messagesAfterPersist);
    return effects;
  }

  /** Tells the core what is on disk now, and sends the messages that waited for it. Returns null if nothing is new. */
  confirmPersisted(): Effects | null {
    const sequence = this.#durableSequence;
    if (sequence === this.#confirmedSequence) return null;
    this.#confirmedSequence = sequence;
    while (this.#held[0] && this.#held[0].sequence <= sequence) {
      for (const { to, message } of this.#held.shift()?.envelopes ?? []) this.#send(to, message);
    }
    return this.step({ type: 'persisted', sequence: sequence - this.#earlierSequences });
  }

  /** Tells the core the time, also after the process was suspended. Call it after the reads of a turn have arrived. Returns null if nothing is new. */
  reportClock(nowMs: number): Effects | null {
    this.#startedAtMs ??= nowMs;
    const ticks = Math.floor((nowMs - this.#startedAtMs) / TICK_MS);
    if (ticks === this.#clockTicks) return null;
    this.#clockTicks = ticks;
    return this.step({ type: 'clock', ticks });
  }

  /** Decodes a message for the current core. Returns null for one of another protocol. @throws MalformedBytesError */
  receive(from: PeerAddress, frame: ProtocolFrame): unknown {
    if (frame.since === this.since && frame.bytes.length > 0) return this.protocol.codec.decode(frame.bytes);
    // Members don't switch at exactly the same time, and the first ones start an election.
    if (frame.since > this.since && frame.bytes.length > 0 && this.#early.length < EARLY_FRAMES_MAX)
      this.#early.push({ from, frame: { ...frame, bytes: Buffer.from(frame.bytes) } });
    return null;
  }

  /** Returns the messages that arrived for the current core before it was created. */
  takeEarly(): { readonly from: PeerAddress; readonly message: unknown }[] {
    const early = this.#early;
    this.#early = [];
    return early.flatMap(({ from, frame }) => {
      return frame.since === this.since ? [{ from, message: this.protocol.codec.decode(frame.bytes) }] : [];
    });
  }

  /**
   * Replaces the core. The log on disk first ends at `end`, with everything up to there marked as committed. Then `record` durably
   * notes the new protocol. A crash in between repeats the switch. Returns false if the log was closed meanwhile.
   */
  async replace(
    { base: end, isSnapshot }: ProtocolEnd,
    record: () => Promise<void>,
    create: (state: DurableState) => CoreInForce,
  ): Promise<boolean> {
    assert(!this.#isReplacing, 'only one core takes the place of another');
    this.#isReplacing = true;
    // A new term for this member, because the positions of different protocols can't be compared (rule S12). With a snapshot, the new
    // protocol may already have a leader in the term of the snapshot, which continues.
    const { term } = this.status();
    const hardState = { term: Math.max(isSnapshot && term === this.#inForce.unusedTerm ? term : term + 1, end.term), vote: null };
    const sequence = this.#lastSequence + 1;
    // The log may lack entries before the snapshot, so it starts again after it.
    const cut = isSnapshot ? { base: end, truncateFrom: null } : { base: null, truncateFrom: end.index + 1 };
    this.#write({ sequence, hardState, ...cut, entries: [], commitIndex: end.index });
    await new Promise<void>((resolve) => {
      this.#durable = { sequence, resolve };
    });
    if (this.#isStopped) return false;
    await record();
    this.#inForce = create({ hardState, base: end, entries: [] });
    this.#status = null;
    this.#log?.setGapless(this.protocol.isGapless);
    [this.#earlierSequences, this.#confirmedSequence] = [sequence, sequence];
    [this.#startedAtMs, this.#clockTicks] = [null, 0];
    this.#held = [];
    this.#isReplacing = false;
    return true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#durable?.resolve();
  }

  #write(persist: Persist): void {
    assert(persist.sequence > this.#lastSequence, 'persists are numbered in the order in which they are returned');
    assert(this.#log !== null, 'a replica is started before it persists');
    this.#lastSequence = persist.sequence;
    this.#log.append(persist, this.#memories.takeChanges());
  }

  #hold(envelopes: HeldMessages['envelopes']): void {
    if (!this.isWriting) for (const { to, message } of envelopes) this.#send(to, message);
    else this.#held.push({ sequence: this.#lastSequence, envelopes });
  }

  #send(to: Member, message: unknown): void {
    const { codec } = this.protocol;
    const lane = codec.lane(message);
    const writer = new PartsWriter(lane === 'bulk' ? BULK_MESSAGE_BYTES : CONTROL_MESSAGE_BYTES, SHARED_PAYLOAD_BYTES_MIN);
    codec.write(writer, message);
    const rest = writer.finish();
    const { bytes } = present(rest.shift(), 'a message begins with its type');
    this.#network?.send(to, lane, { type: 'protocol', since: this.since, bytes, rest });
  }
}
