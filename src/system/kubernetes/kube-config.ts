/** Re-exports only the part of the client library that reads kubeconfigs, so that the bundle doesn't contain the rest. */
export { KubeConfig } from '@kubernetes/client-node';
