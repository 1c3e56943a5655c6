/** Starts and stops the servers of the APIs besides the Redis protocol (`spec.interfaces`). */
import { INTERFACE_NAMES } from '../api/interfaces.ts';
import type { InterfaceName } from '../api/interfaces.ts';
import type { ResolveAddress } from '../base/address-book.ts';
import { isAsynchronous } from '../base/protocol-name.ts';
import type { MemberTls } from '../net/tls/member-tls.ts';
import { startEtcdServer } from '../etcd/server/server.ts';
import type { Log } from './log.ts';
import { storesContent } from './node-config.ts';
import type { NodeConfig } from './node-config.ts';
import { startContent } from '../s3/content/content-service.ts';
import type { ObjectActivity } from '../s3/content/object-metrics.ts';
import type { RequestMetrics } from './request-metrics.ts';
import { startS3 } from '../s3/api/s3-server.ts';
import type { StorageNode } from './storage-node.ts';
import type { User } from '../users/user.ts';

export interface InterfaceParts {
  readonly node: StorageNode;
  readonly log: Log;
  /** The configured port of this interface. */
  readonly port: number;
  readonly addresses: ResolveAddress;
  readonly tls: MemberTls | undefined;
  readonly objectActivity: ObjectActivity;
  readonly requests: Readonly<Record<InterfaceName, RequestMetrics>>;
  /** A user with its current passwords, as for AUTH. @throws SecretError */
  readonly findUser: (name: string) => User | undefined;
}

export interface RunningInterface {
  /** Stops listening, waits at most this long for open requests, and closes all connections. */
  close(drainMsMax: number): Promise<void>;
}

/** Resolves once the server listens. The member may not belong to a cluster yet. */
type StartInterface = (parts: InterfaceParts) => Promise<RunningInterface>;

const SERVERS: Readonly<Record<InterfaceName, StartInterface>> = { s3: startS3, etcd: startEtcdServer };

export function configuredInterfaces(config: NodeConfig): readonly InterfaceName[] {
  return INTERFACE_NAMES.filter((name) => config[`${name}Port`] !== undefined);
}

/** Why this member can't serve its interfaces; null if it can. */
export function interfaceProblem(config: NodeConfig): string | null {
  const [name] = configuredInterfaces(config);
  if (name === undefined) return null;
  if (config.shard !== 0) return `${name}Port requires shard 0, which has the data of this API (got ${config.shard})`;
  if (isAsynchronous(config.protocol)) return `${name}Port cannot be used with the protocol ${config.protocol}`;
  if (config.etcdClientCaFile && !(config.tlsFolder && config.clientPasswordFile))
    return 'etcdClientCaFile requires tlsFolder and clientPasswordFile: without a password, every client has all permissions';
  return null;
}

export async function startInterfaces(parts: Omit<InterfaceParts, 'port'>): Promise<RunningInterface> {
  const running: RunningInterface[] = [];
  for (const name of INTERFACE_NAMES) {
    const port = parts.node.config[`${name}Port`];
    if (port !== undefined) running.push(await SERVERS[name]({ ...parts, port }));
  }
  if (parts.node.config.shard !== 0 && storesContent(parts.node.config)) running.push(await startContent(parts));
  return {
    close: async (drainMsMax) => {
      await Promise.all(running.map((each) => each.close(drainMsMax)));
    },
  };
}
