/** API paths of the cluster under test. */
export const CLUSTER = 'orders';
/** Its other site. */
export const SPARE = 'spare';
export const PATHS = {
  clusters: '/apis/quorate.io/v1alpha1/namespaces/shop/storageclusters',
  orders: `/apis/quorate.io/v1alpha1/namespaces/shop/storageclusters/${CLUSTER}`,
  spare: `/apis/quorate.io/v1alpha1/namespaces/shop/storageclusters/${SPARE}`,
  backups: '/apis/quorate.io/v1alpha1/namespaces/shop/backups',
  pods: '/api/v1/namespaces/shop/pods',
  claims: '/api/v1/namespaces/shop/persistentvolumeclaims',
  membersSecret: `/api/v1/namespaces/shop/secrets/${CLUSTER}-members-tls`,
  volumes: '/api/v1/persistentvolumes',
  nodes: '/api/v1/nodes',
  shards: '/apis/quorate.io/v1alpha1/namespaces/shop/storageshards',
  sets: '/apis/apps/v1/namespaces/shop/statefulsets',
  set: `/apis/apps/v1/namespaces/shop/statefulsets/${CLUSTER}-shard-0`,
} as const;

export const LEASE = '/apis/coordination.k8s.io/v1/namespaces/quorate/leases/operator';
