/** A client's call, with one request or a stream of them. It limits the memory used by requests and by unread responses. */
import type { Readable } from 'node:stream';
import type { NodeLimits } from '../../../api/node-settings.ts';
import { NO_BYTES } from '../messages/schema.ts';
import type { Draft } from '../messages/schema.ts';
import { CODES, EtcdError, TOO_MANY_REQUESTS } from '../store/errors.ts';
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/clock.ts';
import { SecretError } from '../../../member/settings/secrets.ts';
import { ANONYMOUS_MESSAGE_BYTES_MAX, MESSAGE_BYTES_MAX, STALLED_MS_MAX, STREAM_UNREAD_BYTES_MAX } from './limits.ts';
import type { Call, Client, Method } from './method.ts';
import type { Transport } from './transports.ts';
import type { MemoryBudget } from '../../../base/memory/budget.ts';
import type { Holder } from '../../../base/memory/holders.ts';
import type { Reader } from '../../../base/memory/reply-room.ts';

/** What all calls of a server share. */
export interface Load {
  readonly clock: Clock;
  readonly limits: NodeLimits;
  readonly memory: MemoryBudget;
  /** A call removes itself when it is closed. */
  readonly calls: Set<ServerCall>;
  /** Size of the requests that are being received or handled. */
  requestBytes: number;
  /** Reports an unexpected error. */
  readonly onBug: (error: unknown) => void;
}

export class ServerCall implements Call, Reader {
  readonly client: Client;
  onDrained: () => void = () => undefined;
  onClosed: () => void = () => undefined;
  readonly #method: Method;
  readonly #input: Readable;
  readonly #transport: Transport;
  readonly #load: Load;
  /** The bytes from `#start` to `#end` are received and not parsed yet. */
  #received = NO_BYTES;
  #start = 0;
  #end = 0;
  #hasInputEnded = false;
  #requests = 0;
  #handling = 0;
  #unreadBytes = 0;
  /** When the server started waiting for the client. */
  #waitingSinceMs: number;
  #isEnded = false;

