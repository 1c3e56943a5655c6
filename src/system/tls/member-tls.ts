/**
 * TLS for the three ports of a member. It reads its folder regularly, so certificates and modes change without a restart. If
 * the new files are invalid, it keeps the previous ones.
 *
 * The peer port and the HTTP port accept TLS in every mode. So whoever loads `AcceptBoth` first can already reach the others, and
 * nobody has to fall back to plain text after a failed handshake.
 */
import { existsSync } from 'node:fs';
import { connect as connectPlainText } from 'node:net';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { connect, createSecureContext, TLSSocket } from 'node:tls';
import type { SecureContext, SecureContextOptions } from 'node:tls';
import type { NodeTls, TlsModes } from '../../api/tls.ts';
import type { Address } from '../../base/address-book.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { readClientAuthorities } from './client-authorities.ts';
import { expectingHost, tlsErrorText } from './connect.ts';
import { contextOptionsOf, isValidFor, parseTlsFiles, revisionOf, tlsFiles } from './files.ts';
import type { TlsSettings } from './files.ts';
import { TlsGate } from './gate.ts';
import type { GateOptions, GatePolicy } from './gate.ts';
import { readTextFile } from '../text-file.ts';

export const TLS_RELOAD_MS = 1000;
export const WAITING_CLIENTS_MAX = 1024;
export const WAITING_CONNECTIONS_MAX = 128;
const CLIENT_REFUSAL = '-ERR this server requires TLS; connect with rediss:// or --tls\r\n';

export interface MemberTlsOptions {
  readonly folder: string;
  /** The authorities of the certificates of Redis clients. */
  readonly clientCaFile?: string | undefined;
  readonly requiresCertificates?: boolean;
  readonly clock: Clock;
  /** The host for which the certificate of a member must be valid; null if there is no such member. */
  readonly hostOf: (member: string) => string | null;
  readonly onLoaded: (status: NodeTls) => void;
  /** New files were rejected, or a handshake with another member failed. Not repeated while the problem stays the same. */
  readonly onProblem: (problem: string) => void;
}

interface Loaded extends TlsSettings {
  readonly context: SecureContext;
}

export class MemberTls {
  readonly gates: Readonly<Record<keyof TlsModes, TlsGate>>;
  readonly #options: MemberTlsOptions;
  readonly #furtherGates = new Map<TlsGate, 'clients' | 'members'>();
  readonly #clientCaFiles = new Map<TlsGate, string>();
  readonly #dialled = new Set<Socket>();
  readonly #dialProblems = new Map<string, string>();
  #loaded: Loaded;
  #problem: string | null = null;
  #cancelReload: () => void = () => undefined;

  private constructor(options: MemberTlsOptions, loaded: Loaded) {
    this.#options = options;
    this.#loaded = loaded;
    const common = { clock: options.clock, waitingMax: WAITING_CONNECTIONS_MAX, isMutual: false, refusal: '' };
    const asksForCertificate = options.clientCaFile !== undefined;
    this.gates = {
      clients: new TlsGate({ ...common, waitingMax: WAITING_CLIENTS_MAX, refusal: CLIENT_REFUSAL, asksForCertificate }),
      members: new TlsGate({ ...common, isMutual: true }),
      http: new TlsGate(common),
    };
    if (options.clientCaFile !== undefined) this.#clientCaFiles.set(this.gates.clients, options.clientCaFile);
    this.#use(loaded);
  }

  /** The reason names the file that is missing or invalid. */
  static open(options: MemberTlsOptions): Result<MemberTls, string> {
    // Without them, the member would be ready and reject every client.
    const authorities = options.requiresCertificates && readClientAuthorities(options.clientCaFile ?? '');
    if (authorities && !authorities.ok) return authorities;
    const loaded = load(options.folder, null);
    return loaded.ok ? succeed(new MemberTls(options, loaded.value)) : loaded;
  }

