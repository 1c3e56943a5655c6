/** Reads the settings of a storage node (src/api/node-settings.ts) and derives its default limits from its memory. */
import { load } from 'js-yaml';
import { FORMER_VARIABLES, NODE_SETTINGS, nodeSettings } from '../api/node-settings.ts';
import type { NodeLimits, NodeSettingKey, NodeSettings } from '../api/node-settings.ts';
import { issuesText, settingsIn, variableOf } from '../api/settings.ts';
import type { Environment } from '../api/settings.ts';
import { ALL_ADDRESSES } from '../base/address-book.ts';
import type { Address } from '../base/address-book.ts';
import { errorMessage } from '../base/error-message.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { defaultLimits } from './limits.ts';
import { dataBytesOfVolume, mostDataBytesOf } from '../api/sizing.ts';

export type NodeConfig = Omit<NodeSettings, 'clientPasswordFile' | 'memoryLimitBytes' | 'limits'> & {
  readonly clientPasswordFile: string | null;
  readonly memoryLimitBytes?: number | null;
  readonly limits: NodeLimits;
  /** Whether `limits.dataBytesMax` was not set. It is then what fits into memory, and the limit in force may be higher (capacity.ts). */
  readonly hasDefaultDataLimit?: boolean;
};

const FILE = 'docs/reference/configuration.md shows a complete file';

/** Parses `text` (YAML). The reason has one line for each invalid or missing setting. */
export function parseNodeConfig(text: string): Result<NodeConfig, string> {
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
  const variables = { ...environment };
  const formerNames = new Map<string, string>();
  for (const [former, key] of Object.entries(FORMER_VARIABLES)) {
    const [name, value] = [variableOf(key), environment[former]];
    if (!value) continue;
    if (environment[name] && environment[name] !== value)
      return refuse(`${former} is the former name of ${name}, but they have different values; set only ${name}`);
    variables[name] = value;
    formerNames.set(key, former);
  }
  const given = settingsIn(variables, Object.keys(NODE_SETTINGS), NEVER_EMPTY);
  const parsed = nodeSettings.safeParse(given);
  if (parsed.success) return succeed(configOf('host' in given ? parsed.data : { ...parsed.data, host: ALL_ADDRESSES }));
  const issues = issuesText(parsed.error, given, NODE_SETTINGS, (key) => formerNames.get(key) ?? variableOf(key));
  return refuse(`${issues}\nIn a pod, the operator sets these variables. By hand, run quorate node --config FILE; ${FILE}`);
}

function configOf({ clientPasswordFile, memoryLimitBytes, limits, ...settings }: NodeSettings): NodeConfig {
  const given = Object.fromEntries(Object.entries(limits).filter(([, value]) => value !== undefined));
  const hasDefaultDataLimit = limits.dataBytesMax === undefined;
  const defaults = defaultLimits(memoryLimitBytes ?? null);
  // Without a limit for the memory, all data may be cached.
  const cacheBytesMax = Math.max(defaults.cacheBytesMax, memoryLimitBytes ? 0 : (limits.dataBytesMax ?? 0));
  return {
    ...settings,
    clientPasswordFile: clientPasswordFile ?? null,
    memoryLimitBytes: memoryLimitBytes ?? null,
    hasDefaultDataLimit,
    limits: { ...defaults, cacheBytesMax, ...given },
  };
}

/**
 * Raises the default limit for data to what both the memory and the volume have room for. Not on a member that stores objects: they would
 * lose three times as much of the volume.
 */
export function withVolume(config: NodeConfig, volumeBytes: number): NodeConfig {
  const { memoryLimitBytes, hasDefaultDataLimit, s3Port, chunkPort, limits } = config;
  if (!memoryLimitBytes || !hasDefaultDataLimit || (s3Port ?? chunkPort) !== undefined) return config;
  const dataBytesMax = Math.max(limits.dataBytesMax, Math.min(mostDataBytesOf(memoryLimitBytes), dataBytesOfVolume(volumeBytes)));
  return { ...config, limits: { ...limits, dataBytesMax } };
}

/** Like `withVolume`, for a memory limit that changes while the member runs. The default limits of the cache and the data follow it. */
export function followingMemory(config: NodeConfig, volumeBytes: number, memory: { readonly limitBytes: number }): NodeConfig {
  const hasDefaultCache = config.limits.cacheBytesMax === defaultLimits(config.memoryLimitBytes ?? null).cacheBytesMax;
  let fitted = withVolume(config, volumeBytes);
  const current = (): NodeConfig => {
    if (fitted.memoryLimitBytes === memory.limitBytes) return fitted;
    const { dataBytesMax, cacheBytesMax } = defaultLimits(memory.limitBytes);
    const limits = {
      ...config.limits,
      ...(config.hasDefaultDataLimit && { dataBytesMax }),
      ...(hasDefaultCache && { cacheBytesMax }),
    };
    return (fitted = withVolume({ ...config, memoryLimitBytes: memory.limitBytes, limits }, volumeBytes));
  };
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
      get dataBytesMax() {
        return current().limits.dataBytesMax;
      },
      get cacheBytesMax() {
        return current().limits.cacheBytesMax;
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
