/**
 * The zones of the nodes that members run on. A node is read again when it gets a new pod: it may have been labelled since, or be
 * another machine with the same name.
 */
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { NODES } from '../../system/kubernetes/resources.ts';
import { unlessForbidden } from './volumes.ts';

/** When the cache has this many nodes, it is cleared. */
const NODES_MAX = 100_000;

export class ZonesCache {
  /** `readFor` is the creation time of the newest pod that was seen on the node. */
  readonly #zones = new Map<string, { readonly zone: string | null; readonly readFor: string }>();

  /** By node; null if it has no zone, or if the operator may not read it. */
  async observe(
    api: Pick<KubernetesApi, 'find'>,
    pods: readonly Pod[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string | null>> {
    const zones = new Map<string, string | null>();
    for (const { metadata, spec } of pods) {
      const [name, createdAt] = [spec?.nodeName, metadata.creationTimestamp ?? ''];
      if (name === undefined) continue;
      const known = this.#zones.get(name);
      if (known === undefined || known.readFor < createdAt) {
        const node = await unlessForbidden(null, () => api.find(NODES, { namespace: null, name }, { signal }));
        if (this.#zones.size >= NODES_MAX) this.#zones.clear();
        this.#zones.set(name, { zone: node?.metadata.labels?.['topology.kubernetes.io/zone'] ?? null, readFor: createdAt });
      }
      zones.set(name, this.#zones.get(name)?.zone ?? null);
    }
    return zones;
  }
}
