/** The answer of `/readyz` (rule S21). */
import { LEADERLESS_READY_MS } from '../settings/limits.ts';
import type { StorageNode } from '../storage-node.ts';
import { catchUpText } from '../../api/catch-up-text.ts';

/** Rule S11: if a majority reports this at the same time, no leader can be elected and someone has to recover the cluster. */
export const HEALING_REASON =
  'the log was damaged: this member cannot vote until a leader has restored the lost entries; ' +
  'if a majority of the voters reports this, run `quorate recover`';

export interface Readiness {
  readonly ready: boolean;
  readonly reason: string;
}

/** A member stays ready during an election; learners are not ready. */
export function readinessOf(node: StorageNode): Readiness {
  const { state, halt, serving, damage, dataFolder, stopReason } = node;
  const { progress } = node.ownCatchUp;
  if (state === 'stopping') return { ready: false, reason: 'stopping' };
  if (halt) return { ready: false, reason: `halted: ${halt.message}` };
  if (progress?.source === 'log' || (progress && serving?.needsSnapshot !== false))
    return { ready: false, reason: catchUpText(progress) };
  if (damage.isRepairing) return { ready: false, reason: 'replacing its damaged pages' };
  if (damage.arePagesMissing || serving?.damageKeeper.isStopped) return { ready: false, reason: `cannot serve: ${damage.text}` };
  if (!serving) {
    if (stopReason !== null) return { ready: false, reason: `cannot write, because ${stopReason}` };
    const isMember = dataFolder.identity.membership !== null;
    return { ready: false, reason: isMember ? 'opening its data' : 'waiting to create or join a cluster' };
  }
  const { status, appliedIndex } = serving.replica;
  const self = status.configuration.members.find((member) => member.id === status.id);
  if (!self) return { ready: false, reason: "not in the cluster's configuration yet" };
  if (self.role === 'learner') return { ready: false, reason: 'still a learner' };
  if (status.healing) return { ready: false, reason: HEALING_REASON };
  if (serving.needsSnapshot) return { ready: false, reason: 'receiving a snapshot, because it is too far behind' };
  if (stopReason !== null) return { ready: false, reason: `cannot write, because ${stopReason}` };
  const { replay } = serving;
  if (replay) return { ready: false, reason: `applying the log: entry ${replay.appliedIndex} of ${replay.commitIndex}` };
  if (serving.reads.isBehind) return { ready: false, reason: 'too far behind the leader to answer reads' };
  if (serving.leaderlessMs >= LEADERLESS_READY_MS) {
    return { ready: false, reason: `no leader for ${Math.floor(serving.leaderlessMs / 1000)} s` };
  }
  if (status.term === 0 || (!status.leader && appliedIndex === 0))
    return { ready: false, reason: 'no leader has been elected yet' };
  if (serving.isWarming) return { ready: false, reason: 'filling its cache' };
  const { problem } = serving.shards;
  if (problem !== null) return { ready: false, reason: problem };
  return { ready: true, reason: status.leader ? `${status.leader.name} is the leader` : 'election in progress' };
}
