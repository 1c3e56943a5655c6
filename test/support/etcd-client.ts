/** A minimal etcd client. `make suite NAME=etcd` uses the real ones. */
import { connect } from 'node:http2';
import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import type { ConnectionOptions } from 'node:tls';
import * as api from '../../src/interfaces/etcd/messages/messages.ts';
import { decode, encode } from '../../src/interfaces/etcd/messages/protobuf.ts';
import type { Draft, MessageType } from '../../src/interfaces/etcd/messages/schema.ts';
import { ReceivedBytes } from './received-bytes.ts';

export class GrpcCall<Request extends object, Response extends object> {
  readonly stream: ClientHttp2Stream;
  readonly responses: Response[] = [];
  /** The error message; empty if the call succeeded. */
  readonly ended: Promise<string>;
  readonly #request: MessageType<Request>;

  constructor(stream: ClientHttp2Stream, request: MessageType<Request>, response: MessageType<Response>) {
    this.stream = stream;
    this.#request = request;
    const received = new ReceivedBytes();
    let status = 'the connection was lost';
    stream.on('data', (bytes: Buffer) => {
      received.add(bytes);
      while (received.unread.length >= 5 && received.unread.length >= 5 + received.unread.readUInt32BE(1)) {
        const end = 5 + received.unread.readUInt32BE(1);
        this.responses.push(decode(response, received.unread.subarray(5, end)));
        received.skip(end);
      }
    });
    const onHeaders = (headers: IncomingHttpHeaders): void => {
      if (headers['grpc-status'] !== undefined) status = decodeURIComponent(String(headers['grpc-message'] ?? ''));
    };
    stream
      .on('response', onHeaders)
      .on('trailers', onHeaders)
      .on('error', () => undefined);
    this.ended = new Promise((resolve) => stream.once('end', () => stream.close()).once('close', () => resolve(status)));
  }

  send(request: Draft<Request>): this {
    const frame = encode(this.#request, request, 5);
    frame.writeUInt32BE(frame.length - 5, frame.writeUInt8(0));
    this.stream.write(frame);
    return this;
  }
}

export class EtcdClient {
  readonly session: ClientHttp2Session;
  headers: Record<string, string> = {};

  /** @param ca if given, the client uses TLS */
  constructor(port: number, ca?: string, host = '127.0.0.1', tls: ConnectionOptions = {}) {
    this.session = connect(`${ca ? 'https' : 'http'}://${host}:${port}`, ca ? { ca, ...tls } : {}).on('error', () => undefined);
  }

  open<Request extends object, Response extends object>(
    path: string,
    request: MessageType<Request>,
    response: MessageType<Response>,
    signal?: AbortSignal,
  ) {
    const headers = { ':method': 'POST', ':path': `/etcdserverpb.${path}`, 'content-type': 'application/grpc', ...this.headers };
    return new GrpcCall(this.session.request(headers, signal && { signal }), request, response);
  }

  async call<Request extends object, Response extends object>(
    path: string,
    types: readonly [MessageType<Request>, MessageType<Response>],
    request: Draft<Request>,
  ): Promise<Response> {
    const call = this.open(path, ...types).send(request);
    call.stream.end();
    const error = await call.ended;
    if (error !== '') throw new Error(error);
    return call.responses[0]!;
  }

  async logIn(name: string, password: string): Promise<this> {
    const { token } = await this.call('Auth/Authenticate', [api.AuthenticateRequest, api.AuthenticateResponse], {
      name,
      password,
    });
    this.headers['token'] = token;
    return this;
  }

  async put(key: string, value: string, more: Draft<api.PutRequest> = {}): Promise<api.PutResponse> {
    return this.call('KV/Put', [api.PutRequest, api.PutResponse], { key: Buffer.from(key), value: Buffer.from(value), ...more });
  }

  async range(key: string, rangeEnd = '', more: Draft<api.RangeRequest> = {}): Promise<api.RangeResponse> {
    return this.call('KV/Range', [api.RangeRequest, api.RangeResponse], {
      key: Buffer.from(key),
      rangeEnd: Buffer.from(rangeEnd),
      ...more,
    });
  }

  watch(key: string, rangeEnd = '', more: Draft<api.WatchCreateRequest> = {}): GrpcCall<api.WatchRequest, api.WatchResponse> {
    const createRequest = { key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd), ...more };
    return this.open('Watch/Watch', api.WatchRequest, api.WatchResponse).send({ createRequest });
  }
}
