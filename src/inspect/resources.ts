/** Kinds that only the command line needs; the others are in src/kubernetes/resources.ts. */
import type { Resource } from '../kubernetes/api.ts';
import type { KubernetesObject } from '../kubernetes/objects.ts';

export const NAMESPACES: Resource<KubernetesObject> = {
  group: '',
  version: 'v1',
  plural: 'namespaces',
  kind: 'Namespace',
  namespaced: false,
};
