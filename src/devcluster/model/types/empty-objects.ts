/**
 * The zero values of the API server's Go types, which contain every struct that is not a pointer. A new object is compared with
 * the zero value of its kind, so its creator owns the fields in these structs, but not the structs themselves (k8s.io/api, from
 * marshalling `T{}`).
 */
import type { JsonObject } from '../../../base/json.ts';

const podSpec = { containers: [] };
const template = { metadata: {}, spec: podSpec };

const byKind: Readonly<Record<string, JsonObject>> = {
  'v1 Namespace': { spec: {}, status: {} },
  'v1 Node': { spec: {}, status: { daemonEndpoints: { kubeletEndpoint: {} }, nodeInfo: {} } },
  'v1 Pod': { spec: podSpec, status: {} },
  'v1 Service': { spec: {}, status: { loadBalancer: {} } },
  'v1 PersistentVolume': { spec: {}, status: {} },
  'v1 PersistentVolumeClaim': { spec: { resources: {} }, status: {} },
  'v1 Event': { involvedObject: {}, source: {} },
  'events.k8s.io/v1 Event': { regarding: {}, deprecatedSource: {} },
  'apps/v1 StatefulSet': { spec: { serviceName: '', template, updateStrategy: {} }, status: {} },
  'apps/v1 Deployment': { spec: { template, strategy: {} }, status: {} },
  'apps/v1 ReplicaSet': { spec: { template }, status: {} },
  'policy/v1 PodDisruptionBudget': { spec: {}, status: {} },
  'networking.k8s.io/v1 NetworkPolicy': { spec: { podSelector: {} } },
  'coordination.k8s.io/v1 Lease': { spec: {} },
  'rbac.authorization.k8s.io/v1 RoleBinding': { roleRef: {} },
  'rbac.authorization.k8s.io/v1 ClusterRoleBinding': { roleRef: {} },
  'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy': { spec: {}, status: {} },
  'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding': { spec: {} },
  'apiextensions.k8s.io/v1 CustomResourceDefinition': { spec: { names: {} }, status: { acceptedNames: {} } },
};

/** The result has no metadata, which nobody can own as a whole. */
export function emptyObject(apiVersion: string, kind: string): JsonObject {
  return byKind[`${apiVersion} ${kind}`] ?? {};
}
