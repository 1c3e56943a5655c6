/** Lets short writes pass the long ones of other connections, which may have to wait for seconds. */
import { connectionOf, operationBytes } from './operations.ts';
import type { WaitingOperation } from './operations.ts';

const SHORT_BYTES_MAX = 1024;
/** So few take little of a turn, and the long ones still get theirs. */
const PASSING_MAX = 64;

/** The order in which to run or forward them. Each connection keeps its own (rule S14). */
export function shortFirst(writes: WaitingOperation[]): WaitingOperation[] {
  const firstLong = writes.findIndex((write) => !isShort(write));
  if (firstLong < 0 || writes.findLastIndex(isShort) < firstLong) return writes;
  const passing = new Set<WaitingOperation>();
  const waiting = new Set<string>();
  for (const write of writes.slice(firstLong)) {
    if (!mayBePassed(write) || passing.size === PASSING_MAX) break;
    if (isShort(write) && !waiting.has(connectionOf(write))) passing.add(write);
    else waiting.add(connectionOf(write));
  }
  if (passing.size === 0) return writes;
  return [...writes.slice(0, firstLong), ...passing, ...writes.slice(firstLong).filter((write) => !passing.has(write))];
}

export function isShort({ operation }: WaitingOperation): boolean {
  if (operation.type === 'run') return operation.run.isFast && operation.run.bytes <= SHORT_BYTES_MAX;
  return operation.type === 'command' && operation.definition.isFast && operationBytes(operation) <= SHORT_BYTES_MAX;
}

/** Later writes rely on the others: they could serve a blocked command that has ended, or abort an earlier EXEC. */
function mayBePassed({ operation, ticket }: WaitingOperation): boolean {
  if (!ticket) return operation.type === 'tick';
  if (operation.type === 'transaction') return operation.watches.length === 0;
  return operation.type === 'run' || operation.type === 'command' || operation.type === 'read-after-write';
}
