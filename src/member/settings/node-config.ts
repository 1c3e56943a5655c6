/** Reads the settings of a storage node (src/api/node-settings.ts) and derives its default limits from its memory. */
import { load } from 'js-yaml';
import { FORMER_VARIABLES, NODE_SETTINGS, nodeSettings } from '../../api/node-settings.ts';
import type { NodeLimits, NodeSettingKey, NodeSettings } from '../../api/node-settings.ts';
import { issuesText, settingsIn, variableOf } from '../../api/settings.ts';
import type { Environment } from '../../api/settings.ts';
import { ALL_ADDRESSES } from '../../base/address-book.ts';
import type { Address } from '../../base/address-book.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { defaultLimits } from './limits.ts';
import { cacheBytesOf } from '../../api/sizing.ts';

export type NodeConfig = Omit<NodeSettings, 'clientPasswordFile' | 'memoryLimitBytes' | 'limits'> & {
  readonly clientPasswordFile: string | null;
  readonly memoryLimitBytes?: number | null;
  readonly limits: NodeLimits;
  /** Without `memoryLimitBytes`: the most that the member plans with. */
  readonly machineBytes?: number;
  /** An operator adds the other members after a restore or recovery (rule S37). */
  readonly hasOperator?: boolean;
};

const FILE = 'docs/reference/configuration.md shows a complete file';

/** Text that is copied from a web page often has these. They look like spaces, but YAML takes them for part of a word. */
const NO_BREAK_SPACE = /^[^#]*[\u00A0\u2007\u202F]/;

/** Parses `text` (YAML). The reason has one line for each invalid or missing setting. */
export function parseNodeConfig(text: string): Result<NodeConfig, string> {
  const parsed = parseYaml(text);
  const line = text.split('\n').findIndex((each) => NO_BREAK_SPACE.test(each)) + 1;
  if (parsed.ok || line === 0) return parsed;
  return refuse(
    `line ${line} has a no-break space, which YAML doesn't treat as a space; replace it with a normal one\n${parsed.reason}`,
  );
}

function parseYaml(text: string): Result<NodeConfig, string> {
  let document: unknown;
  try {
    document = load(text);
  } catch (error) {
    return refuse(`invalid YAML: ${errorMessage(error)}`);
  }
  if (typeof document !== 'object' || document === null || Array.isArray(document)) {
    return refuse(`expected one setting per line, such as \`name: member-1\`; ${FILE}`);
  }
  // Up to release 0.4.0, these could be null. Only that word is a decision; a line without a value may be a mistake (rule S19).
  for (const key of ['clientPasswordFile', 'memoryLimitBytes'])
    if (new RegExp(`\\b${key}"?\\s*:[ \\t]*(null\\b|~)`, 'i').test(text) && Reflect.get(document, key) === null)
      Reflect.deleteProperty(document, key);
  const parsed = nodeSettings.safeParse(document);
  return parsed.success ? succeed(configOf(parsed.data)) : refuse(issuesText(parsed.error, document, NODE_SETTINGS));
}

/** These settings protect something that their defaults don't, so an empty variable is a mistake (rule S19). */
const NEVER_EMPTY: readonly NodeSettingKey[] = [
  'peerSecretFile',
  'adminTokenFile',
  'clientPasswordFile',
  'tlsFolder',
  'memberTlsFolder',
  'clientCaFile',
  'clientCertificates',
  'host',
  'minReplicasToAck',
  'memoryLimitBytes',
  'eviction.databases',
  'eviction.prefixes',
];

/** The configuration that the operator sets in a pod. There a node listens on all addresses by default. */
export function nodeConfigFromEnvironment(environment: Environment): Result<NodeConfig, string> {
  for (const [former, key] of Object.entries(FORMER_VARIABLES))
    if (environment[former]) return refuse(`${former} is no longer supported; rename it to ${variableOf(key)}`);
  const given = settingsIn(environment, Object.keys(NODE_SETTINGS), NEVER_EMPTY);
  const parsed = nodeSettings.safeParse(given);
  if (parsed.success) {
    const config = configOf('host' in given ? parsed.data : { ...parsed.data, host: ALL_ADDRESSES });
    return succeed({ ...config, hasOperator: typeof config.peers === 'string' });
  }
  const issues = issuesText(parsed.error, given, NODE_SETTINGS, variableOf);
  return refuse(`${issues}\nIn a pod, the operator sets these variables. By hand, run quorate node --config FILE; ${FILE}`);
}

function configOf({ clientPasswordFile, memoryLimitBytes, limits, ...settings }: NodeSettings): NodeConfig {
  const given = Object.fromEntries(Object.entries(limits).filter(([, value]) => value !== undefined));
  const defaults = defaultLimits(memoryLimitBytes ?? null);
  // Without a limit for the memory, all data may be cached.
  const cacheBytesMax = Math.max(defaults.cacheBytesMax, memoryLimitBytes ? 0 : (limits.dataBytesMax ?? 0));
  return {
    ...settings,
    clientPasswordFile: clientPasswordFile ?? null,
    memoryLimitBytes: memoryLimitBytes ?? null,
    limits: { ...defaults, cacheBytesMax, ...given },
  };
}

/** For a member without a memory limit. */
export function withinMachine(config: NodeConfig, machineBytes: number): NodeConfig {
  return {
    ...config,
    get peers() {
      return config.peers;
    },
    machineBytes,
    limits: { ...config.limits, cacheBytesMax: Math.min(config.limits.cacheBytesMax, cacheBytesOf(machineBytes)) },
  };
}

/** For a memory limit that changes while the member runs. The default size of the cache follows it. */
export function followingMemory(config: NodeConfig, memory: { readonly limitBytes: number }): NodeConfig {
  const hasDefaultCache = config.limits.cacheBytesMax === defaultLimits(config.memoryLimitBytes ?? null).cacheBytesMax;
  return {
    ...config,
    get peers() {
      return config.peers;
    },
    get memoryLimitBytes() {
      return memory.limitBytes;
    },
    limits: {
      ...config.limits,
      get cacheBytesMax() {
        return hasDefaultCache ? cacheBytesOf(memory.limitBytes) : config.limits.cacheBytesMax;
      },
    },
  };
}

/** Where clients of Redis Cluster reach a member; null if that isn't known. */
export function clusterAddressOf({ peers, clusterPort }: NodeConfig, member: string): Address | null {
  const peer =
    typeof peers === 'string' ? { host: peers.replaceAll('{name}', member) } : peers.find(({ name }) => name === member);
  const port = (peer && 'clusterPort' in peer ? peer.clusterPort : undefined) ?? clusterPort;
  return peer && port !== undefined ? { host: peer.host, port } : null;
}
