/** Serves a member of another shard. Each of its clients has a stream, which works like a connection of a local client. */
import { MalformedBytesError } from '../../shared/bytes.ts';
import type { SlotMap } from '../../shared/slots.ts';
import type { ShardLink, ShardLinkEvents } from '../../wire/peer/shard-link.ts';
import { Gate } from './gate.ts';
import { SILENCE_MS } from './limits.ts';
import { decodeMessage, encodeMessage, isBlocking } from './requests.ts';
import type { Message, ShardOutcome } from './requests.ts';
import type { ShardPart } from './shard-part.ts';
import type { ShardTarget } from './target.ts';

export class LinkServer implements ShardLinkEvents {
  readonly #link: ShardLink;
  readonly #target: ShardTarget;
  readonly #shards: ShardPart;
  readonly #gates = new Map<number, Gate>();
  #heardAtMs: number;
  #told: { readonly leader: string | null; readonly isStopping: boolean } | null = null;
  #toldMap: SlotMap | null = null;
  isClosed = false;

  constructor(link: ShardLink, target: ShardTarget, shards: ShardPart) {
    this.#link = link;
    this.#target = target;
    this.#shards = shards;
    this.#heardAtMs = target.clock.monotonicMs();
    this.notify(true);
  }

  /** Sends a notice if something has changed. Claims can be long, so they are sent only when the other member needs them. */
  notify(withClaims = false): void {
    const { number, leader, isStopping, map } = this.#shards;
    const hasClaims = withClaims && map !== this.#toldMap;
    if (!hasClaims && this.#told?.leader === leader && this.#told.isStopping === isStopping) return;
    this.#told = { leader, isStopping };
    if (hasClaims) this.#toldMap = map;
    this.#send({ type: 'notice', notice: { shard: number, leader, isStopping, claims: hasClaims ? map.claims : [] } });
  }

  /** The blocked commands of a member that has failed must not consume elements. */
  expire(nowMs: number): void {
    if (nowMs - this.#heardAtMs >= SILENCE_MS) this.#link.destroy();
  }

  /** This member is stopping, so blocked commands continue on another one. */
  releaseWaiting(): void {
    this.notify();
    for (const gate of this.#gates.values()) gate.stopWaiting('timeout');
  }

  onMessage(bytes: Buffer): void {
    this.#heardAtMs = this.#target.clock.monotonicMs();
    const message = decodeMessage(Buffer.from(bytes));
    switch (message.type) {
      case 'ping':
        this.#send(message);
        break;
      case 'request':
        this.#onRequest(message);
        break;
      case 'stop-waiting':
        this.#gates.get(message.stream)?.stopWaiting(message.reply);
        break;
      case 'close':
        this.#gates.get(message.stream)?.close();
        this.#gates.delete(message.stream);
        break;
      default:
        throw new MalformedBytesError(`unexpected ${message.type} from another shard`);
    }
  }

  onClosed(): void {
    this.isClosed = true;
    for (const gate of this.#gates.values()) gate.close();
    this.#gates.clear();
  }

  #onRequest({ id, stream, round, request }: Message & { readonly type: 'request' }): void {
    const gate = this.#gates.get(stream) ?? new Gate(this.#target, this.#target.connectLocally());
    this.#gates.set(stream, gate);
    const answer = (given: ShardOutcome): void => {
      const isReleased =
        this.#shards.isStopping && given.type === 'replied' && given.reply.type === 'null-array' && isBlocking(request);
      const outcome: ShardOutcome = isReleased ? { type: 'deferred', repeated: gate.repeatedOf(request) } : given;
      if (outcome.type === 'deferred' || request.type === 'describe' || request.type === 'covering') this.notify(true);
      this.#send({ type: 'answer', id, outcome });
    };
    // The requests wait where they came from, which limits the memory that all shards together can use here.
    if (this.#shards.isStopping || this.#target.admission.isFull) gate.defer(round, answer);
    else gate.send(request, round, answer);
  }

  #send(message: Message): void {
    if (!this.isClosed) this.#link.send(encodeMessage(message));
  }
}
