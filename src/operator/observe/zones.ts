/** The zones of the nodes that members run on. A node never changes its zone, so each is read once. */
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { NODES } from '../../system/kubernetes/resources.ts';
import { unlessForbidden } from './volumes.ts';

/** When the cache has this many nodes, it is cleared. */
const NODES_MAX = 100_000;

export class ZonesCache {
  readonly #zones = new Map<string, string | null>();

  /** By node; null if it has no zone, or if the operator may not read it. */
  async observe(
    api: Pick<KubernetesApi, 'find'>,
    pods: readonly Pod[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string | null>> {
    const zones = new Map<string, string | null>();
    for (const name of pods.flatMap(({ spec }) => spec?.nodeName ?? [])) {
      if (!this.#zones.has(name)) {
        const node = await unlessForbidden(null, () => api.find(NODES, { namespace: null, name }, { signal }));
        if (this.#zones.size >= NODES_MAX) this.#zones.clear();
        this.#zones.set(name, node?.metadata.labels?.['topology.kubernetes.io/zone'] ?? null);
      }
      zones.set(name, this.#zones.get(name) ?? null);
    }
    return zones;
  }
}
