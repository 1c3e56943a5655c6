/** How the parts of a member, such as reads and writes, take part in the turns of its replica (replica.ts). */
import type { Answer, CoreStatus, EntriesToRead, Entry, LogBase, SnapshotToSend } from '../../replication/consensus/core.ts';
import type { PeerFrame } from '../../replication/peers/frame.ts';
import type { PeerAddress } from '../ports.ts';

/** Events that the rest of the node must handle. Called during a turn; handlers must not throw. */
export interface ReplicaEvents {
  roleChanged(status: CoreStatus): void;
  configurationChanged(status: CoreStatus): void;
  /** An entry could not be applied (rule S15). The replica applies nothing more. */
  poisoned(index: number, error: unknown): void;
  /** The pages have interrupted a change, so the state must be opened again (rule S32). @param index null unless an entry was being applied */
  pagesFailed(error: Error, index: number | null): void;
  featureLevelRaised(level: number): void;
  /** A member needs a snapshot. */
  snapshotWanted(wanted: SnapshotToSend): void;
  entriesWanted(wanted: EntriesToRead): void;
  frame(from: PeerAddress, frame: PeerFrame): void;
  /** A peer uses the protocol of the entry `since`, which is not ours. It may ask for a snapshot because it missed the switch. */
  otherProtocol(from: PeerAddress, since: number, asksForSnapshot: boolean): void;
  /** A new leader has discarded entries that were applied here. The replica does nothing more; it must be opened again. */
  rolledBack(): void;
}

/**
 * Each component takes part in the phases of a turn that it implements. A turn skips them if it only records what is on the disks, so a
 * component calls `Replica.wake` when it has work. Every tick runs them.
 */
export interface ReplicaComponent {
  /** Passes the requests since the last turn to the core. */
  propose?(status: CoreStatus): void;
  /** Whether it waits for a disk, and so needs every turn. */
  awaitsDisks?(): boolean;
  answered?(answer: Answer): void;
  /** Whether it may need the outcomes of the next entry. */
  awaits?(): boolean;
  applied?(entry: Entry): void;
  installed?(base: LogBase): void;
  /** Called at the end of the turn. */
  settle?(status: CoreStatus, appliedIndex: number): void;
}

type Phases = { readonly [Phase in Exclude<keyof ReplicaComponent, 'installed'>]: readonly Required<ReplicaComponent>[Phase][] };

/** The methods for each phase, in the order of `components`. This saves each turn dozens of lookups in objects of different classes. */
export function phasesOf(components: readonly ReplicaComponent[]): Phases {
  return {
    propose: components.flatMap((each) => each.propose?.bind(each) ?? []),
    awaitsDisks: components.flatMap((each) => each.awaitsDisks?.bind(each) ?? []),
    answered: components.flatMap((each) => each.answered?.bind(each) ?? []),
    awaits: components.flatMap((each) => each.awaits?.bind(each) ?? []),
    applied: components.flatMap((each) => each.applied?.bind(each) ?? []),
    settle: components.flatMap((each) => each.settle?.bind(each) ?? []),
  };
}
