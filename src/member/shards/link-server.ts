/** Serves a member of another shard. Each of its clients has a stream, which works like a connection of a local client. */
import { MalformedBytesError } from '../../base/bytes.ts';
import type { SlotMap } from '../../base/slots.ts';
import { keepReceived } from '../../replication/peers/length-prefix.ts';
import type { ShardLink, ShardLinkEvents } from '../../replication/peers/shard-link.ts';
import { outcomeBytes } from '../writes/forwarding.ts';
import { OpenProbes } from '../writes/open-probes.ts';
import type { ProbeCallback } from '../writes/open-probes.ts';
import type { ClientLink } from '../calls/command-service.ts';
import { Gate } from './gate.ts';
import { PING_MS, SILENCE_MS } from './limits.ts';
import { decodeMessage, isBlocking, messageParts, runOf } from './requests.ts';
import type { Message, Notice, ShardCallback, ShardOutcome, ShardRequest } from './requests.ts';
import type { ShardPart } from './shard-part.ts';
import type { LocalNode } from './local-node.ts';
import type { KeyNames } from '../../storage/keyspace/listeners/changed-keys.ts';
import type { ChangeListener } from '../channels/key-changes.ts';
import { spanOf } from '../runs/sent-run.ts';

/** Limit for the unsent bytes of a link, and for the replies of one pipeline. Further reads are rejected, and the sender repeats them. */
const LINK_REPLY_BYTES_MAX = 8 * 1024 * 1024;

interface ServedStream {
  readonly gate: Gate;
  open: number;
  isBlocked: boolean;
  /** This member has ended the wait, so the other one has to repeat the command. */
  isReleased: boolean;
  /** Since it last had no open request. */
  replyBytes: number;
}

export class LinkServer implements ShardLinkEvents, ChangeListener, ClientLink {
  readonly #link: ShardLink;
  readonly #node: LocalNode;
  readonly #shards: ShardPart;
  readonly #streams = new Map<number, ServedStream>();
  /** Open requests that aren't blocked. */
  #running = 0;
  #receivedAtMs: number;
  #sentNotice: Pick<Notice, 'leader' | 'isStopping' | 'zones'> | null = null;
  #sentMap: SlotMap | null = null;
  /** Changes of keys were dropped because the link was full. */
  #hasDroppedChanges = false;
  readonly #probes = new OpenProbes();
  /** The number of the last probe; null unless the other member answers them. */
  #probed: number | null = null;
  isClosed = false;

  constructor(link: ShardLink, node: LocalNode, shards: ShardPart) {
    this.#link = link;
    this.#node = node;
    this.#shards = shards;
    this.#receivedAtMs = node.clock.monotonicMs();
    this.notify(true);
  }