  constructor(method: Method, input: Readable, transport: Transport, client: Client, load: Load) {
    this.client = client;
    this.#method = method;
    this.#input = input;
    this.#transport = transport;
    this.#load = load;
    this.#waitingSinceMs = load.clock.monotonicMs();
    transport.output.once('close', () => this.#onClosed());
    input.on('data', (bytes: Buffer) => this.#onData(bytes));
    input.once('end', () => {
      this.#hasInputEnded = true;
      this.#proceed();
    });
  }

  get holder(): Holder {
    return { bytes: this.#unreadBytes + this.#end - this.#start, end: () => this.disconnectSlowReader() };
  }

  unreadBytes(): number {
    return this.#transport.output.destroyed ? 0 : this.#unreadBytes;
  }

  disconnectSlowReader(): void {
    this.#transport.output.destroy(new Error('the member is short of memory'));
  }

  get isStream(): boolean {
    return this.#method.stream !== undefined;
  }

  get isClosed(): boolean {
    const { output } = this.#transport;
    return this.#isEnded || output.destroyed || output.writableEnded || output.closed;
  }

  get isBlocked(): boolean {
    return this.#unreadBytes >= STREAM_UNREAD_BYTES_MAX || !this.hasRoomFor(STREAM_UNREAD_BYTES_MAX);
  }

  #addRequest(bytes: number): void {
    this.#load.requestBytes += bytes;
    this.#load.memory.add('requests', bytes);
  }

  /** Ignores white space after a JSON request. A gRPC message starts with a zero byte. */
  get #hasPartialRequest(): boolean {
    return this.#received.subarray(this.#start, this.#end).some((byte) => byte === 0 || byte > 0x20);
  }

  hasRoomFor(bytes: number): boolean {
    return this.#load.memory.replies.hasRoomFor(bytes);
  }

  send(response: Draft<object>): void {
    if (this.isClosed) return;
    const bytes = this.#transport.format(this.#method.response, response);
    if (this.#unreadBytes === 0) this.#waitingSinceMs = this.#load.clock.monotonicMs();
    this.#addUnread(bytes.length);
    this.#transport.begin();
    this.#transport.output.write(bytes, () => this.#onRead(bytes.length));
    if (!this.isStream) this.end(null);
    this.#load.memory.replies.onAdded(bytes.length);
  }

  end(error: EtcdError | null): void {
    if (this.isClosed) return;
    if (this.#unreadBytes === 0) this.#waitingSinceMs = this.#load.clock.monotonicMs();
    this.client.onEnded(error);
    this.#dropInput();
    this.#transport.end(error);
    this.#input.resume();
  }

  /** Call regularly. */
  closeIfStalled(nowMs: number): void {
    const awaitsRequest = this.#handling === 0 && (!this.isStream || this.#hasPartialRequest);
    const isWaiting = awaitsRequest || this.#unreadBytes > 0 || this.#isEnded;
    if (isWaiting && nowMs - this.#waitingSinceMs >= STALLED_MS_MAX)
      this.#transport.output.destroy(new Error('the client has stalled'));
  }

  #addUnread(bytes: number): void {
    this.#unreadBytes += bytes;
    const { replies } = this.#load.memory;
    if (this.#unreadBytes > 0) replies.readers.add(this);
    else replies.readers.delete(this);
  }

  #onRead(bytes: number): void {
    if (!this.#load.calls.has(this)) return;
    this.#addUnread(-bytes);
    this.#waitingSinceMs = this.#load.clock.monotonicMs();
    if (this.#unreadBytes > 0) return;
    this.#load.memory.replies.proceed();
    this.onDrained();
    this.#proceed();
  }

  #onClosed(): void {
    if (!this.#isEnded) this.client.onEnded('cancelled');
    this.#dropInput();
    this.#addUnread(-this.#unreadBytes);
    this.#load.calls.delete(this);
    this.onClosed();
  }

  #dropInput(): void {
    this.#isEnded = true;
    this.#addRequest(this.#start - this.#end);
    [this.#received, this.#start, this.#end] = [NO_BYTES, 0, 0];
  }

  /** Copies the bytes, because a small chunk would keep the socket's whole read buffer in memory. */
  #onData(bytes: Buffer): void {
    if (this.#isEnded) return;
    const waiting = this.#end - this.#start;
    if (waiting === 0 && this.#unreadBytes === 0) this.#waitingSinceMs = this.#load.clock.monotonicMs();
    if (this.#end + bytes.length > this.#received.length) {
      const grown = Buffer.allocUnsafe(2 * waiting + bytes.length);
      this.#received.copy(grown, 0, this.#start, this.#end);
      [this.#received, this.#start, this.#end] = [grown, 0, waiting];
    }
    this.#end += bytes.copy(this.#received, this.#end);
    this.#addRequest(bytes.length);
    const { requestBytes, limits, memory } = this.#load;
    if (requestBytes > limits.requestBytesMax || (requestBytes > memory.grantedBytes && memory.freeBytes < 0))
      this.end(TOO_MANY_REQUESTS);
    else this.#proceed();
  }

  /** Starts the requests that are complete, as far as the limits allow. */
  #proceed(): void {
    const { stream, isAnonymous } = this.#method;
    const bytesMax = isAnonymous ? ANONYMOUS_MESSAGE_BYTES_MAX : MESSAGE_BYTES_MAX;
    try {
      while (!this.isClosed) {
        const isBusy = stream
          ? this.#handling >= stream.requestsMax || this.#unreadBytes >= STREAM_UNREAD_BYTES_MAX
          : this.#requests > 0;
        if (isBusy) {
          if (this.#end > this.#start) this.#input.pause();
          return;
        }
        const waiting = this.#received.subarray(this.#start, this.#end);
        const isLast = this.#hasInputEnded && (!stream || stream.needsRequest === true || this.#hasPartialRequest);
        const length = this.#transport.measure(waiting, bytesMax) ?? (isLast ? waiting.length : null);
        if (length === null) break;
        this.#start += length;
        if (this.#start === this.#end) [this.#received, this.#start, this.#end] = [NO_BYTES, 0, 0];
        void this.#handle(waiting.subarray(0, length));
      }
      const hasWatches = stream?.isEndless === true && this.#requests > 0;
      if (this.#hasInputEnded && this.#handling === 0 && !hasWatches) this.end(null);
      else this.#input.resume();
    } catch (error) {
      this.#fail(error);
    }
  }

  async #handle(bytes: Buffer): Promise<void> {
    this.#requests += 1;
    this.#handling += 1;
    try {
      if (this.isStream) this.client.checkCredentials();
      await this.#method.handle(this.#transport.parse(this.#method.request, bytes), this);
    } catch (error) {
      this.#fail(error);
    }
    this.#handling -= 1;
    this.#addRequest(-bytes.length);
    this.#proceed();
  }

  #fail(error: unknown): void {
    this.end(errorFor(error, this.#load));
  }
}

/** The error to send to the client. */
export function errorFor(error: unknown, { onBug }: Load): EtcdError {
  if (error instanceof EtcdError) return error;
  if (error instanceof MalformedBytesError) return new EtcdError(CODES.invalidArgument, `quorate: ${error.message}`);
  if (error instanceof SecretError) return new EtcdError(CODES.unavailable, 'quorate: this member cannot read its passwords');
  onBug(error);
  return new EtcdError(CODES.internal, 'quorate: internal error; see the log of this member');
}
