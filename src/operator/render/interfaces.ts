/** The ports and addresses of `spec.interfaces`. */
import { interfacesOf, sentinelPortsOf } from '../../api/interfaces.ts';
import type { InterfaceName } from '../../api/interfaces.ts';
import { PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Shard } from '../shard.ts';

/**
 * The ports that the pods of this shard open for `spec.interfaces`. Services refer to them by name, so they leave out the pods of
 * other shards, and those that have not been updated yet.
 */
export function interfacePortsOf(shard: Shard): readonly (InterfaceName | 'chunk' | 'sentinel' | 'replica')[] {
  const { cluster } = shard;
  if (shard.number !== 0) return interfacesOf(cluster.spec).includes('s3') ? ['chunk'] : [];
  const apis = interfacesOf(cluster.spec).flatMap((name) => (name === 's3' ? ([name, 'chunk'] as const) : [name]));
  return [...apis, ...sentinelPortsOf(cluster.spec)];
}

/** Uses TLS only if that is required, because a client that lacks the certificate authority would fail. */
export function endpointOf({ metadata, spec }: StorageCluster, name: InterfaceName): string {
  return `${spec.tls.clients === 'Require' ? 'https' : 'http'}://${metadata.name}.${metadata.namespace}.svc:${PORTS[name]}`;
}
