/** The kinds of objects that we use, with their group, version and plural. */
import { BACKUP_NAMES, SCHEDULED_BACKUP_NAMES } from '../../api/backup.ts';
import { GROUP, KIND, PLURAL, VERSION } from '../../api/constants.ts';
import { STORAGE_SHARD_NAMES } from '../../api/storage-shard.ts';
import type {
  Backup,
  ControllerRevision,
  Deployment,
  KubernetesEvent,
  KubernetesObject,
  Lease,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ScheduledBackup,
  Secret,
  Service,
  StatefulSet,
  StorageClass,
  StorageShard,
  StoredStorageCluster,
} from './objects.ts';
import type { Resource } from './api.ts';
import type { StoredObject } from './object-store.ts';

function kind<Kind extends KubernetesObject>(
  group: string,
  version: string,
  plural: string,
  name: string,
  namespaced = true,
): Resource<Kind> {
  return { group, version, plural, kind: name, namespaced };
}

export const STORAGE_CLUSTERS = kind<StoredStorageCluster>(GROUP, VERSION, PLURAL, KIND);
export const STORAGE_SHARDS = kind<StorageShard>(GROUP, VERSION, STORAGE_SHARD_NAMES.plural, STORAGE_SHARD_NAMES.kind);
export const BACKUPS = kind<Backup>(GROUP, VERSION, BACKUP_NAMES.plural, BACKUP_NAMES.kind);
export const SCHEDULED_BACKUPS = kind<ScheduledBackup>(
  GROUP,
  VERSION,
  SCHEDULED_BACKUP_NAMES.plural,
  SCHEDULED_BACKUP_NAMES.kind,
);
export const DEPLOYMENTS = kind<Deployment>('apps', 'v1', 'deployments', 'Deployment');
export const PODS = kind<Pod>('', 'v1', 'pods', 'Pod');
export const STATEFUL_SETS = kind<StatefulSet>('apps', 'v1', 'statefulsets', 'StatefulSet');
export const CONTROLLER_REVISIONS = kind<ControllerRevision>('apps', 'v1', 'controllerrevisions', 'ControllerRevision');
export const CLAIMS = kind<PersistentVolumeClaim>('', 'v1', 'persistentvolumeclaims', 'PersistentVolumeClaim');
export const VOLUMES = kind<PersistentVolume>('', 'v1', 'persistentvolumes', 'PersistentVolume', false);
export const STORAGE_CLASSES = kind<StorageClass>('storage.k8s.io', 'v1', 'storageclasses', 'StorageClass', false);
export const NAMESPACES = kind<KubernetesObject>('', 'v1', 'namespaces', 'Namespace', false);
export const NODES = kind<Node>('', 'v1', 'nodes', 'Node', false);
export const SECRETS = kind<Secret>('', 'v1', 'secrets', 'Secret');
export const SERVICES = kind<Service>('', 'v1', 'services', 'Service');
export const CONFIG_MAPS = kind<KubernetesObject>('', 'v1', 'configmaps', 'ConfigMap');
export const SERVICE_ACCOUNTS = kind<KubernetesObject>('', 'v1', 'serviceaccounts', 'ServiceAccount');
export const NETWORK_POLICIES = kind<StoredObject>('networking.k8s.io', 'v1', 'networkpolicies', 'NetworkPolicy');
export const DISRUPTION_BUDGETS = kind<StoredObject>('policy', 'v1', 'poddisruptionbudgets', 'PodDisruptionBudget');
export const CERTIFICATES = kind<KubernetesObject>('cert-manager.io', 'v1', 'certificates', 'Certificate');
export const LEASES = kind<Lease>('coordination.k8s.io', 'v1', 'leases', 'Lease');
export const EVENTS = kind<KubernetesEvent>('events.k8s.io', 'v1', 'events', 'Event');
