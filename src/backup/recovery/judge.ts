/**
 * Chooses the data folder from which a new cluster configuration starts, and determines what is lost. Does no I/O.
 *
 * The best log is the one that would win an election among the survivors (Raft paper §5.4.1: last term, then last index). With
 * Raft, it contains every entry that any survivor knows to be committed. Everything in it is kept, even entries that were never
 * acknowledged. Everything else is lost; how much that is, is known only if another member recorded it.
 */
import { findMember } from '../../replication/consensus/configuration.ts';
import { comparePositions } from '../../replication/consensus/core.ts';
import type { Configuration, LogPosition, Member } from '../../replication/consensus/core.ts';
import { isQuorum, quorumSize, voterIds } from '../../replication/consensus/quorum.ts';
import { PROTOCOLS } from '../../replication/consensus/protocols.ts';
import { sameGeneration } from '../../base/ids.ts';
import type { MemberId } from '../../base/ids.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { FolderReport, LogFacts, MemberFolder } from './folder-report.ts';
import { fenceReasonOf } from '../../replication/log/fence.ts';

/** A folder from which the cluster can be recovered. */
export interface Candidate {
  readonly folder: MemberFolder;
  readonly facts: LogFacts;
  /** The member in its own configuration: it keeps its name and gets a new id. */
  readonly self: Member;
  /** Why it may lack entries that it acknowledged; null if it has them all. */
  readonly gap: string | null;
}

export interface ChoiceOptions {
  /** The user accepts that only the part before the damage is used (rule S11). */
  readonly acceptsDamage: boolean;
  /** Number of the newest generation that is known from elsewhere (rule S5); all folders may be older. */
  readonly newestGeneration?: number;
}

/** Why a folder cannot be used for the recovery. */
export interface Exclusion {
  readonly path: string;
  readonly reason: string;
}

/** Entries that a member acknowledged and that are in none of the folders. */
export interface KnownLoss {
  readonly id: MemberId;
  readonly name: string | null;
  readonly position: LogPosition;
}

export type Loss =
  /** Too few voters are missing to have committed anything on their own under the configuration in the log. */
  | { readonly type: 'none-under-this-configuration' }
  /** The other voters may have acknowledged any number of entries that the best log lacks. */
  | { readonly type: 'unknown' };

export interface RecoveryChoice {
  readonly best: Candidate;
  /** Sorted, the best first. */
  readonly ranking: readonly Candidate[];
  readonly excluded: readonly Exclusion[];
  readonly missingVoters: readonly Member[];
  readonly loss: Loss;
  /** Entries known to be lost, committed or not. */
  readonly knownLosses: readonly KnownLoss[];
  /**
   * Entries of the best log that may never have been acknowledged, and are kept: from the first to the last index; null when
   * there are none.
   */
  readonly keptUncertain: { readonly from: number; readonly to: number } | null;
  /** Ids that the new configuration records as removed (rule S5). */
  readonly dropped: readonly MemberId[];
}

export interface ChoiceRefusal {
  /** Stable, unlike the message. */
  readonly code: JudgeRefusalCode;
  readonly message: string;
  readonly excluded: readonly Exclusion[];
}

export type JudgeRefusalCode =
  | 'already-recovered'
  | 'conflicting-recoveries'
  | 'different-clusters'
  | 'duplicate-member'
  | 'none-recoverable'
  | 'quorum-not-lost';

/** @param reports at least one, for all folders that the user named */
export function chooseFolder(reports: readonly FolderReport[], options: ChoiceOptions): Result<RecoveryChoice, ChoiceRefusal> {
  const members = reports.filter((report) => report.type === 'member');
  const unusable = reports.filter((report) => report.type === 'unusable').map(({ path, message }) => ({ path, reason: message }));
  const mixed = findMismatch(members);
  if (mixed !== null) return refuse({ ...mixed, excluded: unusable });
  const newest = Math.max(options.newestGeneration ?? 0, ...members.map(newestKnownTo));
  if (members.length > 0 && members.every(({ generation }) => generation.number < newest))
    return refuse({ code: 'already-recovered', message: alreadyRecovered(newest), excluded: unusable });
  const candidates: Candidate[] = [];
  const excluded: Exclusion[] = [...unusable];
  for (const folder of members) {
    const candidate = candidateOf(folder, newest, options.acceptsDamage);
    if (candidate.ok) candidates.push(candidate.value);
    else excluded.push({ path: folder.path, reason: candidate.reason });
  }
  const ranking = [...candidates].sort((left, right) => comparePositions(right.facts.last, left.facts.last));
  const [best] = ranking;
  if (!best) return refuse({ code: 'none-recoverable', message: 'none of these data folders is recoverable', excluded });
  const standing = describeRemainingQuorum(best.facts.configuration, ranking);
  if (standing !== null) return refuse({ code: 'quorum-not-lost', message: standing, excluded });
  return succeed(verdictOf(best, ranking, excluded, members));
}

/** A member that was fenced by a newer generation proves that there is one, even if none of its folders was given. */
function newestKnownTo({ generation, fenced }: MemberFolder): number {
  return generation.number + (fenced !== null && fenceReasonOf(fenced) === 'HigherGeneration' ? 1 : 0);
}

/**
 * Rule S5: another recovery would create a second generation that competes with the newer one and lacks its acknowledged writes.
 */
function alreadyRecovered(newest: number): string {
  return (
    `the cluster was already recovered, and all of this data is older than generation ${newest}: ` +
    'start the member that was recovered then, because it has the newer writes'
  );
}

