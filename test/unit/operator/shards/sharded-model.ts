/** The production operator with a sharded cluster on the model of Kubernetes. Every stored change is checked against S25. */
import { expect } from '@jest/globals';
import { parseStatus } from '../../../../src/api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import type { JsonObject } from '../../../../src/base/json.ts';
import { countSlots } from '../../../../src/base/slots.ts';
import { field } from '../../../support/model-api.ts';
import { clusters, OperatorModel } from '../../../support/operator-model.ts';
import { shardInName } from '../../../support/operator-shards.ts';

export const ORDERS = `${clusters}/orders`;
export const SHARDS = clusters.replace('storageclusters', 'storageshards');
export const PODS = '/api/v1/namespaces/shop/pods';
export const CLAIMS = '/api/v1/namespaces/shop/persistentvolumeclaims';
export const SETS = '/apis/apps/v1/namespaces/shop/statefulsets';
export const BUDGETS = '/apis/policy/v1/namespaces/shop/poddisruptionbudgets';

export class ShardedModel extends OperatorModel {
  readonly #breaches: string[] = [];

  constructor(machines = 5) {
    super({ machines });
    this.api.store.onChange(({ type, collection, object }) => {
      if (type !== 'DELETED' || !collection.endsWith('/persistentvolumeclaims') || !this.exists(ORDERS)) return;
      const shard = this.nodes.slots.shards.get(object.metadata.labels?.['quorate.io/cluster-id'] ?? '');
      const isLast = !this.names(CLAIMS).some((name) => shardInName(name) === shard?.number && name !== object.metadata.name);
      if (isLast && countSlots(shard?.owned ?? []) > 0) this.#breaches.push(`${object.metadata.name} was deleted with its slots`);
    });
  }

  create(spec: object): void {
    const canary = { steadySeconds: 2, deadlineSeconds: 30 };
    const metadata = { name: 'orders', namespace: 'shop' };
    const body = { apiVersion: 'quorate.io/v1alpha1', kind: 'StorageCluster', metadata };
    this.apply(ORDERS, { ...body, spec: { version: '0.1.0', update: { canary }, ...spec } }, 'kubectl');
  }

  change(spec: JsonObject): void {
    this.merge(ORDERS, { spec });
  }

  status(path = ORDERS): StorageClusterStatus {
    const parsed = parseStatus(field(this.get(path), 'status'));
    if (!parsed.ok) throw new Error(parsed.reason);
    return parsed.value;
  }

  /** Such as `False Updating`. */
  condition(type: string): string {
    const found = this.status().conditions?.find((condition) => condition.type === type);
    return `${found?.status} ${found?.reason}`;
  }

  gates(): readonly string[] {
    return (this.status().blockedBy ?? []).map(({ gate }) => gate);
  }

  /** Waits until the status reports the current spec as reached. */
  async untilReconciled(): Promise<void> {
    await this.until('Ready', () => {
      const { observedGeneration, phase, sharding } = this.status();
      const isCurrent = observedGeneration === field(this.get(ORDERS), 'metadata.generation');
      return isCurrent && phase === 'Ready' && sharding?.disrupted === undefined;
    });
  }

  /** The number of slots of each group that has running members, by shard. */
  slots(): readonly number[] {
    const running = new Set([...this.nodes.running.values()].map(({ disk }) => String(disk.clusterId)));
    return [...this.nodes.slots.shards]
      .filter(([clusterId]) => running.has(clusterId))
      .sort(([, left], [, right]) => left.number - right.number)
      .map(([, { owned }]) => countSlots(owned));
  }

  podUids(shard: number): readonly string[] {
    return this.get(PODS).items.flatMap(({ metadata }) => (shardInName(metadata.name) === shard ? [metadata.uid] : []));
  }

  node(name: string) {
    const found = [...this.nodes.running.values()].find((node) => node.name === name);
    if (found === undefined) throw new Error(`${name} is not running`);
    return found;
  }

  eventReasons(): readonly string[] {
    return this.get('/apis/events.k8s.io/v1/namespaces/shop/events').items.map((event) => String(field(event, 'reason')));
  }

  override async stop(): Promise<void> {
    await super.stop();
    expect(this.#breaches).toEqual([]);
  }
}
