/** The process that stands in for a member while its thread waits for the disk (stand-in.ts). */
import type { Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import type { NodeStatus } from '../api/node-status.ts';
import type { SignOfLife } from '../replication/peers/sign-of-life.ts';

/** What the process needs to know, as the first line of its input. Each further line has the time for which the member has been blocked, and the input ends with the block. */
export interface StandInOrder {
  readonly status: NodeStatus;
  readonly tls: SecureContextOptions | undefined;
  readonly signsOfLife: readonly SignOfLife[];
  /** After this time, the member is no longer ready. */
  readonly readyMs: number;
  /** A member that reports nothing for this long has a dead disk, so its probes get no answer. */
  readonly silenceMsMax: number;
}

/**
 * It answers `/healthz`, `/readyz` and `/status`, and passes other requests to the member once that runs again. It is started from its
 * own text, which takes a tenth of the time and memory of our program. So it can use nothing else from this file.
 */
export function standInProgram(): void {
  const net = process.getBuiltinModule('node:net');
  const tls = process.getBuiltinModule('node:tls');
  const LISTENING_DESCRIPTOR = 3;
  /** Each can hold 128 KiB. Above this, the oldest is closed, so that nobody can lock out the kubelet (rule S19). */
  const CONNECTIONS_MAX = 64;
  const REQUEST_MS_MAX = 10_000;
  const SIGN_EVERY_MS = 500;
  const TLS_HANDSHAKE = 0x16;
  /** A request with `?confirm=true` needs the other members, so it waits. */
  const PROBE = /^GET (\/healthz|\/readyz|\/status)(?:\?(?!\S*confirm=true)\S*)? HTTP\/1\.[01]\r\n/;
  let [blockedMs, reportedAtMs, hasResumed] = [0, performance.now(), false];
  const open = new Set<Socket>();
  const held = new Map<Socket, string>();

  const answerOf = (path: string, { status, readyMs }: StandInOrder): readonly [string, string, string] => {
    const ready = status.ready && blockedMs < readyMs;
    const readyReason =
      ready === status.ready ? status.readyReason : `waiting for its disk for ${Math.floor(blockedMs / 1000)} s`;
    if (path === '/status') return ['200 OK', 'application/json', JSON.stringify({ ...status, ready, readyReason, blockedMs })];
    if (path === '/healthz') return ['200 OK', 'text/plain', 'ok\n'];
    return [ready ? '200 OK' : '503 Service Unavailable', 'text/plain', `${readyReason}\n`];
  };

  /** The connection ends with this request, so that no client keeps this process alive. */
  const forward = (client: Socket, request: string): void => {
    const { localAddress: host, localPort: port } = client;
    if (host === undefined || port === undefined) return void client.destroy();
    // The other end is the socket on which this connection has arrived.
    const member =
      client instanceof tls.TLSSocket ? tls.connect({ host, port, rejectUnauthorized: false }) : net.connect(port, host);
    member.on('error', () => client.destroy()).write(request.replace('\r\n', '\r\nConnection: close\r\n'), 'latin1');
    client.on('close', () => member.destroy());
    client.on('finish', () => client.setTimeout(REQUEST_MS_MAX));
    client.pipe(member).pipe(client);
  };

  const receive = (client: Socket, order: StandInOrder): void => {
    client.on('error', () => client.destroy()).on('timeout', () => client.destroy());
    client.setTimeout(REQUEST_MS_MAX).once('data', (bytes: Buffer) => {
      client.pause().setTimeout(0);
      const request = bytes.toString('latin1');
      const path = PROBE.exec(request)?.[1];
      if (bytes[0] === TLS_HANDSHAKE && order.tls && !(client instanceof tls.TLSSocket)) {
        client.unshift(bytes);
        receive(new tls.TLSSocket(client, { isServer: true, ...order.tls }), order);
      } else if (hasResumed) forward(client, request);
      else if (path === undefined || performance.now() - reportedAtMs > order.silenceMsMax)
        held.set(
          client.on('close', () => held.delete(client)),
          request,
        );
      else {
        const [code, type, body] = answerOf(path, order);
        const headers = `Content-Type: ${type}; charset=utf-8\r\nContent-Length: ${Buffer.byteLength(body)}\r\nConnection: close`;
        client.setTimeout(REQUEST_MS_MAX).resume().end(`HTTP/1.1 ${code}\r\n${headers}\r\n\r\n${body}`);
      }
    });
  };

  const sendSign = ({ host, port, usesTls, hex }: SignOfLife, order: StandInOrder): void => {
    // The member has checked the name at this address.
    const peer = usesTls
      ? tls.connect({ host, port, ...order.tls, checkServerIdentity: () => undefined })
      : net.connect(port, host);
    peer.on('error', () => peer.destroy()).setTimeout(order.silenceMsMax, () => peer.destroy());
    peer.unref().resume().write(hex, 'hex');
  };

  const server = net.createServer((client) => {
    const [oldest] = open.add(client.on('close', () => open.delete(client)));
    if (oldest && open.size > CONNECTIONS_MAX) open.delete(oldest.destroy());
  });
  const input = process.getBuiltinModule('node:readline').createInterface({ input: process.stdin });
  input.once('line', (first) => {
    const order = JSON.parse(first) as StandInOrder;
    server.on('connection', (client) => receive(client, order)).listen({ fd: LISTENING_DESCRIPTOR });
    let signedAtMs = -Infinity;
    input.on('line', (line) => {
      [blockedMs, reportedAtMs] = [Number(line), performance.now()];
      if (reportedAtMs - signedAtMs < SIGN_EVERY_MS) return;
      signedAtMs = reportedAtMs;
      for (const sign of order.signsOfLife) sendSign(sign, order);
    });
  });
  input.on('close', () => {
    hasResumed = true;
    server.close();
    for (const [client, request] of held) forward(client, request);
  });
}
