/**
 * Maps a cluster's addresses to addresses on this machine, for pods that run as local processes: there is no DNS for their host
 * names, and the machine doesn't have their pod IPs. The program that runs the pods writes the file. Members and the operator
 * look up every address that they connect to or listen on (docs/how-it-works/architecture.md, decision 6).
 */
import { refuse, succeed } from './result.ts';
import type { Result } from './result.ts';
import { errorMessage } from './error-message.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** As the host of a server, it makes Node.js listen on all IPv6 and IPv4 addresses, or only on IPv4 if the system has no IPv6. */
export const ALL_ADDRESSES = '';

/** Translates an address to one on this machine; unknown addresses are returned unchanged. */
export type ResolveAddress = (address: Address) => Address;

export interface AddressBook {
  /** Address by host name, such as `orders-0.orders-members.shop.svc`. */
  readonly names: Readonly<Record<string, string>>;
  /** Local address by pod address, such as `127.0.0.1:40001` for `10.244.0.5:6379`. */
  readonly ports: Readonly<Record<string, string>>;
}

/** For clusters without an address book. */
export const sameAddress: ResolveAddress = (address) => address;

/** Names may end in the cluster's own domain. */
const CLUSTER_DOMAIN = /\.cluster\.local\.?$/;

export function addressIn({ names, ports }: AddressBook, { host, port }: Address): Address {
  const known = own(names, host.replace(CLUSTER_DOMAIN, '')) ?? host;
  const place = own(ports, addressText({ host: known, port }));
  return (place === null ? null : addressOf(place)) ?? { host: known, port };
}

function own(table: Readonly<Record<string, string>>, key: string): string | null {
  return Object.hasOwn(table, key) ? (table[key] ?? null) : null;
}

export function addressText({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Null if the text is not an address with a port. */
export function addressOf(text: string): Address | null {
  const found = /^(?:\[([0-9a-fA-F:]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(text);
  if (found === null) return null;
  const port = Number(found[3]);
  return port > 65_535 ? null : { host: found[1] ?? found[2] ?? '', port };
}

/** On failure, the reason names the invalid part. */
export function parseAddressBook(text: string): Result<AddressBook, string> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return refuse(`not valid JSON: ${errorMessage(error)}`);
  }
  if (!isTable(value)) return refuse('not an object with `names` and `ports`');
  const { names = {}, ports = {} } = value;
  if (!isTextTable(names)) return refuse('names: not a table of addresses by name');
  if (!isTextTable(ports)) return refuse('ports: not a table of addresses by address');
  for (const [from, to] of Object.entries(ports)) {
    if (addressOf(from) === null || addressOf(to) === null) return refuse(`ports: not addresses with a port: ${from} at ${to}`);
  }
  return succeed({ names, ports });
}

function isTable(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isTextTable(value: unknown): value is Readonly<Record<string, string>> {
  return isTable(value) && Object.values(value).every((each) => typeof each === 'string');
}

const LOOPBACK = /^(127\.[\d.]+|::1|localhost)$/;

/** Members on one machine know each other by loopback. A client on another machine needs the host that it has connected to. */
export function seenFrom<Place extends Address>(localHost: string, address: Place): Place {
  return LOOPBACK.test(address.host) && !LOOPBACK.test(localHost) ? { ...address, host: localHost } : address;
}