  get contextOptions(): SecureContextOptions {
    return contextOptionsOf(this.#loaded);
  }

  get status(): NodeTls {
    const { revision, modes, validFromMs, expiresAtMs } = this.#loaded;
    let plainTextClients = this.gates.clients.plainTextCount;
    for (const [gate, mode] of this.#furtherGates) if (mode === 'clients') plainTextClients += gate.plainTextCount;
    const { clientCaFile, requiresCertificates } = this.#options;
    const certificates =
      clientCaFile !== undefined && ({ clientCertificates: requiresCertificates ? 'Required' : 'Optional' } as const);
    return { revision, modes, validFromMs, expiresAtMs, problem: this.#problem, plainTextClients, ...certificates };
  }

  /**
   * A gate for a further port, which follows the mode for clients or for members. A gate guards only one server.
   *
   * @param clientCaFile the authorities whose client certificates the gate verifies; reloaded like the folder
   */
  addGate(mode: 'clients' | 'members', options: Pick<GateOptions, 'refusal' | 'alpnProtocols'>, clientCaFile?: string): TlsGate {
    const waitingMax = mode === 'clients' ? WAITING_CLIENTS_MAX : WAITING_CONNECTIONS_MAX;
    const asksForCertificate = clientCaFile !== undefined;
    const gate = new TlsGate({
      ...options,
      clock: this.#options.clock,
      waitingMax,
      isMutual: mode === 'members',
      asksForCertificate,
    });
    this.#furtherGates.set(gate, mode);
    gate.configure(this.#loaded, policiesOf(this.#loaded.modes)[mode]);
    if (asksForCertificate) {
      this.#clientCaFiles.set(gate, clientCaFile);
      this.#reload();
    }
    return gate;
  }

  /** Reloads the files now, and regularly until `close`. */
  watch(): void {
    this.#reload();
    this.#cancelReload = this.#options.clock.schedule(TLS_RELOAD_MS, () => this.watch());
  }

  #reload(): void {
    const loaded = load(this.#options.folder, this.#loaded);
    let problem = loaded.ok ? null : loaded.reason;
    for (const [gate, file] of this.#clientCaFiles) {
      const authorities = readClientAuthorities(file);
      if (!authorities.ok) problem ??= authorities.reason;
      else if (gate.trustClients(authorities.value)) gate.configure(this.#loaded, policiesOf(this.#loaded.modes).clients);
    }
    if (problem !== null && problem !== this.#problem) this.#options.onProblem(problem);
    this.#problem = problem;
    if (loaded.ok && loaded.value !== this.#loaded) this.#use(loaded.value);
  }

  close(): void {
    this.#cancelReload();
  }

  /** Connects to another member. A TLSSocket emits `secureConnect` once that member has proved its name. */
  dial(member: string, address: Address): Socket {
    const socket = this.#loaded.modes.members === 'Disabled' ? connectPlainText(address) : this.#dialTls(member, address);
    this.#dialled.add(socket);
    return socket.once('close', () => this.#dialled.delete(socket));
  }

  /** Whether the other end of an accepted connection may use this name. In plain text, only the shared secret is checked. */
  mayBe(socket: Socket, member: string): boolean {
    if (!(socket instanceof TLSSocket)) return true;
    const [certificate, host] = [socket.getPeerX509Certificate(), this.#options.hostOf(member)];
    return certificate !== undefined && host !== null && isValidFor(certificate, host);
  }

  #dialTls(member: string, address: Address): Socket {
    const expected = expectingHost(this.#options.hostOf(member) ?? member);
    const socket = connect({ ...address, ...expected, secureContext: this.#loaded.context });
    socket.once('data', () => this.#dialProblems.delete(member));
    return socket.on('error', (error: NodeJS.ErrnoException) => {
      // Network errors are normal while pods restart.
      if (error.syscall !== undefined) return;
      const problem = `TLS handshake with ${member} failed: ${tlsErrorText(error)}`;
      if (this.#dialProblems.get(member) !== problem) this.#options.onProblem(problem);
      this.#dialProblems.set(member, problem);
    });
  }

  #use(loaded: Loaded): void {
    this.#loaded = loaded;
    const { members } = loaded.modes;
    const policies = policiesOf(loaded.modes);
    this.gates.clients.configure(loaded, policies.clients);
    this.gates.members.configure(loaded, policies.members);
    for (const [gate, mode] of this.#furtherGates) gate.configure(loaded, policies[mode]);
    // The HTTP server decides for each request, because probes use plain text.
    this.gates.http.configure(loaded, { acceptsTls: true, acceptsPlainText: true });
    // The network connects again at once, in the new mode.
    for (const socket of this.#dialled) if (socket instanceof TLSSocket === (members === 'Disabled')) socket.destroySoon();
    this.#options.onLoaded(this.status);
  }
}

function policiesOf({ clients, members }: TlsModes): Readonly<Record<'clients' | 'members', GatePolicy>> {
  return {
    clients: { acceptsTls: clients !== 'Disabled', acceptsPlainText: clients !== 'Require' },
    members: { acceptsTls: true, acceptsPlainText: members !== 'Require' },
  };
}

/** Returns `current` if the files have not changed. */
function load(folder: string, current: Loaded | null): Result<Loaded, string> {
  const invalid = (reason: string) => refuse(`cannot use the TLS files in ${folder}: ${reason}`);
  try {
    const files = tlsFiles((name) => (existsSync(join(folder, name)) ? readTextFile(join(folder, name)) : ''));
    if (current?.revision === revisionOf(files)) return succeed(current);
    // An editor may be writing the file right now, and the defaults could lock out clients or let them in.
    if (files['modes.yaml'] === '' && current?.files['modes.yaml']) return invalid('modes.yaml is missing');
    if (files['modes.yaml'].trim() === '' && existsSync(join(folder, 'modes.yaml')))
      return invalid('modes.yaml is empty; remove it to use the default modes');
    const parsed = parseTlsFiles(files);
    if (!parsed.ok) return invalid(parsed.reason);
    return succeed({ ...parsed.value, context: createSecureContext(contextOptionsOf(parsed.value)) });
  } catch (error) {
    return invalid(errorMessage(error));
  }
}
