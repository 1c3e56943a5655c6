/** HTTPS_PROXY, HTTP_PROXY and NO_PROXY, with the meaning that they have for kubectl and other programs written in Go. */
import { BlockList, isIP } from 'node:net';
import { Agent, ProxyAgent } from 'undici';
import type { buildConnector, Dispatcher } from 'undici';

type Environment = Readonly<Record<string, string | undefined>>;

const NEVER_PROXIED = ['localhost', '127.0.0.0/8', '::1'];

/** The URL of the proxy for this target; undefined to connect directly. */
export function proxyFor(target: URL, env: Environment): string | undefined {
  const read = (name: string): string => (env[name] || env[name.toLowerCase()] || '').trim();
  const proxy = read(target.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const exceptions = [...NEVER_PROXIED, ...read('NO_PROXY').toLowerCase().split(',')];
  if (proxy === '' || exceptions.some((exception) => matches(exception.trim(), target))) return undefined;
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

/** An exception is `*`, a network, or an address or domain with an optional port. `.example.com` leaves out `example.com`. */
function matches(exception: string, { hostname, port, protocol }: URL): boolean {
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  const [, bracketed, plain, onlyPort] = /^(?:\[(.*)\]|([^:]*))(?::(\d+))?$/.exec(exception) ?? [];
  const name = bracketed ?? plain ?? exception;
  if (name === '' || (onlyPort !== undefined && onlyPort !== (port || (protocol === 'https:' ? '443' : '80')))) return false;
  if (name === '*') return true;
  if (isIP(host) !== 0) return isInNetwork(host, name);
  const domain = name.replace(/^\*\./, '.');
  return domain.startsWith('.') ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

function isInNetwork(address: string, network: string): boolean {
  const [, first = '', bits] = /^([^/]*)(?:\/(\d+))?$/.exec(network) ?? [];
  if (isIP(first) !== isIP(address)) return false;
  const [family, bitsMax] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const list = new BlockList();
  list.addSubnet(first, Math.min(Number(bits ?? bitsMax), bitsMax), family);
  return list.check(address, family);
}

/**
 * Speaks HTTP/1.1. With HTTP/2, all calls would share a connection, and keep failing for as long as that one is silent.
 * @param connect for the connection to the target, also if it goes through the proxy
 */
export function agentThrough(
  proxy: string | undefined,
  connect: buildConnector.BuildOptions,
  options: Agent.Options,
): Dispatcher {
  if (proxy === undefined) return new Agent({ ...options, allowH2: false, connect });
  // Many proxies allow tunnels only to the port of HTTPS.
  return new ProxyAgent({
    ...options,
    allowH2: false,
    uri: proxy,
    requestTls: { ...connect, allowH2: false },
    proxyTunnel: false,
  });
}
