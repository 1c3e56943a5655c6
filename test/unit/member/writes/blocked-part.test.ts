import { expect, test } from '@jest/globals';
import { BLOCKED } from '../../../../src/storage/keyspace/commands/command.ts';
import type { Outcome, OutcomeCallback } from '../../../../src/member/calls/command-service.ts';
import type { Replica } from '../../../../src/member/replica/replica.ts';
import { BlockedPart } from '../../../../src/member/writes/blocked-part.ts';
import type { CommandHandler } from '../../../../src/member/writes/command-handler.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { commandOf } from '../../../support/commands.ts';

/** A blocked command on a member whose state machine reports `isWaiting`. `written` has the operations it proposed. */
function blockedCommand(isWaiting: boolean): {
  readonly part: BlockedPart;
  readonly written: { readonly type: string; readonly done: OutcomeCallback }[];
  readonly outcome: () => Outcome | null;
} {
  const written: { type: string; done: OutcomeCallback }[] = [];
  const commands = { write: ({ type }: { type: string }, done: OutcomeCallback) => written.push({ type, done }) };
  const replica = { status: { id: 'member', term: 1 }, state: { isWaiting: () => isWaiting } };
  const part = new BlockedPart(replica as unknown as Replica, commands as unknown as CommandHandler, new SeededRandom(1));
  let outcome: Outcome | null = null;
  part.begin(commandOf('BLPOP', 'queue', '0'), (result) => (outcome = result));
  return { part, written, outcome: () => outcome };
}

const BEGAN = { type: 'replied', reply: BLOCKED } as const;

test('the leader reports that a command waits, but a snapshot already includes the end of the wait', () => {
  const { part, written, outcome } = blockedCommand(false);
  part.installed();
  written[0]!.done(BEGAN);
  expect(outcome()).toEqual({ type: 'unknown', message: 'this member has missed the reply to a blocked command' });
  expect(written.map(({ type }) => type)).toEqual(['blocking', 'stop-waiting']);
});

test('a command that the snapshot includes goes on waiting', () => {
  const { part, written, outcome } = blockedCommand(true);
  part.installed();
  written[0]!.done(BEGAN);
  expect(outcome()).toBeNull();
  expect(written).toHaveLength(1);
});
