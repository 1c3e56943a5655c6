/** The reads that a member answers from its own state, and what makes them current. */
import type { SpaceName } from '../../base/space.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import type { Key } from '../../storage/keyspace/keys/key.ts';
import type { ReadRun } from '../calls/command-service.ts';

export type ReadCall = (
  | { readonly type: 'read'; readonly command: Command; readonly replyBytesMax?: (() => number) | undefined }
  | ReadRun
  /** Without keys, it only waits until this member has the acknowledged writes: all of them, or those of a space. */
  | { readonly type: 'last-touches'; readonly keys: readonly Key[]; readonly space?: SpaceName }
) & {
  /** This member may not have applied all writes of the connection yet. */
  readonly followsWrites?: boolean;
};

export function isReadCall(request: { readonly type: string }): request is ReadCall {
  return request.type === 'read' || request.type === 'read-run' || request.type === 'last-touches';
}

/** How many reads of clients it holds. */
export function countOf(call: ReadCall): number {
  if (call.type === 'last-touches') return call.keys.length > 0 || call.space ? 1 : 0;
  return call.type === 'read' ? 1 : call.run.count;
}

/** The index that must be applied before reads are answered, and the log time when it was confirmed. */
export interface Confirmation {
  readonly index: number;
  readonly timeMs: number;
  readonly term: number;
}
