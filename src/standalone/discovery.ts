/**
 * Tells the `quorate serve` processes of a cluster where all members are. Each regularly exchanges its list with all others.
 * Nobody has to know its own address: a caller is where its call came from. An address is kept for as long as it works.
 */
import { once } from 'node:events';
import type { Server } from 'node:http';
import { isIP } from 'node:net';
import express from 'express';
import { Agent, request } from 'undici';
import * as z from 'zod';
import { addressText } from '../base/address-book.ts';
import type { Address } from '../base/address-book.ts';
import { errorMessage } from '../base/error-message.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { equalsInConstantTime } from '../system/constant-time.ts';
import { createHttpServer } from '../system/http-server.ts';
import { isLoopback } from './ports.ts';
import { memberAddress } from './store-folder.ts';
import type { MemberAddress } from './store-folder.ts';

const EXCHANGE_MS_MAX = 2000;
const MESSAGE_BYTES_MAX = 64 * 1024;

/** `own` are the members of the sender, and `others` those that it has just reached. */
const message = z.object({
  clusterId: z.string().nullable(),
  flags: z.string().array(),
  own: memberAddress.array(),
  others: memberAddress.array(),
});
type Message = z.output<typeof message>;

export interface ExchangeFailure {
  readonly message: string;
  /** The other side answered, and won't accept us. */
  readonly isRejected: boolean;
}

export interface DiscoveryParts {
  readonly secret: string;
  readonly bind: string;
  /** The given ones of those flags that all members need if one has them. */
  readonly flags: readonly string[];
  readonly own: readonly MemberAddress[];
  /** From the previous run. */
  readonly others: readonly MemberAddress[];
  readonly onChange: () => void;
}

export class Discovery {
  /** Null until a local member belongs to a cluster. */
  clusterId: string | null = null;
  readonly #parts: DiscoveryParts;
  readonly #others: Map<string, MemberAddress>;
  readonly #reached = new Set<string>();
  readonly #agent: Agent;
  readonly #servers: Server[] = [];

  constructor(parts: DiscoveryParts) {
    this.#parts = parts;
    this.#others = new Map(parts.others.map((member) => [member.name, member]));
    // Others reply to the address that our calls come from, so it must be the one that we listen on.
    const isOneAddress = isIP(parts.bind) !== 0 && !['0.0.0.0', '::'].includes(parts.bind);
    this.#agent = new Agent({ maxResponseSize: MESSAGE_BYTES_MAX, ...(isOneAddress && { localAddress: parts.bind }) });
  }

  get members(): readonly MemberAddress[] {
    return [...this.#parts.own, ...this.#others.values()];
  }

  /** Does nothing if it listens already. */
  async listen(): Promise<void> {
    if (this.#servers.length > 0) return;
    const app = express().disable('x-powered-by');
    app.use((call, response, next) => {
      if (equalsInConstantTime(call.headers.authorization ?? '', `Bearer ${this.#parts.secret}`)) next();
      else response.status(401).end('it has another cluster secret');
    });
    app.post('/members', express.json({ limit: MESSAGE_BYTES_MAX }), (call, response) => {
      const received = message.safeParse(call.body);
      const host = call.socket.remoteAddress?.replace(/^::ffff:/, '');
      if (!received.success || host === undefined) response.status(400).end('it does not understand this version');
      else {
        const objection = this.#objectionTo(received.data);
        if (objection === null) this.#learn(received.data, host);
        response.status(objection === null ? 200 : 409).send(objection ?? this.#message());
      }
    });
    for (const { ports } of this.#parts.own) {
      const server = createHttpServer({}, app).listen(ports.discovery, this.#parts.bind);
      this.#servers.push(server);
      await once(server, 'listening');
    }
  }

  async exchangeWithAll(): Promise<void> {
    const exchanges = [...this.#others.values()].map(async ({ name, host, ports }) => {
      const names = await this.exchange({ host, port: ports.discovery });
      if (!names.ok || !names.value.includes(name)) this.#reached.delete(name);
    });
    await Promise.all(exchanges);
  }

  /** Returns the names of the members at this address. */
  async exchange(address: Address): Promise<Result<readonly string[], ExchangeFailure>> {
    let received: Message;
    try {
      const { statusCode, body } = await request(`http://${addressText(address)}/members`, {
        method: 'POST',
        dispatcher: this.#agent,
        headers: { authorization: `Bearer ${this.#parts.secret}`, 'content-type': 'application/json' },
        body: JSON.stringify(this.#message()),
        signal: AbortSignal.timeout(EXCHANGE_MS_MAX),
      });
      if (statusCode !== 200) return refuse({ message: (await body.text()).slice(0, 200), isRejected: true });
      received = message.parse(await body.json());
    } catch (error) {
      return refuse({ message: errorMessage(error), isRejected: false });
    }
    this.#learn(received, address.host);
    const names = received.own.map(({ name }) => name);
    for (const name of names) this.#reached.add(name);
    return succeed(names);
  }

  /** Forgets members that were removed. One that is about to join is reachable, so it stays. */
  keepOnly(names: readonly string[]): void {
    const gone = [...this.#others.keys()].filter((name) => !names.includes(name) && !this.#reached.has(name));
    for (const name of gone) this.#others.delete(name);
    if (gone.length > 0) this.#parts.onChange();
  }

  async close(): Promise<void> {
    for (const server of this.#servers) server.close().closeAllConnections();
    await this.#agent.destroy();
  }

  #message(): Message {
    const others = [...this.#others.values()].filter(({ name }) => this.#reached.has(name));
    return { clusterId: this.clusterId, flags: [...this.#parts.flags], own: [...this.#parts.own], others };
  }

  /** Members may differ in their flags while they are restarted one by one, but a new one must match. */
  #objectionTo({ clusterId, flags }: Message): string | null {
    if (this.clusterId === null || clusterId === this.clusterId) return null;
    if (clusterId !== null) return `it belongs to another cluster (${this.clusterId})`;
    const own = this.#parts.flags;
    const differing = [...own, ...flags].find((flag) => own.includes(flag) !== flags.includes(flag));
    return differing === undefined
      ? null
      : `it runs ${own.includes(differing) ? 'with' : 'without'} ${differing}, and so must every member`;
  }

  #learn({ own, others }: Message, senderHost: string): void {
    const told = [
      ...own.map((member) => ({ ...member, host: senderHost })),
      ...others.map((member) => (isLoopback(member.host) && !isLoopback(senderHost) ? { ...member, host: senderHost } : member)),
    ];
    const news = told.filter(({ name }) => !this.#reached.has(name) && !this.#parts.own.some((local) => local.name === name));
    for (const member of news) this.#others.set(member.name, member);
    if (news.length > 0) this.#parts.onChange();
  }
}
