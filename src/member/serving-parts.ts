/** What a running member (serving.ts) is made of, and what it reports to its storage node. */
import type { MemberId } from '../base/ids.ts';
import type { SnapshotFiles } from '../disk/snapshot-files.ts';
import type { Identity, Membership, WriteAheadLog } from '../disk/types.ts';
import type { Subscriptions } from './channels/subscriptions.ts';
import type { CoreInForce } from './core-host.ts';
import type { Divergence } from './integrity/state-hashes.ts';
import type { Log } from './log.ts';
import type { CreateCore, ProtocolEvents } from './membership/protocol-switch.ts';
import type { NodeConfig } from './node-config.ts';
import type { NodePorts } from './ports.ts';
import type { ReplicaParts } from './replica.ts';
import type { LocalNode } from './shards/local-node.ts';
import type { Admission } from './writes/admission.ts';
import type { Catalog } from '../store/catalog.ts';

/** Events that the storage node must handle immediately. */
export interface RunningMemberEvents extends ProtocolEvents {
  /** A confirmed leader reports that this id was removed (rule S3). May be called more than once. */
  removed(id: MemberId, removedAt: number): void;
  outdatedVolume(message: string): void;
  higherGeneration(message: string): void;
  poisoned(index: number, error: unknown): void;
  /** The states of members differ (rule S15). */
  diverged(divergence: Divergence): void;
  /** The entries that a damaged disk had lost are on disk again (rule S11). */
  healed(): void;
  /** A failover discarded entries that this member had applied. It must be opened again, to apply its log without them. */
  rolledBack(): void;
}

export interface RunningMemberParts {
  readonly config: NodeConfig;
  readonly catalog: Catalog;
  readonly identity: Identity;
  readonly membership: Membership;
  readonly folder: string;
  readonly ports: NodePorts;
  readonly admission: Admission;
  readonly subscriptions: Subscriptions;
  readonly spaceListeners: ReadonlySet<() => void>;
  readonly target: LocalNode;
  /** The level that a new cluster starts with, if this process has helped to create it; otherwise 1 (rule S16). */
  readonly firstFeatureLevel: number;
  readonly log: Log;
  readonly events: RunningMemberEvents;
}

/** The result of opening the log and the newest snapshot (open-serving.ts). */
export interface OpenedParts {
  readonly inForce: CoreInForce;
  readonly createCore: CreateCore;
  readonly state: ReplicaParts['state'];
  readonly log: WriteAheadLog;
  readonly files: SnapshotFiles;
  readonly appliedIndex: number;
  readonly peerMemory: ReplicaParts['peerMemory'];
}
