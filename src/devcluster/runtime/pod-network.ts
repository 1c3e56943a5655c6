/**
 * Allocates the addresses of pods and Services. On Linux, all of 127.0.0.0/8 is local, and each cluster reserves its own
 * network 127.N.0.0/16 by listening on a port in it. Other systems only have 127.0.0.1. There, the addresses are only names,
 * and the address book maps each of their ports to a free port of 127.0.0.1.
 */
import { createServer } from 'node:net';
import type { Server } from 'node:net';
import { assert } from '../../base/assert.ts';
import { addressIn, addressText } from '../../base/address-book.ts';
import type { Address, AddressBook } from '../../base/address-book.ts';
import { NODE_PORT_FIRST, NODE_PORTS } from '../model/world.ts';

export type AddressMode = 'own-addresses' | 'own-ports';

export const NETWORK_LIMITS = {
  /** Range of N in the networks 127.N.0.0/16. */
  firstNetwork: 60,
  lastNetwork: 250,
  podsMax: 0x7ffe,
} as const;

/** Distance between the first node ports of two clusters: a sixteenth of the range. */
const NODE_PORT_SPACING = 173;
const RESERVATION_PORT = 10_250;
const RESERVATION_HOST = '255.254';
const LOOPBACK = '127.0.0.1';

export class PodNetwork {
  readonly mode: AddressMode;
  readonly #prefix: string;
  readonly #reservation: Server | null;
  readonly #taken = new Set<string>();
  readonly #ports = new Map<string, string>();
  readonly #onChange: () => void;
  #last = 0;

  private constructor(mode: AddressMode, prefix: string, claim: Server | null, onChange: () => void) {
    this.mode = mode;
    this.#prefix = prefix;
    this.#reservation = claim;
    this.#onChange = onChange;
  }

  /**
   * @param preferred the prefix that this cluster used before, such as `127.60`
   * @param onChange called when a port is mapped to another address
   */
  static async open(mode: AddressMode | null, preferred: string | null, onChange: () => void): Promise<PodNetwork> {
    if (mode === 'own-ports') return new PodNetwork(mode, '10.60', null, onChange);
    const { firstNetwork, lastNetwork } = NETWORK_LIMITS;
    const all = Array.from({ length: lastNetwork - firstNetwork + 1 }, (_, index) => `127.${firstNetwork + index}`);
    for (const prefix of preferred?.startsWith('127.') === true ? [preferred, ...all] : all) {
      const claim = await listening(`${prefix}.${RESERVATION_HOST}`, RESERVATION_PORT);
      if (typeof claim === 'object') return new PodNetwork('own-addresses', prefix, claim, onChange);
      // This machine only has 127.0.0.1, so all other networks would fail, too.
      if (claim === 'EADDRNOTAVAIL') break;
    }
    if (mode === 'own-addresses')
      throw new Error('pods cannot have their own addresses: 127.0.0.1 is the only loopback address of this machine');
    return new PodNetwork('own-ports', '10.60', null, onChange);
  }

  get prefix(): string {
    return this.#prefix;
  }

  /** Reuses addresses as late as possible, so that a client with an outdated address does not reach a new pod. */
  allocate(): string {
    assert(this.#taken.size < NETWORK_LIMITS.podsMax, 'there are fewer pods than addresses');
    do this.#last = (this.#last % NETWORK_LIMITS.podsMax) + 1;
    while (this.#taken.has(this.#address(this.#last)));
    const address = this.#address(this.#last);
    this.#taken.add(address);
    return address;
  }

  /** Returns the address of the Service with this index. */
  readonly serviceAddress = (index: number): string => this.#address(0x8000 + (index & 0x7fff));

  /** All clusters on this machine share the node ports of 127.0.0.1, so each cluster starts at a different port. */
  readonly nodePort = (index: number): number => {
    const network = this.mode === 'own-addresses' ? Number(this.#prefix.split('.')[1]) - NETWORK_LIMITS.firstNetwork : 0;
    return NODE_PORT_FIRST + ((network * NODE_PORT_SPACING + index) % NODE_PORTS);
  };

  /** Returns the local address to listen on for this port. With `own-ports`, it is a free port of 127.0.0.1. */
  async openPort(address: string, port: number): Promise<Address> {
    if (this.mode === 'own-addresses') return { host: address, port };
    const known = this.place({ host: address, port });
    if (known.host === LOOPBACK) return known;
    const free = await freePort();
    this.#ports.set(addressText({ host: address, port }), addressText({ host: LOOPBACK, port: free }));
    this.#onChange();
    return { host: LOOPBACK, port: free };
  }

  /** Releases the address and its ports. */
  release(address: string): void {
    this.#taken.delete(address);
    const own = [...this.#ports.keys()].filter((text) => text.startsWith(`${address}:`));
    for (const text of own) this.#ports.delete(text);
    if (own.length > 0) this.#onChange();
  }

  /** Returns the local address to connect to. */
  place(address: Address): Address {
    return addressIn({ names: {}, ports: this.ports }, address);
  }

  get ports(): AddressBook['ports'] {
    return Object.fromEntries(this.#ports);
  }

  async close(): Promise<void> {
    const claim = this.#reservation;
    if (claim !== null) await new Promise<void>((resolve) => claim.close(() => resolve()));
  }

  #address(index: number): string {
    return `${this.#prefix}.${index >> 8}.${index & 0xff}`;
  }
}

/** Returns the server, or the error code if it cannot listen. */
function listening(host: string, port: number): Promise<Server | string> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? 'UNKNOWN'));
    server.listen({ host, port }, () => resolve(server));
  });
}

async function freePort(): Promise<number> {
  const server = await listening(LOOPBACK, 0);
  if (typeof server === 'string') throw new Error(`no free port on ${LOOPBACK}: ${server}`);
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  await new Promise<void>((resolve) => server.close(() => resolve()));
  return port;
}
