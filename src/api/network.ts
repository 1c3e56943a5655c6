/** The parts of the spec that decide how the members can be reached, and by whom. */
import * as z from 'zod';
import { reservedKeyRule } from './reserved-keys.ts';
import { field } from './schema.ts';
import type { DeepReadonly, ValidationRule } from './schema.ts';

const cidr = () =>
  z
    .string()
    .max(49)
    .regex(/^[0-9a-fA-F:.]+[/][0-9]{1,3}$/);

/** A DNS name, which may start with a wildcard, or an IP address. */
const addressPattern =
  /^(([*][.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*|([0-9a-f]{0,4}:){2,7}[0-9a-f]{0,4})$/;

const exposureSchema = z.object({
  type: field(z.enum(['ClusterIP', 'NodePort', 'LoadBalancer']).optional(), 'Type of the Service; ClusterIP by default.'),
  labels: field(z.record(z.string(), z.string().max(63)).optional(), 'Additional labels of the Service.', {
    rules: [reservedKeyRule('labels')],
    maxProperties: 64,
  }),
  annotations: field(
    z.record(z.string(), z.string()).optional(),
    'Annotations of the Service, for example for your load balancer or for ExternalDNS.',
    { rules: [reservedKeyRule('annotations')], maxProperties: 64 },
  ),
  nodePort: field(
    z.int().min(1).max(65_535).optional(),
    'With NodePort or LoadBalancer: the port on each node. By default, Kubernetes chooses one.',
    { format: 'int32' },
  ),
  externalTrafficPolicy: field(
    z.enum(['Cluster', 'Local']).optional(),
    "With NodePort or LoadBalancer: Local keeps the client's IP address, so that an ipBlock in spec.networkPolicy can match it.",
  ),
  loadBalancerClass: field(
    z.string().min(1).max(317).optional(),
    'With LoadBalancer: the implementation to use. Kubernetes allows no change while the type is LoadBalancer.',
  ),
  loadBalancerSourceRanges: field(
    z.array(cidr()).max(64).optional(),
    'With LoadBalancer: the networks that may connect, such as 192.0.2.0/24. By default, all may.',
    { listType: 'atomic' },
  ),
});

export type Exposure = DeepReadonly<z.output<typeof exposureSchema>>;

function needsType(name: keyof Exposure, ...types: readonly string[]): ValidationRule {
  return {
    rule: `!has(self.${name}) || has(self.type) && self.type in [${types.map((type) => `'${type}'`).join(', ')}]`,
    message: `${name} needs the type ${types.join(' or ')}`,
    fieldPath: `.${name}`,
  };
}

const exposureRules = [
  needsType('nodePort', 'NodePort', 'LoadBalancer'),
  needsType('externalTrafficPolicy', 'NodePort', 'LoadBalancer'),
  needsType('loadBalancerClass', 'LoadBalancer'),
  needsType('loadBalancerSourceRanges', 'LoadBalancer'),
];

export const exposureField = (description: string) => field(exposureSchema.optional(), description, { rules: exposureRules });

/** There is no `externalIPs`: with it, anyone who can create a StorageCluster could intercept traffic (CVE-2020-8554). */
export const serviceField = field(
  exposureSchema
    .extend({
      externalAddresses: field(
        z.array(z.string().max(253).regex(addressPattern)).max(32).optional(),
        "DNS names and IP addresses at which clients outside of Kubernetes reach either Service. They are added to the members' certificates.",
        { listType: 'set' },
      ),
      ipFamilyPolicy: field(
        z.enum(['SingleStack', 'PreferDualStack', 'RequireDualStack']).optional(),
        'Whether all Services of the cluster have addresses of both IP families. To go back to one, set SingleStack.',
      ),
      ipFamilies: field(
        z
          .array(z.enum(['IPv4', 'IPv6']))
          .min(1)
          .max(2)
          .optional(),
        'The IP families of all Services of the cluster. Kubernetes allows no change of the first one.',
        { listType: 'atomic' },
      ),
      trafficDistribution: field(
        z.enum(['PreferSameZone', 'PreferClose', 'PreferSameNode', 'None']).optional(),
        "Which members get new connections. PreferSameZone (the default, also called PreferClose): those in the client's zone if one is ready, otherwise all. It has no effect before Kubernetes 1.31. PreferSameNode: first one on the client's node; needs Kubernetes 1.34. None: all members.",
      ),
      publishSentinel: field(
        z.boolean().optional(),
        'With NodePort or LoadBalancer: whether the Service has the port of Sentinel, which tells the addresses of the members without a password. By default it does not, unless it already has.',
      ),
      leader: exposureField('The Service <name>-leader. It inherits only the IP families.'),
    })
    .optional(),
  'The Service <name>, to which applications connect. A change restarts no member.',
  {
    rules: [
      ...exposureRules,
      {
        rule: "!has(self.ipFamilies) || size(self.ipFamilies) == 1 || self.ipFamilies[0] != self.ipFamilies[1] && has(self.ipFamilyPolicy) && self.ipFamilyPolicy != 'SingleStack'",
        message: 'two ipFamilies must differ, and need the ipFamilyPolicy PreferDualStack or RequireDualStack',
        fieldPath: '.ipFamilies',
      },
    ],
  },
);

const selectorSchema = z.object({
  matchLabels: field(z.record(z.string(), z.string().max(63)).optional(), 'Labels that must all match.', { maxProperties: 64 }),
  matchExpressions: field(
    z
      .array(
        z.object({
          key: field(z.string().min(1).max(317), 'Key of the label.'),
          operator: field(z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']), 'How the label is compared with the values.'),
          values: field(z.array(z.string().max(63)).max(64).optional(), 'Values for In and NotIn.', { listType: 'atomic' }),
        }),
      )
      .max(16)
      .optional(),
    'Requirements that must all be met.',
    { listType: 'atomic' },
  ),
});

const peerSchema = z.object({
  podSelector: field(
    selectorSchema.optional(),
    "Pods with these labels. Without namespaceSelector, only those in the cluster's namespace.",
  ),
  namespaceSelector: field(selectorSchema.optional(), 'Pods in namespaces with these labels.'),
  ipBlock: field(
    z
      .object({
        cidr: field(cidr(), 'The network, such as 192.0.2.0/24.'),
        except: field(z.array(cidr()).max(64).optional(), 'Parts of the network that may not connect.', { listType: 'atomic' }),
      })
      .optional(),
    'A range of IP addresses.',
  ),
});

export type NetworkPeer = DeepReadonly<z.output<typeof peerSchema>>;

const peersField = (description: string) =>
  field(z.array(peerSchema).max(32).optional(), description, {
    listType: 'atomic',
    rules: [
      {
        rule: 'self.all(peer, has(peer.ipBlock) != (has(peer.podSelector) || has(peer.namespaceSelector)))',
        message: 'each entry needs either an ipBlock, or at least one of podSelector and namespaceSelector',
      },
    ],
  });

export const networkPolicyField = field(
  z
    .object({
      enabled: field(
        z.boolean().optional(),
        "Whether the operator creates a NetworkPolicy; true by default. It allows only members to connect to port 7946, and always allows the operator and the cluster's own pods to connect to ports 6379, 6380 and 8080. If false, your own policies must allow these connections.",
      ),
      clients: peersField(
        'Who else can connect to ports 6379 and 6380 and to those of spec.interfaces, as in the `from` of a NetworkPolicy. If absent, everyone can, unless another NetworkPolicy selects the pods: then that policy decides. If empty, nobody else can.',
      ),
      monitoring: peersField(
        'Who else can connect to port 8080, such as Prometheus, and the API server for kubectl quorate. If absent, everyone can, unless another NetworkPolicy selects the pods. If empty, nobody else can.',
      ),
    })
    .optional(),
  'Who can connect to the members.',
  {
    rules: [
      {
        rule: '!has(self.enabled) || self.enabled || !has(self.clients) && !has(self.monitoring)',
        message: 'clients and monitoring would restrict nothing, because enabled is false; remove them, or set enabled to true',
      },
    ],
  },
);
