/**
 * Checks the final state, after all faults are repaired and clients have stopped: all members must be complete, equal and idle.
 */
import type { Configuration, CoreStatus } from '../../src/replication/consensus/core.ts';
import type { MemberId } from '../../src/base/ids.ts';
import { describeGap } from '../../src/storage/keyspace/content/walk.ts';
import type { StateMachine } from '../../src/storage/keyspace/state-machine.ts';
import { hold } from '../support/core-checker.ts';
import type { Build } from './builds.ts';

/** A member of the committed configuration in the final state. */
export interface FinalMember {
  readonly id: MemberId;
  readonly name: string;
  /** Why it does not serve; null if it does. */
  readonly halt: string | null;
  /** Null if its process is down or does not serve. */
  readonly status: CoreStatus | null;
  readonly appliedIndex: number;
  readonly stateHash: string;
  /** Of a walk through its pages. */
  readonly digest: string | null;
  /** Commands that were accepted but not answered. */
  readonly openCalls: number;
}

/** @throws if a member is not idle, or differs from the others */
export function checkRest(configuration: Configuration, wanted: number, members: readonly FinalMember[]): void {
  const voters = configuration.members.filter(({ role }) => role === 'voter').length;
  hold(
    configuration.members.length === wanted && voters === wanted,
    `final state: expected ${wanted} voters, got ${voters} of ${configuration.members.length} members`,
  );
  const leaders = members.filter(({ status }) => status?.role === 'leader');
  hold(leaders.length === 1, `final state: ${leaders.length} members lead`);
  for (const member of members) checkMember(member, leaders[0]);
}

function checkMember({ name, halt, status, ...member }: FinalMember, leader: FinalMember | undefined): void {
  hold(halt === null, `final state: ${name} is halted: ${halt ?? ''}`);
  hold(status !== null, `final state: ${name} does not serve`);
  hold(!status.healing, `final state: ${name} still lacks entries that its damaged disk lost`);
  const { term, lastIndex, commitIndex, durableIndex } = status;
  hold(
    commitIndex === lastIndex && durableIndex === lastIndex && member.appliedIndex === lastIndex,
    `final state: ${name} has ${lastIndex} entries, of which ${durableIndex} are durable, ${commitIndex} committed and ${member.appliedIndex} applied`,
  );
  hold(
    term === leader?.status?.term &&
      lastIndex === leader.status.lastIndex &&
      status.position.term === leader.status.position.term,
    `final state: ${name} ends at entry ${lastIndex} in term ${term}, and the leader at ${leader?.status?.lastIndex ?? 0}`,
  );
  hold(member.stateHash === leader.stateHash, `S15: final state: ${name} has a different state than the leader`);
  hold(member.digest === leader.digest, `S33: final state: ${name} has other content than the leader`);
  hold(status.uncommittedBytes === 0, `final state: ${name} counts ${status.uncommittedBytes} bytes as uncommitted`);
  hold(status.transferTarget === null, `final state: ${name} still has a leadership transfer in progress`);
  hold(member.openCalls === 0, `final state: ${name} has ${member.openCalls} unanswered commands`);
}

/** Returns the digest of the content. @throws if a page is bad, or doesn't have exactly one owner */
export function checkPages(build: Build, name: string, { offlineKeyspace: keyspace }: StateMachine): string | null {
  keyspace.settle();
  const gaps: string[] = [];
  // Each build has its own classes, so only its own code can walk its data.
  const { value, unreached, problems } = build.readOwned(
    keyspace.pages,
    build.walkContent(keyspace, { gap: (gap) => gaps.push(`${describeGap(gap)}: ${gap.reason}`) }),
  );
  hold(gaps.length + problems.length === 0, `S33: final state: ${name} has bad pages: ${[...gaps, ...problems].join('; ')}`);
  hold(unreached === 0, `S31: final state: ${name} has leaked ${unreached} pages`);
  return value;
}
