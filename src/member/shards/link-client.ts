/** A connection to a member of another shard, shared by all clients of this member. */
import { MalformedBytesError } from '../../base/bytes.ts';
import type { BytePart } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { RequestMap } from '../../base/request-map.ts';
import { keepReceived } from '../../replication/peers/length-prefix.ts';
import type { ShardLink, ShardLinkEvents } from '../../replication/peers/shard-link.ts';
import type { PeerNetwork } from '../ports.ts';
import { CONNECT_MS, PING_MS, SILENCE_MS } from './limits.ts';
import { decodeMessage, DEFERRED, isBlocking, isRepeatable, messageParts, runOf } from './requests.ts';
import type { Message, Notice, ShardCallback, ShardOutcome, ShardRequest, Stream } from './requests.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import type { KeyChanges } from '../channels/key-changes.ts';
import { Unanswered, WHOLE } from '../runs/sent-run.ts';

export interface LinkParts {
  readonly network: PeerNetwork;
  readonly clock: Clock;
  readonly catalog: Catalog;
  readonly changes: KeyChanges;
}

export class LinkClient implements ShardLinkEvents {
  readonly member: string;
  /** The latest one; null until the connection is open. */
  notice: Notice | null = null;
  isClosed = false;
  /** Whether the other member sends the changes of its keys. */
  isWatching = false;
  readonly #changes: KeyChanges;
  readonly #catalog: Catalog;
  readonly #clock: Clock;
  readonly #link: ShardLink | null;
  readonly #changed: (notice: Notice | null) => void;
  readonly #open = new RequestMap<
    number,
    {
      readonly request: ShardRequest;
      readonly stream: number;
      readonly done: ShardCallback;
      readonly parts: Unanswered | undefined;
    }
  >();
  /** The messages of all clients in one turn of the event loop leave in one system call. */
  #unsent: BytePart[][] = [];
  #requests = 0;
  #streams = 0;
  #heardAtMs: number;
  #pingedAtMs = 0;

  /** @param changed called with each notice, and with null once the connection is closed */
  constructor(member: string, { network, clock, catalog, changes }: LinkParts, changed: (notice: Notice | null) => void) {
    this.#catalog = catalog;
    this.#changes = changes;
    this.member = member;
    this.#clock = clock;
    this.#changed = changed;
    this.#heardAtMs = clock.monotonicMs();
    this.#link = network.dialShard(member, this);
    this.isClosed = this.#link === null;
  }

  get isUsable(): boolean {
    return !this.isClosed && this.notice?.isStopping === false;
  }

  get isIdle(): boolean {
    return this.#open.size === 0;
  }

  /** Asks for the changes of keys while this member's clients need them. */
  updateWatch(): void {
    const isWanted = this.#changes.wantsAllShards && this.notice !== null;
    if (isWanted !== this.isWatching) this.#send({ type: 'watch-changes', isWanted });
    this.isWatching = isWanted;
  }

  openStream(): Stream {
    const stream = (this.#streams += 1);
    return {
      send: (request, round, done) => this.#request(stream, request, round, done),
      stopWaiting: (reply) => this.#send({ type: 'stop-waiting', stream, reply }),
      close: () => {
        this.#send({ type: 'close', stream });
        for (const [id, open] of this.#open.entries()) if (open.stream === stream) this.#finish(id, GONE);
      },
    };
  }

  #request(stream: number, request: ShardRequest, round: number, done: ShardCallback): void {
    const run = runOf(request);
    const id = (this.#requests += 1);
    this.#open.set(id, { request, stream, done, parts: run && new Unanswered(run) });
    this.#send({ type: 'request', id, stream, round, request });
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    if (nowMs - this.#heardAtMs >= (this.notice ? SILENCE_MS : CONNECT_MS)) this.close();
    else if (this.notice && nowMs - this.#pingedAtMs >= PING_MS) {
      this.#pingedAtMs = nowMs;
      this.#send({ type: 'ping' });
    }
  }

  close(): void {
    this.#link?.destroy();
    this.onClosed();
  }

  onMessage(bytes: Buffer): void {
    this.#heardAtMs = this.#clock.monotonicMs();
    const message = decodeMessage(keepReceived(bytes), this.#catalog);
    if (message.type === 'answer') this.#finish(message.id, message.outcome);
    else if (message.type === 'part') this.#finish(message.id, message.outcome, message.span);
    else if (message.type === 'notice') this.#onNotice(message.notice);
    else if (message.type === 'probe') this.#send(message);
    else if (message.type === 'changes') this.#changes.publish(message.names, false);
    else if (message.type !== 'ping') throw new MalformedBytesError(`unexpected ${message.type} from another shard`);
  }

  #onNotice(notice: Notice): void {
    if (!this.notice && notice.sendsProbes) this.#send({ type: 'probe', number: 0 });
    this.notice = notice;
    this.#changed(notice);
  }

  onProgress(): void {
    this.#heardAtMs = this.#clock.monotonicMs();
  }

  onClosed(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#changed(null);
    const message = `the connection to ${this.member} was lost`;
    for (const [id, { request }] of this.#open.entries()) {
      if (!isRepeatable(request)) this.#finish(id, { type: 'unknown', message });
      // XREAD would silently miss the entries that were added in between.
      else this.#finish(id, isBlocking(request) ? { type: 'refused', code: 'LOADING', message } : DEFERRED);
    }
  }

  #finish(id: number, outcome: ShardOutcome, span = WHOLE): void {
    const open = this.#open.get(id);
    const parts = open?.parts?.take(span);
    if (open?.parts?.isEmpty !== false) this.#open.take(id);
    if (parts) for (const part of parts) open?.done(outcome, part);
    else open?.done(outcome);
  }

  #send(message: Message): void {
    if (!this.isClosed && this.#unsent.push(messageParts(message)) === 1) this.#clock.schedule(0, this.#flush);
  }

  readonly #flush = (): void => {
    const unsent = this.#unsent;
    this.#unsent = [];
    if (!this.isClosed) for (const parts of unsent) this.#link?.sendParts(parts);
  };
}

const GONE: ShardOutcome = { type: 'unknown', message: 'the client is gone' };
