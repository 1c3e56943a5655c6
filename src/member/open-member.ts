/**
 * Opens a data folder and starts the member: opens the newest checkpoint or snapshot, reads the log after it, and creates the core from
 * both.
 */
import type { LogBase } from '../replication/consensus/core.ts';
import { CORE_OPTIONS_DEFAULT } from '../replication/consensus/options.ts';
import type { CoreOptions } from '../replication/consensus/options.ts';
import { PROTOCOLS } from '../replication/consensus/protocols.ts';
import { settledLog } from '../replication/consensus/settled-log.ts';
import { present } from '../base/assert.ts';
import type { MemberId } from '../base/ids.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { initialBase } from '../replication/log/first-log.ts';
import { SavedStates } from '../replication/log/saved-states.ts';
import type { LogDamage } from '../replication/log/types.ts';
import { openLog } from '../replication/log/write-ahead-log.ts';
import { RunningMember } from './running-member.ts';
import type { RunningMemberParts } from './running-member.ts';
import { MemberPages } from './cache/member-pages.ts';
import type { OpenedState } from './cache/member-pages.ts';
import { deflateOf } from './ports.ts';
import { rescueFullVolume } from './volume/rescue.ts';
import type { CreateCore } from './membership/protocol-switch.ts';

/** Why a log could not be opened, and whether other members may have the lost entries. */
export interface UnopenedLog {
  readonly damage: LogDamage;
  readonly hasPeers: boolean;
}

/** True if other members can restore the lost entries: there are others, and the damage cannot hide our newest vote. */
export function canRepair({ damage, hasPeers }: UnopenedLog): boolean {
  return hasPeers && !damage.mayHideVote && (damage.type === 'corrupt' || damage.type === 'gap');
}

export async function openMember(parts: RunningMemberParts, mayRescue = true): Promise<Result<RunningMember, UnopenedLog>> {
  const { config, ports, catalog, log } = parts;
  const saved = await SavedStates.open(ports.disk, (file, message) =>
    log.error({ event: 'snapshot-damaged', file, message }, 'a snapshot is damaged'),
  );
  const cache = { bytesMax: config.limits.cacheBytesMax, poisonsFrames: ports.poisonsFrames === true };
  const opened = await MemberPages.open({ ...ports, catalog, saved, cache, failed: (error) => parts.events.pagesFailed(error) });
  let member: Result<RunningMember, UnopenedLog> | undefined;
  try {
    if (!mayRescue || (await rescue(parts, saved, opened))) member = await continueLog(parts, saved, opened);
  } finally {
    if (!member?.ok) await opened.pages.close();
  }
  return member ?? openMember(parts, false);
}

/** See `rescueFullVolume`. */
async function rescue(parts: RunningMemberParts, saved: SavedStates, { pages, state, source }: OpenedState): Promise<boolean> {
  if (!source || !pages.checkpointPin || (await saved.checkpoints.hasLater(source))) return true;
  const { config, ports, log } = parts;
  const files = { disk: ports.disk, logFolder: logFolderOf(parts), segmentBytes: config.limits.segmentBytes };
  return rescueFullVolume({ ...files, pages, state, source, deflate: deflateOf(ports), log });
}

function logFolderOf({ folder }: RunningMemberParts): string {
  return `${folder}/wal`;
}

async function continueLog(
  parts: RunningMemberParts,
  saved: SavedStates,
  { pages, state, source }: OpenedState,
): Promise<Result<RunningMember, UnopenedLog>> {
  const { config, identity, membership, ports } = parts;
  const name = present(identity.protocol, 'the protocol is recorded before the log is opened');
  const { protocolSince = 0 } = identity;
  const base: LogBase = source?.header.base ?? initialBase(membership);
  const late: { serving: RunningMember | null } = { serving: null };
  const opened = await openLog({
    disk: ports.disk,
    folder: logFolderOf(parts),
    identity,
    base,
    clock: ports.clock,
    random: ports.random,
    isGapless: PROTOCOLS[name].isGapless,
    protocolSince,
    options: { segmentBytes: config.limits.segmentBytes, featureLevel: state.featureLevel },
    persisted: (sequence) => late.serving?.replica.onPersisted(sequence),
    failed: (error) => parts.events.logFailed(error),
    reserveBytes: () => late.serving?.volume.neededFreeBytes ?? 0,
  });
  if (!opened.ok) return refuse({ damage: opened.reason, hasPeers: hasPeers(base, identity.memberId) });
  const { recovered, log, unusedTerm } = opened.value;
  await pages.dropDamagedCheckpoints().catch(async (error: unknown) => {
    await log.close();
    throw error;
  });
  const inForce = coreFactory(parts, true)({ name, since: protocolSince }, settledLog(recovered.state, protocolSince), null);
  const { salvagedFrom } = recovered;
  if (salvagedFrom) {
    const { file, offset, message } = salvagedFrom;
    parts.log.warn(
      { event: 'log-rebuilt', file, offset, message },
      'rebuilt the log from its undamaged part; restoring the rest from the other members',
    );
  }
  if (recovered.tornBytes > 0)
    parts.log.warn({ event: 'log-torn', tornBytes: recovered.tornBytes }, 'removed an incomplete write from the end of the log');
  const appliedIndex = recovered.state.base.index;
  const serving = new RunningMember(parts, {
    inForce: { ...inForce, unusedTerm },
    createCore: coreFactory(parts, false),
    state,
    log,
    saved,
    pages,
    appliedIndex,
    peerMemory: recovered.peerRecord,
  });
  late.serving = serving;
  await serving.start();
  return succeed(serving);
}

/** @param isStart false for a switch of protocols, which ends every lease */
function coreFactory({ config, identity, ports }: RunningMemberParts, isStart: boolean): CreateCore {
  return ({ name, since }, state, formerLeader) => {
    const protocol = PROTOCOLS[name];
    const isSynchronous = protocol.isAsynchronous !== true;
    const options: CoreOptions = {
      id: identity.memberId,
      name: config.name,
      ...CORE_OPTIONS_DEFAULT,
      uncommittedBytesMax: config.limits.uncommittedBytesMax,
      logBytesMax: config.limits.logMemoryBytesMax,
      minReplicasToAck: config.minReplicasToAck,
      protocolSince: since,
      formerLeader,
      readsUnderLease: isSynchronous && config.reads === 'Lease',
      mayHavePromised: isSynchronous && isStart,
    };
    return { protocol, since, core: protocol.createCore(options, state, ports.random.split()) };
  };
}

/** A member that joined later has no peers configured yet, but was added by one. */
function hasPeers({ configuration: { members } }: LogBase, id: MemberId): boolean {
  return members.length === 0 || members.some((member) => member.role === 'voter' && member.id !== id);
}
