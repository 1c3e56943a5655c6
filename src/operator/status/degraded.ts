/** The condition Degraded: the cluster may be available, but something is wrong. Reports the most serious finding. */
import { mayHibernate, membersLosingVolumes } from '../plan/claim-deletion.ts';
import { votersOf } from '../plan/facts.ts';
import { answerOf } from '../plan/observation.ts';
import type { MemberObservation } from '../plan/observation.ts';
import { desiredMembers, isReadyMember, isSilent, votersWithoutClaim } from './conditions.ts';
import type { Finding, Snapshot } from './conditions.ts';
import { lackingText, lostText } from './interfaces.ts';
import { listOf } from './text.ts';
import { certificateProblem } from './tls.ts';
import { archiveFailure } from './archive.ts';

/** A clock that differs from the cluster's log time by more than this is reported (S13). */
export const CLOCK_OFFSET_MAX_MS = 5000;

export function degraded({ facts, outcome, gates, archive }: Snapshot, quorum: Finding<'QuorumAvailable'>): Finding<'Degraded'> {
  const worst = (reason: Finding<'Degraded'>['reason'], message: string): Finding<'Degraded'> => ({
    status: 'True',
    reason,
    message,
  });
  if (quorum.reason === 'QuorumLost') return worst('NoQuorum', quorum.message);
  const { members } = facts.observation;
  const said = (select: (member: MemberObservation) => string | null): string =>
    members.flatMap((member) => select(member) ?? []).join('; ');
  const diverged = said((member) => haltOf(member, (reason) => reason === 'StateDiverged') ?? divergenceOf(member));
  if (diverged !== '') return worst('StateDiverged', diverged);
  const losing = membersLosingVolumes(facts).map(({ name }) => name);
  if (losing.length > 0) {
    return worst(
      'VolumesTerminating',
      `The claims of ${listOf(losing)} were deleted: these members cannot start again once their pods stop.`,
    );
  }
  const halted = said((member) => haltOf(member, () => true));
  if (halted !== '') return worst('MembersHalted', halted);
  const { chunksLackingCopies = 0, chunksWithoutCopies = 0 } = facts.leader?.status.objects ?? {};
  if (chunksWithoutCopies > 0) return worst('ChunksLost', lostText(chunksWithoutCopies));
  const full = said((member) => fullOf(member));
  if (full !== '') return worst('Full', full);
  if (chunksLackingCopies > 0) return worst('ChunksLackCopies', lackingText(chunksLackingCopies));
  const certificate = certificateProblem(facts.observation);
  if (certificate !== null) return worst('CertificateInvalid', certificate);
  const skewed = said((member) => skewOf(member));
  if (skewed !== '') return worst('ClockSkew', skewed);
  if (outcome.failure !== null) return worst('ReconcileFailed', outcome.failure);
  const failure = archiveFailure(archive);
  if (failure) return worst(failure.reason, failure.message);
  if (mayHibernate(facts) && votersWithoutClaim(facts).length > 0) {
    return worst('MembersNotReady', `The volume claims of ${listOf(votersWithoutClaim(facts))} were deleted.`);
  }
  if (mayHibernate(facts)) return { status: 'False', reason: 'AsExpected', message: 'The cluster is hibernated.' };
  if (quorum.reason === 'NotCreated' || quorum.status === 'Unknown') {
    return { status: 'Unknown', reason: 'NotObserved', message: 'No leader has answered yet.' };
  }
  const voters = votersOf(facts.configuration ?? { index: 0, members: [] }).map(({ name }) => name);
  const lacking = voters.filter((name) => !isReadyMember(facts, name));
  // A replaced member is no longer a voter, but its successor may be unable to start.
  const missing = desiredMembers(facts).filter((name) => !voters.includes(name) && gates.some((gate) => gate.member === name));
  if (lacking.length === 0 && missing.length > 0) return worst('MembersNotReady', `Cannot join the cluster: ${listOf(missing)}.`);
  if (lacking.length === 0) return { status: 'False', reason: 'AsExpected', message: 'Every voter is ready.' };
  const silent = members.filter((member) => lacking.includes(member.name) && isSilent(member)).map(({ name }) => name);
  if (silent.length > 0) return worst('MembersUnreachable', `No answer from: ${listOf(silent)}.`);
  return worst('MembersNotReady', `Not ready: ${listOf(lacking)}.`);
}

function haltOf(member: MemberObservation, selects: (reason: string) => boolean): string | null {
  const halt = answerOf(member)?.halt ?? null;
  return halt !== null && selects(halt.reason) ? `${member.name} halted (${halt.reason}): ${halt.message}` : null;
}

function divergenceOf(member: MemberObservation): string | null {
  const divergence = answerOf(member)?.divergence ?? null;
  return divergence === null ? null : `${member.name} reports that its data differs from that of other members: ${divergence}`;
}

function fullOf(member: MemberObservation): string | null {
  const full = answerOf(member)?.full ?? 'no';
  if (full === 'no' && answerOf(member)?.objects?.isFull === true)
    return `the disk of ${member.name} has no room for more objects`;
  return full === 'no' ? null : `the ${full} of ${member.name} is full, so it rejects writes that add data`;
}

/** Rounded to minutes: the exact offset would change the message in every reconcile. */
function skewOf(member: MemberObservation): string | null {
  const offset = answerOf(member)?.clockOffsetMs ?? null;
  if (offset === null || Math.abs(offset) <= CLOCK_OFFSET_MAX_MS) return null;
  const minutes = Math.floor(Math.abs(offset) / 60_000);
  const away = minutes === 0 ? 'more than 5 s' : `more than ${minutes} min`;
  return `the clock of ${member.name} is ${away} ${offset > 0 ? 'ahead of' : 'behind'} the others`;
}
