/** Builds the node's status document (src/api/node-status.ts). */
import type { DamageReport, NodeConfiguration, NodeReplication, NodeStatus } from '../../api/node-status.ts';
import type { Configuration } from '../../replication/consensus/core.ts';
import { underLease } from '../../replication/consensus/guarantees.ts';
import { PROTOCOLS } from '../../replication/consensus/protocols.ts';
import { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../../base/build.ts';
import type { RunningMember } from '../running-member.ts';
import { HEALING_REASON } from './readiness.ts';
import type { StorageNode } from '../storage-node.ts';
import { dataSizeOf } from '../volume/compressed-limit.ts';

export function describeNode(node: StorageNode, confirmed: boolean): NodeStatus {
  const { serving, dataFolder, config } = node;
  const { identity } = dataFolder;
  const { ready, reason } = node.readiness();
  const bootstrap = identity.membership?.bootstrap ?? null;
  const { guarantees } = PROTOCOLS[identity.protocol ?? config.protocol];
  const usesLeases = config.reads === 'Lease' && guarantees.consistency === 'linearizable';
  return {
    formatVersion: 1,
    name: config.name,
    memberId: identity.memberId,
    formerIds: identity.formerIds,
    state: node.state,
    halt: node.halt,
    ready,
    readyReason: reason,
    version: BUILD_VERSION,
    featureLevelMax: FEATURE_LEVEL_MAX,
    featureLevel: serving?.replica.state.featureLevel ?? 0,
    clusterId: identity.membership?.clusterId ?? null,
    generation: identity.membership?.generation ?? null,
    bootstrap: bootstrap && { epoch: bootstrap.epoch, members: bootstrap.configuration.members },
    replication: serving && describeReplication(serving),
    guarantees: config.reads === 'Lease' ? underLease(guarantees) : guarantees,
    confirmed,
    ...(serving && usesLeases && { reads: { holdsLease: serving.holdsLease, ...serving.readCounts.recent } }),
    keys: serving?.replica.state.keys ?? 0,
    ...(serving ? dataSizeOf(serving.replica.state) : { dataBytes: 0 }),
    dataBytesMax: serving?.space.dataBytesMax ?? node.capacity.incomingBytesMax,
    ...(serving && node.capacity.followsVolume(serving.replica.state) && { isLimitedByVolume: true }),
    ...(serving?.replica.state.eviction.isEnabled && { evictableBytes: serving.replica.state.evictableBytes }),
    ...(serving?.replica.state.isStandby && { isStandby: true }),
    catchUp: node.ownCatchUp.progress ?? undefined,
    memory: node.memory.report(),
    ...(serving && { cache: { ...serving.pageKeeper.usage.recent, memoryLimitBytes: config.memoryLimitBytes ?? 0 } }),
    diskFreeBytes: serving?.volume.freeBytes ?? null,
    diskTotalBytes: serving?.volume.totalBytes ?? null,
    diskReserveBytes: node.objectReserveBytes,
    full: serving?.space.fullness ?? 'no',
    writesStopped: node.stopReason ?? undefined,
    clockOffsetMs: serving?.replica.clockOffsetMs() ?? null,
    asideFolder: dataFolder.asideFolder,
    divergence: node.divergence,
    scrub: serving && {
      passes: serving.scrubber.passes,
      damagesFound: serving.scrubber.damagesFound,
      damaged: serving.scrubber.damaged,
    },
    check: serving?.check.report,
    damage: describeDamage(node),
    healing: serving?.replica.status.healing === true ? HEALING_REASON : null,
    ...(node.freeze.isInEffect && { isFrozen: true, logTimeMs: serving?.replica.timeMs() }),
    votersMin: node.votersWait.votersMin,
    zones: node.zones.ofShard ?? [],
    writeGaps: node.writeGaps.latest,
    clients: 0,
    shard: serving?.shards.report() ?? null,
    startedAt: new Date(node.startedAtMs).toISOString(),
  };
}

function describeDamage({ damage, serving }: StorageNode): DamageReport | undefined {
  const { text, isRepairing, arePagesMissing } = damage;
  if (text === null) return undefined;
  const message = serving?.excerptFetch.isRunning
    ? `commands wait while it fetches damaged ranges from the other members; ${text}`
    : text;
  const step = isRepairing ? 'repairing' : (serving?.damageKeeper.step ?? 'waiting');
  return { message, step, isStopped: arePagesMissing || (serving?.damageKeeper.isStopped ?? true) };
}

function describeReplication(serving: RunningMember): NodeReplication {
  const { status, appliedIndex } = serving.replica;
  return {
    role: status.role,
    term: status.term,
    leader: status.leader,
    firstIndex: status.firstIndex,
    lastIndex: status.lastIndex,
    durableIndex: status.durableIndex,
    commitIndex: status.commitIndex,
    appliedIndex,
    settled: status.settled,
    configuration: describeConfiguration(status.configuration),
    committedConfiguration: describeConfiguration(status.committedConfiguration),
    progress: status.progress.map(({ id, matchIndex, active, caughtUp, state }) => ({
      id,
      matchIndex,
      active,
      caughtUp,
      state,
      catchUp: serving.catchUp.progressOf(id),
    })),
    writeLimit: serving.writeRate.shown,
    electionsStarted: serving.electionsStarted,
    leadershipsWon: serving.leadershipsWon,
    discardedCommands: status.discardedCommands,
  };
}

function describeConfiguration({ index, members, removed }: Configuration): NodeConfiguration {
  return {
    index,
    members: members.map(({ id, name, role }) => ({ id, name, role })),
    removed: removed.map(({ id, index: removedAt }) => ({ id, index: removedAt })),
  };
}
