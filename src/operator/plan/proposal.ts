/** The result of one concern of the planner: steps, gates that block steps, the current activity, and events. */
import type { BlockingGate, ConditionReason, EventReason } from '../../api/storage-cluster.ts';
import type { Step } from './step.ts';
import type { MemberId } from '../../base/ids.ts';

export interface Gate {
  readonly gate: BlockingGate;
  /** Null: the gate concerns the whole cluster. */
  readonly member: string | null;
  readonly message: string;
  readonly unblock: string;
}

export interface Activity {
  /** The empty member that may receive the data of an archive. */
  readonly restoreInto?: MemberId;
  readonly reason: ConditionReason<'Progressing'>;
  readonly message: string;
}

export interface PlannedEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: EventReason;
  readonly action: string;
  readonly note: string;
}

export interface Proposal {
  readonly steps: readonly Step[];
  readonly blockedBy: readonly Gate[];
  /** Null: nothing is in progress. */
  readonly activity: Activity | null;
  readonly events: readonly PlannedEvent[];
  /** The member whose trial as a canary begins or continues (canary.ts). */
  readonly canary?: string | undefined;
  /** Steps are held back until this shard has a turn (turns.ts). */
  readonly wantsTurn?: true | undefined;
}

export const NOTHING: Proposal = { steps: [], blockedBy: [], activity: null, events: [] };

export function proposal(parts: Partial<Proposal>): Proposal {
  return { ...NOTHING, ...parts };
}

/** For proposals whose steps don't exclude each other. The first activity counts. */
export function joined(proposals: readonly Proposal[]): Proposal {
  return {
    steps: proposals.flatMap(({ steps }) => steps),
    blockedBy: distinctGates(proposals.flatMap(({ blockedBy }) => blockedBy)),
    activity: proposals.find(({ activity }) => activity !== null)?.activity ?? null,
    events: proposals.flatMap(({ events }) => events),
  };
}

/** Keeps one entry for each gate and member: the first. */
export function distinctGates(gates: readonly Gate[]): readonly Gate[] {
  return gates.filter(
    ({ gate: name, member }, position) => gates.findIndex((other) => other.gate === name && other.member === member) === position,
  );
}

export function gate(name: BlockingGate, member: string | null, message: string, unblock: string): Gate {
  return { gate: name, member, message, unblock };
}
