import type { Clock } from '../../base/clock.ts';
import type { ClientLink, ShardService } from '../calls/command-service.ts';
import type { Admission } from '../writes/admission.ts';
import type { ShardPart } from './shard-part.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import type { Zones } from '../zones.ts';

/** What routing needs from the storage node. */
export interface LocalNode {
  /** The number of the member's own shard. */
  readonly shard: number;
  readonly clock: Clock;
  readonly catalog: Catalog;
  readonly admission: Admission;
  readonly memory: MemoryBudget;
  readonly zones: Zones;
  /** Null while the member has no open data. */
  shards(): ShardPart | null;
  /** A connection to this member's own shard. */
  connectLocally(via?: ClientLink): ShardService;
  mayDiscardWrites(): boolean;
  unavailableReason(): string;
}
