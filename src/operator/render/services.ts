/**
 * `<name>` is the main Service: it selects the ready members of all shards, which forward commands. `<name>-leader` selects the
 * leaders by a label, best effort. `<name>-members` gives each member a DNS name even before it is ready, since members must connect to
 * each other to become ready (S21).
 */
import { interfacesOf, sentinelPortsOf } from '../../api/interfaces.ts';
import type { Exposure } from '../../api/network.ts';
import { LABELS, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import type { JsonObject } from '../../base/json.ts';
import { leaderServiceName, membersServiceName, memberLabels } from './names.ts';

const clientPort = { name: 'client', port: PORTS.client, targetPort: 'client', protocol: 'TCP' } as const;
const clusterPort = { name: 'cluster', port: PORTS.cluster, targetPort: 'cluster', protocol: 'TCP' } as const;
const peerPort = { name: 'peer', port: PORTS.peer, targetPort: 'peer', protocol: 'TCP' } as const;
/** It also accepts TLS. From its name alone, a service mesh would expect plain HTTP. */
const httpPort = { name: 'http', port: PORTS.http, targetPort: 'http', protocol: 'TCP', appProtocol: 'tcp' } as const;

const serviceType = { apiVersion: 'v1', kind: 'Service' } as const;

/** The number of our port with this name; undefined for other names. */
export function portNumberOf(name: string | undefined): number | undefined {
  return Object.entries(PORTS).find(([known]) => known === name)?.[1];
}

/** Whether the main Service would publish Sentinel's port, which needs no password, and the user hasn't said whether it may. */
export function isSentinelUndecided({ spec }: StorageCluster): boolean {
  return sentinelPortsOf(spec).length > 0 && isExternal(spec.service) && spec.service?.publishSentinel === undefined;
}

function isExternal(exposure: Exposure | undefined): boolean {
  return (exposure?.type ?? 'ClusterIP') !== 'ClusterIP';
}

/** @param keepsSentinel the stored Service already publishes that port, and applications may depend on it */
export function clientService(cluster: StorageCluster, keepsSentinel = false): RenderedObject {
  const [{ name }, { spec }] = [cluster.metadata, cluster];
  const mayHaveSentinel = !isExternal(spec.service) || (spec.service?.publishSentinel ?? keepsSentinel);
  // Clients reach the port for replicas at the addresses of single members.
  const sentinel = sentinelPortsOf(spec).filter((port) => mayHaveSentinel && port === 'sentinel');
  const ports = [clientPort, clusterPort, ...namedPorts([...interfacesOf(spec), ...sentinel])] as const;
  return exposedService(cluster, name, memberLabels(name), ports, spec.service, distributionOf(cluster));
}

/**
 * PreferClose means the same as PreferSameZone, which Kubernetes rejects before 1.34. Only the main Service has a preference: the
 * leaders of several shards would get uneven shares, and the other Services don't choose between members.
 */
function distributionOf({ spec }: StorageCluster): JsonObject {
  const wanted = spec.service?.trafficDistribution ?? 'PreferSameZone';
  return wanted === 'None' ? {} : { trafficDistribution: wanted === 'PreferSameZone' ? 'PreferClose' : wanted };
}

function namedPorts(names: readonly (keyof typeof PORTS)[]): readonly JsonObject[] {
  return names.map((name) => ({ name, port: PORTS[name], targetPort: name, protocol: 'TCP' }));
}

export function leaderService(cluster: StorageCluster): RenderedObject {
  const { name } = cluster.metadata;
  const selector = { ...memberLabels(name), [LABELS.role]: 'leader' };
  return exposedService(cluster, leaderServiceName(name), selector, [clientPort], cluster.spec.service?.leader);
}

/** Fields that the user did not set are not applied, so Kubernetes and other controllers can own them. */
export function exposedService(
  cluster: StorageCluster,
  name: string,
  selector: JsonObject,
  [mainPort, ...otherPorts]: readonly [JsonObject, ...JsonObject[]],
  exposure: Exposure = {},
  routing: JsonObject = {},
): RenderedObject {
  const { type, nodePort, externalTrafficPolicy, loadBalancerClass, loadBalancerSourceRanges } = exposure;
  const ports = [{ ...mainPort, nodePort }, ...otherPorts];
  const spec = { type, selector, ports, externalTrafficPolicy, loadBalancerClass, loadBalancerSourceRanges };
  return renderedObject(cluster, { ...serviceType, name }, { ...spec, ...routing, ...familiesOf(cluster) }, exposure);
}

function familiesOf({ spec: { service } }: StorageCluster): JsonObject {
  const { ipFamilyPolicy, ipFamilies } = service ?? {};
  return { ...(ipFamilyPolicy && { ipFamilyPolicy }), ...(ipFamilies && { ipFamilies }) };
}

export function membersService(cluster: StorageCluster): RenderedObject {
  const { name } = cluster.metadata;
  return renderedObject(
    cluster,
    { ...serviceType, name: membersServiceName(name) },
    {
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      ...familiesOf(cluster),
      selector: memberLabels(name),
      ports: [
        peerPort,
        httpPort,
        clientPort,
        clusterPort,
        ...namedPorts([...interfacesOf(cluster.spec), ...sentinelPortsOf(cluster.spec)]),
      ],
    },
  );
}