  /** Sends a notice if something has changed. Claims can be long, so they are sent only when the other member needs them. */
  notify(withClaims = false): void {
    const { number, leader, isStopping, sharedMap: map } = this.#shards;
    const hasClaims = withClaims && map !== this.#sentMap;
    const [sent, zones] = [this.#sentNotice, this.#node.zones.ofShard];
    if (!hasClaims && sent?.leader === leader && sent.isStopping === isStopping && sent.zones === zones) return;
    this.#sentNotice = { leader, isStopping, zones };
    if (hasClaims) this.#sentMap = map;
    const claims = hasClaims ? map.claims : [];
    this.#send({
      type: 'notice',
      notice: { shard: number, leader, isStopping, claims, zones, sendsChanges: true, takesRuns: true, sendsProbes: true },
    });
  }

  changed(names: KeyNames): void {
    const isFull = this.#link.waitingBytes >= LINK_REPLY_BYTES_MAX;
    if (!isFull) this.#send({ type: 'changes', names: this.#hasDroppedChanges ? null : names });
    this.#hasDroppedChanges = isFull;
  }

  probe(done: ProbeCallback): void {
    if (this.#probed === null || this.isClosed) {
      done(!this.isClosed);
      return;
    }
    this.#probed += 1;
    this.#send({ type: 'probe', number: this.#probed });
    this.#probes.add(this.#probed, (isAlive) => {
      if (!isAlive) this.releaseWaiting();
      done(isAlive);
    });
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    this.#probes.tick();
    if (nowMs - this.#receivedAtMs >= SILENCE_MS) this.#link.destroy();
    else if (this.#hasDroppedChanges) this.changed(null);
  }

  /** The other member repeats its blocked commands: elsewhere if this one is stopping, and later if it is silent itself. */
  releaseWaiting(): void {
    this.notify();
    for (const stream of this.#streams.values()) {
      if (!stream.isBlocked || stream.isReleased) continue;
      stream.isReleased = true;
      stream.gate.stopWaiting('timeout');
    }
  }

  onMessage(bytes: Buffer): void {
    this.#receivedAtMs = this.#node.clock.monotonicMs();
    const message = decodeMessage(keepReceived(bytes), this.#node.catalog);
    switch (message.type) {
      case 'ping':
        this.#send(message);
        break;
      case 'probe':
        this.#probed ??= 0;
        this.#probes.answer(message.number, true);
        break;
      case 'request':
        this.#onRequest(message);
        break;
      case 'watch-changes':
        if (message.isWanted) this.#shards.changes.listen(this, false);
        else this.#shards.changes.forget(this);
        break;
      case 'stop-waiting':
        this.#streams.get(message.stream)?.gate.stopWaiting(message.reply);
        break;
      case 'close':
        this.#streams.get(message.stream)?.gate.close();
        this.#streams.delete(message.stream);
        break;
      default:
        throw new MalformedBytesError(`unexpected ${message.type} from another shard`);
    }
  }

  /** The pings of the other member wait behind its long request, so it gets answers without them. */
  onProgress(): void {
    const nowMs = this.#node.clock.monotonicMs();
    if (nowMs - this.#receivedAtMs < PING_MS) return;
    this.#receivedAtMs = nowMs;
    this.#send({ type: 'ping' });
  }

  onClosed(): void {
    this.isClosed = true;
    this.#shards.changes.forget(this);
    for (const { gate } of this.#streams.values()) gate.close();
    this.#streams.clear();
    this.#probes.failAll();
  }

  #onRequest({ id, stream: number, round, request }: Message & { readonly type: 'request' }): void {
    const stream = this.#streamOf(number);
    const { gate } = stream;
    const mayBlock = isBlocking(request);
    const count = runOf(request)?.count ?? 1;
    // WAIT can take for ever, and gets no answer if its stream is closed.
    const running = mayBlock || request.type === 'replicas' ? 0 : count;
    // A full member defers requests, so that they use memory on the sender instead. Each link may still run one at a time: otherwise, two
    // members that are full of requests for each other would wait for ever.
    const isCrowded = this.#node.admission.isFullLocally && this.#running > 0 && request.type !== 'shard';
    const answer: ShardCallback = (given, part) => {
      const isReleased = stream.isReleased && mayBlock && given.type === 'replied' && given.reply.type === 'null-array';
      const outcome: ShardOutcome = isReleased ? { type: 'deferred', repeated: gate.repeatedOf(request) } : this.#signed(given);
      if (outcome.type === 'deferred' || request.type === 'describe' || request.type === 'covering') this.notify(true);
      stream.open -= part?.count ?? count;
      stream.replyBytes = stream.open === 0 ? 0 : stream.replyBytes + (outcome.type === 'replied' ? outcomeBytes(outcome) : 0);
      if (mayBlock) stream.isBlocked = stream.isReleased = false;
      this.#running -= part?.count ?? running;
      this.#send(part ? { type: 'part', id, outcome, span: spanOf(part) } : { type: 'answer', id, outcome });
    };
    stream.open += count;
    if (mayBlock) stream.isBlocked = true;
    this.#running += running;
    if (this.#shards.isStopping || isCrowded) gate.defer(round, answer);
    else gate.send(mayBlock ? request : this.#limited(request, stream), round, answer);
  }

  /** The client is connected to another member, which "this member" in a message must not seem to mean. */
  #signed(outcome: ShardOutcome): ShardOutcome {
    if (outcome.type === 'replied' || outcome.type === 'deferred') return outcome;
    return { ...outcome, message: `from ${this.#shards.name} of shard ${this.#shards.number}: ${outcome.message}` };
  }

  #streamOf(number: number): ServedStream {
    const known = this.#streams.get(number);
    if (known) return known;
    const stream = {
      gate: new Gate(this.#node, this.#node.connectLocally(this)),
      open: 0,
      isBlocked: false,
      isReleased: false,
      replyBytes: 0,
    };
    this.#streams.set(number, stream);
    return stream;
  }

  #limited(request: ShardRequest, stream: ServedStream): ShardRequest {
    if (request.type !== 'read' && request.type !== 'read-run') return request;
    const isCrowded = (): boolean => Math.max(stream.replyBytes, this.#link.waitingBytes) >= LINK_REPLY_BYTES_MAX;
    return { ...request, replyBytesMax: () => (isCrowded() ? 0 : (request.replyBytesMax?.() ?? 0)) };
  }

  #send(message: Message): void {
    if (!this.isClosed) this.#link.sendParts(messageParts(message));
  }
}
