/** All scenarios, in the order of the report. */
import type { Scenario } from '../scenario.ts';
import { bootstrap } from './bootstrap.ts';
import { initialMemberToldLate } from './initial-member-told-late.ts';
import { wrongClass } from './wrong-class.ts';
import { roll } from './roll.ts';
import { scaleAndBack } from './scale-and-back.ts';
import { scaleAllSizes } from './scale-all-sizes.ts';
import { scaleOnRetainedVolumes } from './scale-on-retained-volumes.ts';
import { retainedVolumesAmongStrangers } from './retained-volumes-among-strangers.ts';
import { rollToNextLevel } from './roll-to-next-level.ts';
import { brokenImage } from './broken-image.ts';
import { brokenImageGoesBack } from './broken-image-goes-back.ts';
import { brokenFromTheStart } from './broken-from-the-start.ts';
import { rollDuringScaleIn } from './roll-during-scale-in.ts';
import { drainDuringRoll } from './drain-during-roll.ts';
import { rollBesideAPartition } from './roll-beside-a-partition.ts';
import { diskLost } from './disk-lost.ts';
import { leaderDiskLost } from './leader-disk-lost.ts';
import { nodeLost } from './node-lost.ts';
import { replaceByRequest } from './replace-by-request.ts';
import { memberSilent } from './member-silent.ts';
import { volumeGrown } from './volume-grown.ts';
import { scaledByHand } from './scaled-by-hand.ts';
import { deletedByHand } from './deleted-by-hand.ts';
import { hibernate, hibernateWithArchive } from './hibernate.ts';
import { madeAgain } from './made-again.ts';
import { deletedWithVolumes } from './deleted-with-volumes.ts';
import { orphaned } from './orphaned.ts';
import { statusErased } from './status-erased.ts';
import { claimsDeleted } from './claims-deleted.ts';
import { claimsDeletedWithoutQuorum } from './claims-deleted-without-quorum.ts';
import { claimHeld } from './claim-held.ts';
import { claimsAndPodsDeleted } from './claims-and-pods-deleted.ts';
import { claimsAndPodsDeletedAtOnce } from './claims-and-pods-deleted-at-once.ts';
import { recovered } from './recovered.ts';
import { recoveredWithoutOperator } from './recovered-without-operator.ts';
import { allDisksLost } from './all-disks-lost.ts';
import { operatorUpgraded } from './operator-upgraded.ts';
import { oldLeaderWakes } from './old-leader-wakes.ts';
import { scaleInDeletesVolumes } from './scale-in-deletes-volumes.ts';
import { scaleInOnSlowDisks } from './scale-in-on-slow-disks.ts';
import { scaleInWithoutQuorum } from './scale-in-without-quorum.ts';
import { scaleInBesideAPartition } from './scale-in-beside-a-partition.ts';
import { leaderZone } from './leader-zone.ts';
import { leaderCutOff } from './leader-cut-off.ts';
import { archiveOutage, restoreInPlace, restoreOfShards } from './restores.ts';
import { canaryRejected, everyKindRejected } from './rejections.ts';
import { promotion, shardsOfSites, switchover } from './sites.ts';
import { rollOfShards, shardsAndBack } from './shards.ts';
import { classChanged, shrunkAndTakenBack } from './volumes-changed.ts';
import { maintenanceWindow } from './maintenance-window.ts';
import { resized } from './resized.ts';
import { editsInZones, editsWithoutRoom } from './several-edits.ts';
import { damageAndRestore, staleManifest } from './worst-days.ts';

export const SCENARIOS: readonly Scenario[] = [
  bootstrap,
  initialMemberToldLate,
  wrongClass,
  roll,
  scaleAndBack,
  scaleAllSizes,
  scaleOnRetainedVolumes,
  retainedVolumesAmongStrangers,
  rollToNextLevel,
  brokenImage,
  brokenImageGoesBack,
  brokenFromTheStart,
  rollDuringScaleIn,
  drainDuringRoll,
  rollBesideAPartition,
  diskLost,
  leaderDiskLost,
  nodeLost,
  replaceByRequest,
  memberSilent,
  volumeGrown,
  classChanged,
  shrunkAndTakenBack,
  maintenanceWindow,
  resized,
  scaledByHand,
  deletedByHand,
  hibernate,
  madeAgain,
  deletedWithVolumes,
  orphaned,
  statusErased,
  claimsDeleted,
  claimsDeletedWithoutQuorum,
  claimsAndPodsDeleted,
  claimsAndPodsDeletedAtOnce,
  claimHeld,
  recovered,
  recoveredWithoutOperator,
  allDisksLost,
  operatorUpgraded,
  oldLeaderWakes,
  scaleInDeletesVolumes,
  scaleInOnSlowDisks,
  scaleInWithoutQuorum,
  scaleInBesideAPartition,
  leaderCutOff,
  shardsAndBack,
  rollOfShards,
  restoreInPlace,
  archiveOutage,
  switchover,
  restoreOfShards,
  promotion,
  shardsOfSites,
  everyKindRejected,
  canaryRejected,
  hibernateWithArchive,
  editsInZones,
  editsWithoutRoom,
  staleManifest,
  damageAndRestore,
  leaderZone,
];
