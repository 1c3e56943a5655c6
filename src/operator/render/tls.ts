/** The names in a cluster's certificate, and the objects that hold it. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import { leaderServiceName, membersServiceName } from './names.ts';

export const CERTIFICATE_TYPE = { apiVersion: 'cert-manager.io/v1', kind: 'Certificate' } as const;

/**
 * `members-tls`: the files that members mount. `ca`: only the trusted authorities, for applications. `ca-key`: the operator's own
 * authority, which no pod mounts. `issued`: written by cert-manager.
 */
export function tlsSecretName(cluster: string, purpose: 'members-tls' | 'ca' | 'ca-key' | 'issued'): string {
  return `${cluster}-${purpose}`;
}

/** Where certificates come from, and the Secret that has them or the key to issue them. */
export function tlsSourceOf({ metadata: { name }, spec: { tls } }: StorageCluster) {
  if (tls.secretName !== undefined) return { kind: 'Secret', secret: tls.secretName } as const;
  if (tls.issuerRef !== undefined) return { kind: 'Issuer', secret: tlsSecretName(name, 'issued') } as const;
  return { kind: 'Operator', secret: tlsSecretName(name, 'ca-key') } as const;
}

/** The DNS name under which other members and the operator verify a member. */
export function memberHost(cluster: { readonly name: string; readonly namespace: string }, member: string): string {
  return `${member}.${membersServiceName(cluster.name)}.${cluster.namespace}.svc`;
}

/** Every name and address under which the members can be reached. The local ones are for `kubectl port-forward`. */
export function certificateHosts({ metadata, spec }: StorageCluster): readonly string[] {
  const { name, namespace } = metadata;
  const services = [name, leaderServiceName(name)];
  const qualified = [memberHost(metadata, '*'), ...services.map((service) => `${service}.${namespace}.svc`)];
  return [
    ...qualified.flatMap((host) => [host, `${host}.cluster.local`]),
    ...services.flatMap((service) => [service, `${service}.${namespace}`]),
    'localhost',
    '127.0.0.1',
    ...(spec.service?.externalAddresses ?? []),
  ];
}

/** The request to cert-manager; none without `spec.tls.issuerRef`. */
export function certificates(cluster: StorageCluster): readonly RenderedObject[] {
  const { issuerRef } = cluster.spec.tls;
  if (issuerRef === undefined) return [];
  const name = tlsSecretName(cluster.metadata.name, 'issued');
  const hosts = certificateHosts(cluster);
  const ipAddresses = hosts.filter((host) => /^[\d.]+$|:/.test(host));
  const request = renderedObject(
    cluster,
    { ...CERTIFICATE_TYPE, name },
    {
      secretName: name,
      ...(cluster.spec.inheritedMetadata && { secretTemplate: cluster.spec.inheritedMetadata }),
      issuerRef,
      commonName: cluster.metadata.name,
      dnsNames: hosts.filter((host) => !ipAddresses.includes(host)),
      ipAddresses,
      usages: ['digital signature', 'server auth', 'client auth'],
      privateKey: { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' },
    },
  );
  return [request];
}