/** Folders that do not belong together were mixed up by mistake, so none of them is chosen. */
function findMismatch(members: readonly MemberFolder[]): Omit<ChoiceRefusal, 'excluded'> | null {
  const [first] = members;
  for (const [position, folder] of members.entries()) {
    if (first && folder.clusterId !== first.clusterId) {
      const clusters = `${first.path} of ${first.clusterId}, ${folder.path} of ${folder.clusterId}`;
      return { code: 'different-clusters', message: `the folders belong to different clusters: ${clusters}` };
    }
    const twin = members.slice(0, position).find(({ memberId }) => memberId === folder.memberId);
    if (twin) {
      const copies = `${twin.path} and ${folder.path} both belong to member ${folder.memberId}`;
      return { code: 'duplicate-member', message: `${copies}: pass only one of the copies` };
    }
    const rival = members.find(
      ({ generation }) => generation.number === folder.generation.number && !sameGeneration(generation, folder.generation),
    );
    if (rival) {
      const recoveries = `${folder.path} and ${rival.path} come from two recoveries that both created generation ${folder.generation.number}`;
      return { code: 'conflicting-recoveries', message: `${recoveries}: pass the folders of only one of them` };
    }
  }
  return null;
}

function candidateOf(folder: MemberFolder, newestGeneration: number, acceptsDamage: boolean): Result<Candidate, string> {
  if (folder.generation.number < newestGeneration) {
    return refuse(
      `it belongs to generation ${folder.generation.number}, but another folder belongs to generation ${newestGeneration}`,
    );
  }
  const { log } = folder;
  const facts = log.type === 'whole' ? log.facts : log.salvaged;
  if (log.type === 'damaged') {
    if (!facts) return refuse(`its log is damaged: ${log.message}`);
    if (!acceptsDamage) {
      const whole = `to use the intact part up to index ${facts.last.index}, add --accept-damage`;
      return refuse(`its log is damaged: ${log.message}; ${whole}`);
    }
  }
  const self = facts && findMember(facts.configuration, folder.memberId);
  if (!facts || !self) return refuse('the configuration in its log does not include it: it never caught up, or was removed');
  return succeed({ folder, facts, self, gap: gapOf(folder) });
}

function gapOf({ fenced, log, lostThroughTerm }: MemberFolder): string | null {
  if (log.type === 'damaged') return `its log is damaged: ${log.message}`;
  if (lostThroughTerm !== null) return `it lost entries of terms up to ${lostThroughTerm} when its log was damaged earlier`;
  return fenced === null ? null : `it was fenced: ${fenced}`;
}

/** If a quorum can simply be started, no recovery is needed, and a recovery would discard data. */
function describeRemainingQuorum(configuration: Configuration, candidates: readonly Candidate[]): string | null {
  const able = candidates.filter(({ gap }) => gap === null);
  if (!isQuorum(configuration, (id) => able.some(({ folder }) => folder.memberId === id))) return null;
  const names = able.map(({ self }) => self.name).join(', ');
  const voters = voterIds(configuration).length;
  return `there is still a quorum: ${names} ${able.length === 1 ? 'forms' : 'form'} a majority of the ${voters} voters; start them instead, and no data is lost`;
}

function verdictOf(
  best: Candidate,
  ranking: readonly Candidate[],
  excluded: readonly Exclusion[],
  members: readonly MemberFolder[],
): RecoveryChoice {
  const { configuration } = best.facts;
  const isHere = (id: MemberId): boolean => ranking.some(({ folder, gap }) => folder.memberId === id && gap === null);
  const missingVoters = configuration.members.filter(
    ({ id, role }) => role === 'voter' && !isHere(id) && id !== best.folder.memberId,
  );
  const voters = voterIds(configuration);
  // With Raft, the best log has everything that any survivor acknowledged. With Multi-Paxos, entries are acknowledged in any order,
  // so another survivor may have acknowledged one that the best log lacks.
  const others = PROTOCOLS[best.folder.protocol].isGapless
    ? missingVoters.length
    : voters.filter((id) => id !== best.folder.memberId).length;
  // If the best member lacks entries that it acknowledged, count it too, because those entries may be lost.
  const lacking = others + (best.gap === null || best.self.role === 'learner' ? 0 : 1);
  const { isAsynchronous = false } = PROTOCOLS[best.folder.protocol];
  const canCommitAlone = lacking >= (isAsynchronous ? 1 : quorumSize(voters.length));
  const { committedAtLeast, last } = best.facts;
  return {
    best,
    ranking,
    excluded,
    missingVoters,
    loss: canCommitAlone ? { type: 'unknown' } : { type: 'none-under-this-configuration' },
    knownLosses: findKnownLosses(best, members),
    keptUncertain: last.index > committedAtLeast ? { from: committedAtLeast + 1, to: last.index } : null,
    dropped: droppedIds(members),
  };
}

function findKnownLosses(best: Candidate, members: readonly MemberFolder[]): readonly KnownLoss[] {
  const highest = new Map<MemberId, LogPosition>();
  for (const { log } of members) {
    const facts = log.type === 'whole' ? log.facts : log.salvaged;
    for (const { id, position } of facts?.peerMemory ?? []) {
      const known = highest.get(id);
      if (!known || comparePositions(position, known) > 0) highest.set(id, position);
    }
  }
  return [...highest]
    .filter(([, position]) => comparePositions(position, best.facts.last) > 0)
    .map(([id, position]) => ({ id, position, name: findMember(best.facts.configuration, id)?.name ?? null }));
}

/** All members of the previous generation, including the chosen one, which continues under a new id. */
function droppedIds(members: readonly MemberFolder[]): readonly MemberId[] {
  const ids = new Set<MemberId>();
  for (const { memberId, log } of members) {
    ids.add(memberId);
    const facts = log.type === 'whole' ? log.facts : log.salvaged;
    for (const id of facts?.knownIds ?? []) ids.add(id);
  }
  return [...ids];
}
