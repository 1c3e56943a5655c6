/**
 * Serves `pods/portforward` over a web socket, with either of the two protocols that clients use. With
 * `SPDY/3.1+portforward.k8s.io`, which kubectl has used since 1.31, each connection has its own pair of streams. With
 * `v4.channel.k8s.io`, the first byte of each message identifies its channel.
 */
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import type { PodAccess } from './pod-access.ts';
import { SpdySession } from './spdy.ts';
import type { SpdyStream, SpdyStreamEvents } from './spdy.ts';
import { negotiatedProtocol, acceptWebSocket, NORMAL_CLOSURE, forward, sendOn } from './web-socket.ts';
import type { Upgrade } from './web-socket.ts';

const TUNNEL = 'SPDY/3.1+portforward.k8s.io';
const CHANNELS = 'v4.channel.k8s.io';

export interface Forwarding {
  readonly podAccess: PodAccess;
  readonly address: string;
  /** The ports from the query. With SPDY, each stream specifies its own port instead. */
  readonly ports: readonly number[];
}

/** @throws ApiFailure 400 if the client supports neither protocol */
export function forwardPorts(forwarding: Forwarding, upgrade: Upgrade): void {
  const protocol = negotiatedProtocol(upgrade, [TUNNEL, CHANNELS]);
  acceptWebSocket(upgrade, protocol, (webSocket) =>
    (protocol === TUNNEL ? openTunnel : openChannels)(forwarding, upgrade, webSocket),
  );
}

function openTunnel({ podAccess, address }: Forwarding, upgrade: Upgrade, webSocket: WebSocket): void {
  /** The error stream of each connection, by request id. The client opens it before the data stream. */
  const errorStreams = new Map<string, SpdyStream>();
  const targets = new Set<Socket>();
  const session = new SpdySession({
    send: (bytes) => webSocket.send(bytes),
    onError: () => webSocket.close(NORMAL_CLOSURE),
    onStream: (stream) => {
      const { streamtype, port = '', requestid = '' } = stream.headers;
      if (streamtype === 'error') {
        errorStreams.set(requestid, stream);
        return { onData: () => undefined, onEnd: () => undefined, onClose: () => errorStreams.delete(requestid) };
      }
      if (streamtype !== 'data' || !/^\d+$/.test(port)) return null;
      const target = podAccess.dial(address, Number(port));
      targets.add(target);
      target.on('close', () => targets.delete(target));
      return connectStreams(target, stream, (message) => {
        const errorStream = errorStreams.get(requestid);
        if (message !== null) errorStream?.write(Buffer.from(message));
        errorStream?.end();
      });
    },
  });
  webSocket.on('message', (message: Buffer) => session.take(message));
  webSocket.on('close', () => {
    session.close();
    for (const target of targets) target.destroy();
  });

  function connectStreams(target: Socket, stream: SpdyStream, finish: (message: string | null) => void): SpdyStreamEvents {
    forward(target, upgrade, stream.write);
    let failed: string | null = null;
    target.on('error', (error) => {
      failed = `an error occurred forwarding to the pod: dial tcp ${address}: ${error.message}`;
    });
    target.on('end', () => stream.end());
    target.on('close', () => {
      stream.end();
      finish(failed);
    });
    return { onData: (bytes) => target.write(bytes), onEnd: () => target.end(), onClose: () => target.destroy() };
  }
}

function openChannels({ podAccess, address, ports }: Forwarding, upgrade: Upgrade, webSocket: WebSocket): void {
  const targets: readonly Socket[] = ports.map((port, index) => {
    const [bytes, errors] = [2 * index, 2 * index + 1];
    for (const channel of [bytes, errors]) sendOn(webSocket, channel, Buffer.from([port & 0xff, port >> 8]));
    const target = podAccess.dial(address, port);
    forward(target, upgrade, (chunk) => sendOn(webSocket, bytes, chunk));
    target.on('error', (error) => sendOn(webSocket, errors, Buffer.from(error.message)));
    target.on('close', () => {
      if (targets.every(({ destroyed }) => destroyed)) webSocket.close(NORMAL_CLOSURE);
    });
    return target;
  });
  webSocket.on('message', (message: Buffer) => {
    const channel = message[0] ?? 0;
    if (channel % 2 === 0) targets[channel / 2]?.write(message.subarray(1));
  });
  webSocket.on('close', () => {
    for (const target of targets) target.destroy();
  });
}
