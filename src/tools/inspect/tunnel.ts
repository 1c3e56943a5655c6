/**
 * A stream to a port of a pod, through the API server's port forwarding, over a WebSocket (`v4.channel.k8s.io`). The first byte
 * of a frame is the channel: 0 for data, 1 for errors. The first frame of each channel contains the port number in two bytes.
 */
import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import type { InterfaceName } from '../../api/interfaces.ts';
import type { Pod, StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import { PODS } from '../../system/kubernetes/resources.ts';
import { CommandError, EXIT_UNREACHABLE } from '../../system/command.ts';
import type { ApiServer } from './api-server.ts';
import { MissingPermissionError, permissionFor, UnknownUserError } from './rights.ts';
import { parseSpec, parseStatus, PORTS } from '../../api/storage-cluster.ts';
import { startTls } from '../../system/tls/connect.ts';

const PROTOCOL = 'v4.channel.k8s.io';
const BYTES = 0;
const ERRORS = 1;
const PORT_BYTES = 2;
const CONNECT_TIMEOUT_MS = 10_000;
/** Maximum size of the send buffer; if it is full, the writer waits. */
const UNSENT_BYTES_MAX = 4 * 1024 * 1024;
const UNSENT_POLL_MS = 10;

type Socket = Awaited<ReturnType<ApiServer['webSocket']>>;

/**
 * Opens a port of a member, with TLS if the cluster may require it. The certificate isn't verified: the tunnel is already
 * encrypted and ends inside the pod.
 * @param clientUsesTls the stream is for a client that starts TLS itself
 * @throws like `openTunnel`
 */
export async function openMemberPort(
  server: ApiServer,
  cluster: StoredStorageCluster,
  pod: Pod,
  port: 'client' | 'http' | InterfaceName,
  clientUsesTls = false,
): Promise<Duplex> {
  const [spec, status] = [parseSpec(cluster.spec), parseStatus(cluster.status)];
  const setting = port === 'http' ? 'http' : 'clients';
  const [wanted, loaded] = [spec.ok ? spec.value.tls[setting] : undefined, status.ok ? status.value.tls?.[setting] : undefined];
  const stream = await openTunnel(server, cluster.metadata.namespace ?? '', pod, PORTS[port]);
  const needsTls = loaded === 'Require' || (loaded === 'AcceptBoth' && wanted === 'Require');
  return needsTls && !clientUsesTls ? startTls(stream, { rejectUnauthorized: false }) : stream;
}

/** Resolves when the stream is open. @throws MissingPermissionError, CommandError */
export async function openTunnel(server: ApiServer, namespace: string, pod: Pod, port: number): Promise<Duplex> {
  const { name } = pod.metadata;
  const address = pod.status?.podIP ?? '';
  // Pods of a development cluster are local processes, so connect directly.
  if (address.startsWith('127.')) return openDirect(address, port, name);
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/portforward`;
  const query = { ports: String(port) };
  const signal = AbortSignal.timeout(CONNECT_TIMEOUT_MS);
  const socket = await server.webSocket(path, query, PROTOCOL, signal);
  socket.binaryType = 'arraybuffer';
  const stream = new TunnelStream(socket, (reason) => unreachable(name, port, reason));
  if (await isOpened(socket, signal)) return stream;
  stream.destroy();
  socket.close();
  if (signal.aborted) throw unreachable(name, port, `timed out after ${CONNECT_TIMEOUT_MS / 1000} s`);
  throw await refusalOf(server, path, query, namespace, name, port);
}

/** Like port forwarding, it connects from the address of the pod. */
function openDirect(host: string, port: number, name: string): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, localAddress: host, noDelay: true });
    const fail = (error: Error): void => reject(unreachable(name, port, error.message));
    socket.once('error', fail);
    socket.once('connect', () => {
      socket.off('error', fail);
      resolve(socket);
    });
  });
}

function isOpened(socket: Socket, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    socket.addEventListener('open', () => resolve(true));
    socket.addEventListener('error', () => resolve(false));
    socket.addEventListener('close', () => resolve(false));
    signal.addEventListener('abort', () => resolve(false), { once: true });
  });
}

/** A rejected WebSocket gives no reason, so repeat the request without the upgrade to get one. */
async function refusalOf(
  server: ApiServer,
  path: string,
  query: Readonly<Record<string, string>>,
  namespace: string,
  name: string,
  port: number,
): Promise<Error> {
  const answer = await server.ask({ method: 'GET', path, query, deadlineMs: CONNECT_TIMEOUT_MS });
  if (!answer.ok) return unreachable(name, port, answer.reason.message);
  const { status, body } = answer.value;
  if (status === 401) return new UnknownUserError();
  if (status === 403)
    return new MissingPermissionError(permissionFor('get', { resource: PODS, namespace, subresource: 'portforward' }));
  if (status === 404)
    return unreachable(name, port, 'the pod does not exist, or the API server does not support port forwarding');
  const said = typeof body === 'object' && body !== null && 'message' in body ? String(body.message) : `HTTP ${status}`;
  // Status 400 only means that the upgrade was missing, so the real reason is unknown.
  const unknown =
    'the API server or a proxy rejected the WebSocket without a reason ' +
    '(newer API servers need `create` on `pods/portforward` in addition to `get`)';
  return unreachable(name, port, status === 400 ? unknown : said);
}

function unreachable(name: string, port: number, reason: string): CommandError {
  return new CommandError(EXIT_UNREACHABLE, `port ${port} of ${name} cannot be reached: ${reason}`);
}

class TunnelStream extends Duplex {
  readonly #socket: Socket;
  /** Channels whose first frame, with the port number, has arrived. */
  readonly #begun = new Set<number>();

  constructor(socket: Socket, errorOf: (reason: string) => Error) {
    super({ allowHalfOpen: false });
    this.#socket = socket;
    socket.addEventListener('message', ({ data }) => {
      if (data instanceof ArrayBuffer) this.#take(Buffer.from(data), errorOf);
    });
    socket.addEventListener('close', () => this.push(null));
  }

  override _read(): void {
    // A WebSocket has no back-pressure for incoming data.
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    this.#socket.send(Buffer.concat([Buffer.from([BYTES]), chunk]));
    this.#whenSent(done);
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#socket.close();
    done();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#socket.close();
    done(error);
  }

  #whenSent(done: () => void): void {
    if (this.destroyed || this.#socket.bufferedAmount <= UNSENT_BYTES_MAX) done();
    else setTimeout(() => this.#whenSent(done), UNSENT_POLL_MS);
  }

  #take(frame: Buffer, errorOf: (reason: string) => Error): void {
    const channel = frame[0] ?? BYTES;
    const content = frame.subarray(this.#begun.has(channel) ? 1 : 1 + PORT_BYTES);
    this.#begun.add(channel);
    if (content.length === 0) return;
    if (channel === BYTES) this.push(content);
    // The kubelet reports here that nothing listens on the port or that the pod is gone.
    if (channel === ERRORS) this.destroy(errorOf(content.toString('utf8').trim()));
  }
}
