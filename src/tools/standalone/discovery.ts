/**
 * Tells the `quorate serve` processes of a cluster where all members are. Each regularly exchanges its list with all others.
 * Nobody has to know its own address: a caller is where its call came from. An address is kept for as long as it works.
 *
 * Calls use TLS, except those to a machine that was last known to run release 0.6.0.
 */
import { once } from 'node:events';
import type { Server } from 'node:http';
import { isIP } from 'node:net';
import express from 'express';
import { Agent, request } from 'undici';
import * as z from 'zod';
import { addressText } from '../../base/address-book.ts';
import type { Address } from '../../base/address-book.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { errnoOf } from '../../replication/log/errno.ts';
import { contextOptionsOf } from '../../system/tls/files.ts';
import type { TlsSettings } from '../../system/tls/files.ts';
import { TlsGate } from '../../system/tls/gate.ts';
import { systemClock } from '../../system/clock.ts';
import { equalsInConstantTime } from '../../system/constant-time.ts';
import { createHttpServer } from '../../system/http-server.ts';
import { MACHINE_NAME } from '../../api/tls.ts';
import { isLoopback } from './ports.ts';
import { memberAddress } from './store-folder.ts';
import type { MemberAddress } from './store-folder.ts';

const EXCHANGE_MS_MAX = 2000;
const MESSAGE_BYTES_MAX = 64 * 1024;
const HANDSHAKES_MAX = 128;
const OTHER_SECRET = 'it has another cluster secret';
/** What a failed handshake says about the other side, by the code of its error. */
const OBJECTIONS: Readonly<Record<string, string>> = {
  SELF_SIGNED_CERT_IN_CHAIN: OTHER_SECRET,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: OTHER_SECRET,
  ERR_SSL_WRONG_VERSION_NUMBER: 'it has no TLS; upgrade it first',
  ERR_SSL_PACKET_LENGTH_TOO_LONG: 'it has no TLS; upgrade it first',
};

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
  readonly certificate: TlsSettings;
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
  readonly #servers = new Map<Server, TlsGate>();
  #requiresTls = false;

  constructor(parts: DiscoveryParts) {
    this.#parts = parts;
    this.#others = new Map(parts.others.map((member) => [member.name, member]));
    // Others reply to the address that our calls come from, so it must be the one that we listen on.
    const isOneAddress = isIP(parts.bind) !== 0 && !['0.0.0.0', '::'].includes(parts.bind);
    this.#agent = new Agent({
      maxResponseSize: MESSAGE_BYTES_MAX,
      connect: { ca: contextOptionsOf(parts.certificate).ca },
      ...(isOneAddress && { localAddress: parts.bind }),
    });
  }

  get members(): readonly MemberAddress[] {
    return [...this.#parts.own, ...this.others];
  }

  get others(): readonly MemberAddress[] {
    return [...this.#others.values()];
  }

  /** Ends all calls in plain text. */
  requireTls(): void {
    if (this.#requiresTls) return;
    this.#requiresTls = true;
    for (const gate of this.#servers.values()) this.#configure(gate);
  }

  #configure(gate: TlsGate): void {
    gate.configure(this.#parts.certificate, { acceptsTls: true, acceptsPlainText: !this.#requiresTls });
  }

  /** Does nothing if it listens already. */
  async listen(): Promise<void> {
    if (this.#servers.size > 0) return;
    const app = express().disable('x-powered-by');
    app.use((call, response, next) => {
      if (equalsInConstantTime(call.headers.authorization ?? '', `Bearer ${this.#parts.secret}`)) next();
      else response.status(401).end(OTHER_SECRET);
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
      const server = createHttpServer({}, app);
      const gate = new TlsGate({ clock: systemClock, waitingMax: HANDSHAKES_MAX, isMutual: false, refusal: '' });
      this.#configure(gate);
      gate.guard(server);
      this.#servers.set(server, gate);
      await once(server.listen(ports.discovery, this.#parts.bind), 'listening');
    }
  }

  async exchangeWithAll(): Promise<void> {
    const exchanges = this.others.map(async ({ name, host, ports, hasTls }) => {
      const names = await this.exchange({ host, port: ports.discovery }, hasTls === true || this.#requiresTls);
      if (!names.ok || !names.value.includes(name)) this.#reached.delete(name);
    });
    await Promise.all(exchanges);
  }

  /** Returns the names of the members at this address. */
  async exchange(address: Address, usesTls = true): Promise<Result<readonly string[], ExchangeFailure>> {
    let received: Message;
    try {
      const { statusCode, body } = await request(`${usesTls ? 'https' : 'http'}://${addressText(address)}/members`, {
        method: 'POST',
        dispatcher: this.#agent,
        // undici verifies the certificate against the header Host.
        headers: { host: MACHINE_NAME, authorization: `Bearer ${this.#parts.secret}`, 'content-type': 'application/json' },
        body: JSON.stringify(this.#message()),
        signal: AbortSignal.timeout(EXCHANGE_MS_MAX),
      });
      if (statusCode !== 200) return refuse({ message: (await body.text()).slice(0, 200), isRejected: true });
      received = message.parse(await body.json());
    } catch (error) {
      const objection = OBJECTIONS[errnoOf(error) ?? ''];
      return refuse({ message: objection ?? errorMessage(error), isRejected: objection !== undefined });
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
    for (const [server, gate] of this.#servers) {
      gate.closeWaiting();
      server.close().closeAllConnections();
    }
    await this.#agent.destroy();
  }

  #message(): Message {
    const others = this.others.filter(({ name }) => this.#reached.has(name));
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
    // Release 0.6.0 passes addresses on without `hasTls`, so only a member's own machine can take that back.
    const hasTls = ({ name, hasTls: isTold }: MemberAddress): boolean =>
      isTold === true || (!own.some((member) => member.name === name) && this.#others.get(name)?.hasTls === true);
    const restarted = own.flatMap((member) => {
      const known = this.#others.get(member.name);
      const isChanged = known && ((known.hasTls === true) !== hasTls(member) || known.zone !== member.zone);
      return isChanged ? [{ ...known, hasTls: member.hasTls, zone: member.zone }] : [];
    });
    const changes = [...restarted, ...news];
    for (const member of changes) this.#others.set(member.name, { ...member, hasTls: hasTls(member) });
    if (changes.length > 0) this.#parts.onChange();
  }
}
