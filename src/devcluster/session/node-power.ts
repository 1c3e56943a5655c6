/**
 * Switches nodes off and on according to an annotation, which any Kubernetes client can set. `off` cuts the power immediately.
 * If the annotation is removed or has another value, the node restarts with its disks.
 */
import type { ModelCluster } from '../model/cluster.ts';
import { NODES } from '../../kubernetes/resources.ts';
import type { Access } from '../../inspect/access.ts';

export const POWER_ANNOTATION = 'dev.quorate.io/power';
export const POWER_OFF = 'off';

export class NodePower {
  readonly #cluster: ModelCluster;
  readonly #access: Access;
  readonly #off = new Set<string>();

  constructor(cluster: ModelCluster, access: Access) {
    this.#cluster = cluster;
    this.#access = access;
  }

  /** Switches nodes according to their current annotations. */
  async follow(): Promise<void> {
    for (const { metadata } of await this.#access.all(NODES, null)) {
      const { name } = metadata;
      const isOff = metadata.annotations?.[POWER_ANNOTATION] === POWER_OFF;
      if (isOff === this.#off.has(name)) continue;
      if (isOff) {
        this.#off.add(name);
        this.#cluster.node(name).cutPower();
      } else {
        this.#off.delete(name);
        this.#cluster.node(name).recover();
      }
    }
  }
}
