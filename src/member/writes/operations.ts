/** What waits to be run by the leader, and how much room it needs. */
import type { Key } from '../../storage/keyspace/keys/key.ts';
import type { Operation, Origin } from '../../storage/keyspace/commands/operation.ts';
import type { OrderedRun, Outcome, OutcomeCallback, ReadAfterWrite, Ticket } from '../calls/command-service.ts';
import type { Run } from '../../storage/keyspace/commands/run.ts';
import { forPart } from '../calls/command-service.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Attempts } from '../../storage/pages/attempts.ts';

/** Everything that the leader executes in order of arrival. */
export type OrderedOperation = Operation | ReadAfterWrite | OrderedRun;

export interface WaitingOperation {
  /** Set once it has missed pages. For a run, they belong to its first command. */
  readonly attempts?: Attempts | undefined;
  /** It reads its pages with the thread blocked, because a later operation relies on it, or its time is running out. */
  readonly cannotWait?: boolean;
  readonly operation: OrderedOperation;
  readonly done: OutcomeCallback;
  /** The operation is rejected if it has not run by then. */
  readonly deadlineMs?: number;
  /** Who forwarded it to this member. */
  readonly origin?: Origin;
  readonly ticket?: Ticket | undefined;
  /** How often it was undone for lack of disk space. */
  readonly shortages?: number;
  /** It was undone for good, and only waits to get this in its turn. */
  readonly outcome?: Outcome | undefined;
}

/** Operations without a ticket count as one connection of their member. */
export function connectionOf({ origin, ticket }: WaitingOperation): string {
  return `${origin?.member ?? ''}/${ticket?.connection}`;
}

/** A part of a waiting run that has to wait by itself. */
export function waitingPart(waiting: WaitingOperation, run: Run): WaitingOperation {
  return { ...waiting, attempts: undefined, operation: { type: 'run', run }, done: forPart(waiting.done, run) };
}

/** Approximate size of an operation in the log. */
export function operationBytes(operation: OrderedOperation): number {
  switch (operation.type) {
    case 'run':
      return operation.run.bytes;
    case 'read-after-write':
      return partsBytes(operation.command.arguments);
    case 'command':
      return partsBytes(operation.arguments);
    case 'transaction':
      return operation.commands.reduce(
        (sum, command) => sum + partsBytes(command.arguments),
        keysBytes(operation.watches.map(({ key }) => key)),
      );
    case 'blocking':
      return partsBytes(operation.command.arguments);
    case 'tick':
    case 'forget-history':
    case 'raise-feature-level':
    case 'stop-waiting':
    case 'forget-waiters':
    case 'notify-events':
    case 'eviction':
    case 'primary-site':
      return 32;
    case 'shard':
      return 256 + operation.payload.length;
    case 'space':
      return 32 + operation.payload.length;
  }
}

/** Whether the operation may need more space for its data. A script is only stopped once it does. */
export function addsData(operation: OrderedOperation, state: Pick<StateMachine, 'catalog'>): boolean {
  switch (operation.type) {
    case 'command':
      if (operation.action.type !== 'write' || operation.definition.isScript) return false;
      return operation.action.grows || operation.definition.categories.includes('scripting');
    case 'shard':
      return operation.step.type === 'chunk';
    case 'space':
      return state.catalog.spaces[operation.space].addsData(operation.payload);
    case 'blocking':
      return addsData(operation.command, state);
    case 'transaction':
      return operation.commands.some((command) => addsData(command, state));
    default:
      return false;
  }
}

/** Size of a command. */
export function partsBytes(parts: readonly Uint8Array[]): number {
  let bytes = 8;
  for (const part of parts) bytes += part.length + 4;
  return bytes;
}

export function keysBytes(keys: readonly Key[]): number {
  return partsBytes(keys.map(({ bytes }) => bytes));
}

/** What the read-ahead searches. */
export function workOf({ operation }: WaitingOperation): Run | Operation {
  if (operation.type === 'run') return operation.run;
  return operation.type === 'read-after-write' ? operation.command : operation;
}
