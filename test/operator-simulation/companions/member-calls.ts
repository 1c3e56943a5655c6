/** The production HTTP client of a companion, connected to the production routes of a member by sockets on virtual time. */
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import { Duplex } from 'node:stream';
import { MemberClient } from '../../../src/backup/archive/member-client.ts';
import type { Clock } from '../../../src/base/clock.ts';
import { parseAddress } from '../../../src/tools/cli/option-values.ts';
import type { StorageNode } from '../../../src/member/storage-node.ts';
import type { NodeBuild } from '../builds.ts';
import { ADMIN_TOKEN } from '../members.ts';
import type { Members } from '../members.ts';

const TRAVEL_MS = 1;
const REQUEST_MS = 10_000;

/** One end of a connection. */
class Socket extends Duplex {
  other: Socket | null = null;
  readonly #clock: Clock;
  #timeoutMs = 0;
  #cancelTimeout: () => void = () => undefined;

  /** @param clock of the process that has this end */
  constructor(clock: Clock) {
    super({ allowHalfOpen: false });
    this.#clock = clock;
  }

  setTimeout(timeoutMs: number): this {
    this.#timeoutMs = timeoutMs;
    this.#cancelTimeout();
    if (timeoutMs > 0 && !this.destroyed) this.#cancelTimeout = this.#clock.schedule(timeoutMs, () => this.emit('timeout'));
    return this;
  }

  /** Null ends the connection. */
  receive(bytes: Buffer | null): void {
    this.#clock.schedule(TRAVEL_MS, () => {
      if (this.destroyed) return;
      this.setTimeout(this.#timeoutMs);
      this.push(bytes);
      if (bytes === null) this.other = null;
    });
  }

  override _read(): void {
    // The other end pushes.
  }

  override _write(bytes: Buffer, _encoding: string, written: () => void): void {
    this.other?.receive(Buffer.from(bytes));
    written();
  }

  override _final(ended: () => void): void {
    this.#hangUp();
    ended();
  }

  override _destroy(error: Error | null, destroyed: (error: Error | null) => void): void {
    this.#cancelTimeout();
    this.#hangUp();
    destroyed(error);
  }

  #hangUp(): void {
    this.other?.receive(null);
    this.other = null;
  }
}

const servers = new WeakMap<StorageNode, Server>();

function connect(members: Members, name: string, clock: Clock): Socket {
  const socket = new Socket(clock);
  const process = members.running(name)?.machine.process;
  const node = process?.node;
  if (!process || !node) {
    clock.schedule(TRAVEL_MS, () => socket.destroy(new Error('connection refused')));
    return socket;
  }
  const build = process.build as NodeBuild;
  const server =
    servers.get(node) ?? createServer(build.buildApp(members.backendOf(node, build), new build.OpenConnections(), REQUEST_MS));
  servers.set(node, server);
  const accepted = new Socket(members.clockOf(process));
  socket.other = accepted;
  accepted.other = socket;
  socket.once(
    'close',
    members.onEnd(process, () => socket.receive(null)),
  );
  server.emit('connection', accepted);
  return socket;
}

/** @param address as the operator passes it to a companion */
export function memberAt(members: Members, address: string, clock: Clock): MemberClient {
  const parsed = parseAddress(address);
  const [name = ''] = parsed.host.split('.');
  // The client passes all of this on to `http.request`.
  const target = {
    ...parsed,
    createConnection: ({ timeout }: { readonly timeout: number }) => connect(members, name, clock).setTimeout(timeout),
  };
  return new MemberClient(parsed, { token: () => ADMIN_TOKEN, authorities: null, addresses: () => target });
}
