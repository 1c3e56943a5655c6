/** The two wire formats of a call: gRPC (grpc.io, PROTOCOL-HTTP2.md), and the JSON of etcd's gateway. */
import type { ServerHttp2Stream } from 'node:http2';
import type { Writable } from 'node:stream';
import { fromJson, toJson } from '../messages/json.ts';
import { decode, encode } from '../messages/protobuf.ts';
import type { MessageType } from '../messages/schema.ts';
import { CODES, EtcdError, REQUEST_TOO_LARGE } from '../store/errors.ts';
import { MalformedBytesError } from '../../../base/bytes.ts';
import { MESSAGE_ITEMS_MAX } from './limits.ts';

export interface Transport {
  /** The stream to the client. */
  readonly output: Writable;
  /** The length of the first message in the bytes; null until it is complete. @throws EtcdError */
  measure(bytes: Buffer, bytesMax: number): number | null;
  /** @param bytes a message, or what is left at the end of the input @throws MalformedBytesError */
  parse(type: MessageType<object>, bytes: Buffer): object;
  format(type: MessageType<object>, message: object): Buffer;
  /** Call before each write to `output`. */
  begin(): void;
  /** Call once. */
  end(error: EtcdError | null): void;
}

const FRAME_HEAD_BYTES = 5;
const GRPC_HEADERS = { ':status': 200, 'content-type': 'application/grpc' };

export class GrpcTransport implements Transport {
  readonly output: ServerHttp2Stream;

  constructor(stream: ServerHttp2Stream) {
    this.output = stream;
  }

  measure(bytes: Buffer, bytesMax: number): number | null {
    if (bytes.length < FRAME_HEAD_BYTES) return null;
    if (bytes[0] !== 0) throw new EtcdError(CODES.unimplemented, 'quorate: compressed messages are not supported');
    const length = FRAME_HEAD_BYTES + bytes.readUInt32BE(1);
    if (length > bytesMax) throw REQUEST_TOO_LARGE;
    return bytes.length >= length ? length : null;
  }

  parse(type: MessageType<object>, bytes: Buffer): object {
    if (this.measure(bytes, Infinity) === null) throw new MalformedBytesError('the request is incomplete');
    return decode(type, bytes.subarray(FRAME_HEAD_BYTES), MESSAGE_ITEMS_MAX);
  }

  format(type: MessageType<object>, message: object): Buffer {
    const frame = encode(type, message, FRAME_HEAD_BYTES);
    frame.writeUInt32BE(frame.length - FRAME_HEAD_BYTES, frame.writeUInt8(0));
    return frame;
  }

  begin(): void {
    if (!this.output.headersSent) this.output.respond(GRPC_HEADERS, { waitForTrailers: true });
  }

  end(error: EtcdError | null): void {
    const stream = this.output;
    const escaped = error?.message.replace(/[^ -$&-~]+/g, (text) => Buffer.from(text).toString('hex').replace(/../g, '%$&'));
    const status = error ? { 'grpc-status': error.code, 'grpc-message': escaped } : { 'grpc-status': 0 };
    if (!stream.headersSent) stream.respond({ ...GRPC_HEADERS, ...status }, { endStream: true });
    else stream.once('wantTrailers', () => stream.sendTrailers(status)).end();
  }
}

/** The same mapping as in grpc-gateway. */
const HTTP_STATUSES: Readonly<Record<number, number>> = {
  [CODES.notFound]: 404,
  [CODES.permissionDenied]: 403,
  [CODES.resourceExhausted]: 429,
  [CODES.unimplemented]: 501,
  [CODES.internal]: 500,
  [CODES.unavailable]: 503,
  [CODES.unauthenticated]: 401,
};

const [QUOTE, BACKSLASH, OPENING_BRACE, CLOSING_BRACE] = Buffer.from('"\\{}');

export class JsonTransport implements Transport {
  readonly output: Writable;
  readonly #respond: (status: number) => void;
  readonly #isStream: boolean;
  #hasBegun = false;
  /** The state of the search for the end of the current message. */
  #search = { at: 0, depth: 0, isInString: false };

  /** @param respond sends the headers */
  constructor(output: Writable, respond: (status: number) => void, isStream: boolean) {
    this.output = output;
    this.#respond = respond;
    this.#isStream = isStream;
  }

  measure(bytes: Buffer, bytesMax: number): number | null {
    const search = this.#search;
    for (; search.at < bytes.length; search.at += 1) {
      if (search.at >= bytesMax) throw REQUEST_TOO_LARGE;
      const byte = bytes[search.at];
      if (byte === QUOTE) search.isInString = !search.isInString;
      else if (search.isInString) search.at += byte === BACKSLASH ? 1 : 0;
      else if (byte === OPENING_BRACE) search.depth += 1;
      else if (byte === CLOSING_BRACE && (search.depth -= 1) <= 0) {
        this.#search = { at: 0, depth: 0, isInString: false };
        return search.at + 1;
      }
    }
    return null;
  }

  parse(type: MessageType<object>, bytes: Buffer): object {
    return fromJson(type, bytes.toString().trim() || '{}', MESSAGE_ITEMS_MAX);
  }

  format(type: MessageType<object>, message: object): Buffer {
    const json = toJson(type, message);
    return Buffer.from(this.#isStream ? `${JSON.stringify({ result: json })}\n` : JSON.stringify(json));
  }

  begin(status = 200): void {
    if (!this.#hasBegun) this.#respond(status);
    this.#hasBegun = true;
  }

  /** Errors have the fields of both etcd 3.5 and 3.6, because clients read one or the other. */
  end(error: EtcdError | null): void {
    const status = error ? (HTTP_STATUSES[error.code] ?? 400) : 200;
    this.begin(status);
    if (error) {
      const { code, message } = error;
      const json = this.#isStream
        ? { error: { grpc_code: code, http_code: status, code, message } }
        : { error: message, code, message };
      this.output.end(`${JSON.stringify(json)}\n`);
    } else this.output.end();
  }
}
