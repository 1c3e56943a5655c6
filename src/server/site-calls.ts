/** What the leader does for the link of its site (rule S28). */
import { isDeepStrictEqual } from 'node:util';
import type { Completeness, FollowRequest, SiteAnswer, SiteRequest } from '../api/site-calls.ts';
import { revisionJumpOperations } from '../backup/offline-spaces.ts';
import { dependenciesOf } from '../backup/sites/dependencies.ts';
import { describeSite, layoutOf } from '../backup/sites/site-state.ts';
import type { PrimarySite } from '../base/primary-site.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import type { RunningMember } from '../member/running-member.ts';
import { loggedEntry } from '../member/snapshots/log-tail.ts';
import { holdsChanges } from '../storage/keyspace/changes/entry.ts';
import type { StateMachine } from '../storage/keyspace/state-machine.ts';

type Refusal = 'not-leader' | 'busy' | 'site-changed' | 'disk-full' | 'unknown';
type RequestOf<Type> = Extract<SiteRequest, { readonly type: Type }>;

/** Answers with the state after the request has taken effect. */
export async function answerSiteCall(
  member: RunningMember,
  request: SiteRequest | FollowRequest,
  limits: Pick<SiteAnswer, 'dataBytesMax' | 'storedBytesMax' | 'cacheBytesMax' | 'chosenBytesMax'>,
): Promise<Result<SiteAnswer, Refusal>> {
  const { replica, admin } = member;
  if (replica.status.role !== 'leader') return refuse('not-leader');
  const refusal = request.type === 'read' ? null : await change(member, request);
  if (refusal !== null) return refuse(refusal);
  // More writes may follow in this millisecond. PrimaryReplica acknowledges a write once it is applied.
  const [timeMs, appliedIndex] = [replica.timeMs() - 1, replica.appliedIndex];
  const index = await admin.confirmIndex();
  const wanted = request.type === 'read' && index !== null ? request.after : null;
  // First, so that the state is at least as new as the entries.
  const log = wanted === null ? undefined : await logAfter(member, wanted);
  if (index === null || replica.isStopped) return refuse(request.type === 'read' ? 'not-leader' : 'unknown');
  // A new leader may not have applied the writes of the previous one.
  if (replica.termAt(replica.appliedIndex) !== replica.status.term) return refuse('busy');
  return succeed({
    state: { ...describeSite(replica.state, member.identity()), layout: layoutOf(replica.state) },
    acceptsBytes: true,
    voters: votersOf(member),
    ...limits,
    diskSpareBytes: member.volume.freeBytes === null ? undefined : Math.floor(member.volume.growthBytes),
    featureLevelMax: replica.commonFeatureLevel,
    confirmed: { index: Math.max(index, appliedIndex), timeMs },
    log,
  });
}

/**
 * A standby has every write that was acknowledged by this time. Its own clock says nothing about that.
 *
 * @param told by its link, which also knows when the primary had no writes
 */
export function completeThroughMs({ awaitsCopy, stateHash, timeMs }: StateMachine, told: Completeness | null): number {
  return awaitsCopy ? 0 : Math.max(0, timeMs - 1, told?.stateHash === stateHash ? told.throughMs : 0);
}

function votersOf({ replica }: RunningMember): readonly string[] {
  return replica.status.configuration.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
}

async function logAfter({ tail, shards }: RunningMember, wanted: number): Promise<SiteAnswer['log']> {
  const oldest = tail.oldestFor('link');
  const from = wanted >= oldest && wanted <= tail.lastIndex ? wanted : oldest;
  const page = await tail.read(from, 'link');
  const { after, hashBefore, entries } = page ? { ...page, after: from } : tail.readFromOldest('link');
  return {
    after,
    stateHash: hashBefore.toString(),
    entries: entries.map((each) => ({
      ...loggedEntry(each),
      dependencies: each.effects && dependenciesOf(each.effects, shards.number),
    })),
    lastIndex: tail.lastIndex,
  };
}

function withoutAwaits(record: PrimarySite | null): PrimarySite | null {
  if (!record) return null;
  const { awaits: _, ...rest } = record;
  return rest;
}

/** The checks and the change happen in one step, so that nothing comes between them. */
async function change(member: RunningMember, request: RequestOf<'follow' | 'record'> | FollowRequest): Promise<Refusal | null> {
  const { leader, replica } = member;
  const { state } = replica;
  if (!leader.isReady || (state.isStandby && !state.drafts.isEmpty)) return 'busy';
  if (request.type === 'follow') {
    const payloads = request.payloads.map((payload) => (typeof payload === 'string' ? Buffer.from(payload, 'base64') : payload));
    if (!state.isStandby || state.stateHash !== request.stateHash || !payloads.every(holdsChanges)) return 'site-changed';
    if (request.voters && !isDeepStrictEqual(request.voters, votersOf(member))) return 'site-changed';
    // These entries can't be told apart or reordered, so all of them wait, including deletes (rule S17).
    if (member.space.fullReason !== null) return 'disk-full';
    return new Promise((resolve) => leader.follow(payloads, () => resolve(null)));
  }
  const { record, expected } = request;
  const isCurrent = isDeepStrictEqual(withoutAwaits(state.latestPrimarySite), withoutAwaits(expected));
  if (!isCurrent) return 'site-changed';
  // Clients of the etcd API may have seen later revisions on the previous primary.
  const isPromotion = state.isStandby && record.cluster !== null && record.history !== expected?.history;
  const [jump] = isPromotion ? revisionJumpOperations(state, replica.timeMs()) : [];
  const operation = {
    type: 'primary-site',
    text: JSON.stringify(withoutAwaits(record)),
    payload: jump?.payload ?? Buffer.alloc(0),
  } as const;
  return new Promise((resolve) =>
    leader.execute({ operation, done: ({ type }) => resolve(type === 'replied' ? null : 'unknown') }),
  );
}
