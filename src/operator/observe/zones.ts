/**
 * The zones of the nodes that members run on. A node is read again when it gets a new pod: it may have been labelled since, or be
 * another machine with the same name. A caller that needs recent labels also reads it at intervals.
 */
import type { Clock } from '../../base/clock.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { NODES } from '../../system/kubernetes/resources.ts';
import { unlessForbidden } from './volumes.ts';

/** When the cache has this many nodes, it is cleared. */
const NODES_MAX = 100_000;
/** Users who prefer a zone may label their nodes afterwards. */
const RECENT_MS = 60_000;

export class ZonesCache {
  /** `readFor` is the creation time of the newest pod that was seen on the node. */
  readonly #zones = new Map<string, { readonly zone: string | null; readonly readFor: string; readonly readAtMs: number }>();

  /** By node; null if it has no zone, or if the operator may not read it. */
  async observe(
    { api, clock }: { readonly api: Pick<KubernetesApi, 'find'>; readonly clock: Clock },
    pods: readonly Pod[],
    needsRecent: boolean,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string | null>> {
    const zones = new Map<string, string | null>();
    for (const { metadata, spec } of pods) {
      const [name, createdAt] = [spec?.nodeName, metadata.creationTimestamp ?? ''];
      if (name === undefined) continue;
      const known = this.#zones.get(name);
      const isOld = needsRecent && clock.monotonicMs() - (known?.readAtMs ?? 0) >= RECENT_MS;
      if (known === undefined || known.readFor < createdAt || isOld) {
        const node = await unlessForbidden(null, () => api.find(NODES, { namespace: null, name }, { signal }));
        if (this.#zones.size >= NODES_MAX) this.#zones.clear();
        const zone = node?.metadata.labels?.['topology.kubernetes.io/zone'] ?? null;
        const readFor = known !== undefined && known.readFor > createdAt ? known.readFor : createdAt;
        this.#zones.set(name, { zone, readFor, readAtMs: clock.monotonicMs() });
      }
      zones.set(name, this.#zones.get(name)?.zone ?? null);
    }
    return zones;
  }
}
