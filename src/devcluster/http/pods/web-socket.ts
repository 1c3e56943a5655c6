/** Accepts the WebSockets over which clients run commands and forward ports. */
import type { IncomingMessage } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import { WebSocketServer } from 'ws';
import type { WebSocket } from 'ws';
import { badRequest } from '../../model/failure.ts';

/** A larger message closes the connection. */
const MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

/** RFC 6455, section 7.4.1.  */
export const NORMAL_CLOSURE = 1000;

/** A request to upgrade its connection, and the bytes that followed it. */
export interface Upgrade {
  readonly incoming: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Buffer;
}

/** Returns the client's first protocol that is also in `ours`. @throws ApiFailure 400 if there is none */
export function negotiatedProtocol({ incoming: { headers } }: Upgrade, ours: readonly string[]): string {
  const offered = headers['sec-websocket-protocol'];
  const protocol = offered?.split(',').find((name) => ours.includes(name.trim()));
  if (protocol !== undefined) return protocol.trim();
  throw badRequest(`unable to upgrade: unsupported protocol: ${offered ?? headers.upgrade ?? 'nothing'}`);
}

/** Calls `serve` unless the handshake is invalid. */
export function acceptWebSocket(
  { incoming, socket, head }: Upgrade,
  protocol: string,
  serve: (webSocket: WebSocket) => void,
): void {
  const server = new WebSocketServer({ noServer: true, maxPayload: MESSAGE_BYTES_MAX });
  // The name of kubectl's tunnel has a slash, which RFC 6455 forbids and the library rejects. So the library never sees the protocols.
  delete incoming.headers['sec-websocket-protocol'];
  server.on('headers', (headers) => headers.push(`Sec-WebSocket-Protocol: ${protocol}`));
  // After an error, the socket closes.
  server.handleUpgrade(incoming, socket, head, (webSocket) => serve(webSocket.on('error', () => undefined)));
}

/** Passes each chunk to `send`, and pauses the source while the client reads too slowly. */
export function forward(source: Readable, { socket }: Upgrade, send: (chunk: Buffer) => void): void {
  source.on('data', (chunk: Buffer) => {
    send(chunk);
    if (!socket.writableNeedDrain) return;
    source.pause();
    socket.once('drain', () => source.resume());
  });
}

/** In the protocols `*.channel.k8s.io`, the first byte of a message identifies its channel. */
export function sendOn(webSocket: WebSocket, channel: number, bytes: Buffer): void {
  webSocket.send(Buffer.concat([Buffer.from([channel]), bytes]));
}
