/**
 * REDIRECT to a client of another member. The member of the tracking connection sends numbered batches to all members, at least once a
 * second. The member of the target invalidates everything if one is missing. If they stop, it closes the target's connection, as a failure
 * of a single Redis would.
 */
import type { Clock } from '../../../base/clock.ts';
import { arrayReply, bulkReply, NULL } from '../../../base/reply.ts';
import type { CommandService } from '../../../member/calls/command-service.ts';
import type { ChannelResult } from '../../../member/channels/channel-call.ts';
import { CHANGES_CHECK_MS, CHANGES_UNCONFIRMED_MS_MAX } from '../../../member/channels/key-changes.ts';
import type { KeyNames } from '../../../storage/keyspace/listeners/changed-keys.ts';
import type { ClientRegistry, ClientState } from '../sessions/client-state.ts';
import { PendingNames } from './pending-names.ts';
import type { Tracker } from './tracker.ts';

/** The second word of the call. Release 0.2.0 ignores calls that it doesn't know. */
export const INVALIDATIONS_CALL = 'invalidations';
/** A member that doesn't answer keeps each call open for a second. Further invalidations wait, and are combined. */
const OPEN_CALLS_MAX = 64;
/** Further targets get their batch with the next call. */
const CALL_BYTES_MAX = 1024 * 1024;

const CHANNEL = '__redis__:invalidate';

interface Batch {
  readonly target: number;
  /** Counts the batches for this target, from 0. */
  readonly number: number;
  readonly names: KeyNames;
  readonly isLast: boolean;
}

interface Target {
  readonly trackers: Set<Tracker>;
  readonly pending: PendingNames;
  batches: number;
  isDue: boolean;
}

/** Sends invalidations to a client of this member. Redis only combines keys for BCAST, and Redisson expects one in each message. */
export function sendInvalidation(client: ClientState, names: KeyNames, mayCombine = false): void {
  if (names === null || mayCombine) sendMessage(client, names);
  else for (const name of names) sendMessage(client, [name]);
}

/** With RESP2, only a subscriber can get it. */
function sendMessage(client: ClientState, names: KeyNames): void {
  const keys = names ? arrayReply(names.map((name) => bulkReply(Buffer.from(name, 'latin1')))) : NULL;
  if (client.protocol === 3) client.push({ type: 'push', items: [bulkReply('invalidate'), keys] });
  else if (Object.values(client.subscriptions).some(({ size }) => size > 0))
    client.push({ type: 'push', items: [bulkReply('message'), bulkReply(CHANNEL), keys] });
}

export class Redirects {
  readonly #registry: ClientRegistry;
  readonly #clock: Clock;
  /** Clients of other members, by ID. */
  readonly #targets = new Map<number, Target>();
  /** The members that send to a client of this one, by their identity and its ID. */
  readonly #sources = new Map<string, { readonly client: ClientState; readonly next: number; silentMs: number }>();
  #service: CommandService | null = null;
  #openCalls = 0;
  #willSend = false;
  #willCheck = false;

  constructor(registry: ClientRegistry, clock: Clock) {
    this.#registry = registry;
    this.#clock = clock;
  }

  /** @param service that of the tracker's connection; calls to all members outlive it */
  add(tracker: Tracker, id: number, service: CommandService): void {
    if (!this.#service || tracker.usesAllShards) this.#service = service;
    const target = this.#targets.get(id) ?? { trackers: new Set(), pending: new PendingNames(), batches: 0, isDue: false };
    this.#targets.set(id, target);
    target.trackers.add(tracker);
    this.#sendSoon(target);
    this.#checkLater();
  }

  /** The target may outlive this member, so it has to forget the keys that are no longer tracked. */
  remove(tracker: Tracker): void {
    const id = tracker.options.redirect;
    if (id !== null && this.#targets.get(id)?.trackers.delete(tracker)) this.send(id, null);
  }

  /** False if the target is gone. */
  send(id: number, names: KeyNames): boolean {
    const target = this.#targets.get(id);
    target?.pending.add(names);
    if (target) this.#sendSoon(target);
    return target !== undefined;
  }

  /** Handles the call of another member. Returns for each batch whether its target is connected here. */
  receive(origin: string, payload: Buffer): ChannelResult {
    const counts = (JSON.parse(payload.toString()) as readonly Batch[]).map(({ target, number, names, isLast }) => {
      const client = this.#registry.byId(target);
      if (!client) return 0;
      const key = `${origin} ${target}`;
      const isInOrder = number === (this.#sources.get(key)?.next ?? 0);
      if (isLast) this.#sources.delete(key);
      else this.#sources.set(key, { client, next: number + 1, silentMs: 0 });
      sendInvalidation(client, isInOrder ? names : null);
      return 1;
    });
    this.#checkLater();
    return { counts, names: [] };
  }

  #sendSoon(target?: Target): void {
    if (target) target.isDue = true;
    if (this.#willSend || this.#openCalls >= OPEN_CALLS_MAX) return;
    this.#willSend = true;
    this.#clock.schedule(0, () => {
      this.#willSend = false;
      this.#call(this.#takeBatches());
    });
  }

  #takeBatches(): readonly Batch[] {
    const batches: Batch[] = [];
    let bytes = 0;
    for (const [id, target] of [...this.#targets].filter(([, { isDue }]) => isDue)) {
      if (bytes >= CALL_BYTES_MAX) break;
      bytes += target.pending.bytes;
      const isLast = target.trackers.size === 0;
      batches.push({ target: id, number: target.batches++, names: target.pending.take(), isLast });
      target.isDue = false;
      // It goes to the end, so that every target gets its turn.
      this.#targets.delete(id);
      if (!isLast) this.#targets.set(id, target);
    }
    return batches;
  }

  #call(batches: readonly Batch[]): void {
    if (batches.length === 0) return;
    const words = ['client', INVALIDATIONS_CALL, JSON.stringify(batches)].map((word) => Buffer.from(word));
    const answered = ({ counts, isPartial }: ChannelResult): void => {
      this.#openCalls -= 1;
      for (const [at, { target }] of batches.entries()) if (!isPartial && counts[at] === 0) this.#lose(target);
      this.#sendSoon();
    };
    if (this.#service?.callChannels({ type: 'clients', origin: this.#registry.identity, words }, answered)) this.#openCalls += 1;
  }

  #lose(id: number): void {
    const trackers = this.#targets.get(id)?.trackers ?? [];
    this.#targets.delete(id);
    for (const tracker of trackers) tracker.targetLost();
  }

  #checkLater(): void {
    if (this.#willCheck || this.#targets.size + this.#sources.size === 0) return;
    this.#willCheck = true;
    this.#clock.schedule(CHANGES_CHECK_MS, () => {
      this.#willCheck = false;
      for (const target of this.#targets.values()) this.#sendSoon(target);
      for (const [key, source] of this.#sources) {
        source.silentMs += CHANGES_CHECK_MS;
        if (source.silentMs <= CHANGES_UNCONFIRMED_MS_MAX) continue;
        this.#sources.delete(key);
        if (this.#registry.byId(source.client.id)) source.client.kill(null);
      }
      this.#checkLater();
    });
  }
}
