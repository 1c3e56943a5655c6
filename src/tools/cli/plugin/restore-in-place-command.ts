import { Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { DAMAGED_OBJECTS } from '../../../api/archive-fields.ts';
import { confirmationOf, isUnderWay } from '../../../api/restore-fields.ts';
import type { RestorePoint } from '../../../api/restore-fields.ts';
import { conditionOf, parseStorageCluster } from '../../../api/storage-cluster.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { pause } from '../../../base/timing.ts';
import { withAccess } from '../../inspect/access.ts';
import type { Access } from '../../inspect/access.ts';
import type { StoredStorageCluster } from '../../../system/kubernetes/objects.ts';
import { STORAGE_CLUSTERS } from '../../../system/kubernetes/resources.ts';
import { pointText, requestIdOf } from '../../../operator/plan/backups/restore-in-place.ts';
import { systemClock } from '../../../system/clock.ts';
import { CommandError, EXIT_FAILED, UsageError } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { ask } from '../ask.ts';
import { timeMsOf } from '../backup/archive-options.ts';
import { wholeNumber } from '../option-values.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE, WATCH_INTERVAL_MS } from './plugin-options.ts';

const TIMEOUT_SECONDS_DEFAULT = 3600;

export function addRestoreInPlaceCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('restore-in-place')
    .description('replace the data of a cluster with that of an earlier time')
    .argument('<CLUSTER>', 'name of the StorageCluster')
    .option('--time <TIME>', 'time to restore to, such as 2026-03-01T14:30:00Z', (text) => new Date(timeMsOf(text)).toISOString())
    .addOption(new Option('--backup <NAME>', 'name or ID of a backup to restore').conflicts('time'))
    .addOption(new Option('--latest', 'restore everything in the archive').conflicts(['time', 'backup']))
    .option('--cluster-id <ID>', 'cluster to restore, if the archive has several')
    .addOption(
      new Option('--damaged-objects <ACTION>', 'what to do if the content of an S3 object is damaged').choices(DAMAGED_OBJECTS),
    )
    .option('--no-final-backup', 'accept the loss of writes that are not archived yet')
    .option('--confirm <VALUE>', 'restore without asking; the command prints the value')
    .option(
      '--timeout <SECONDS>',
      'how long to wait; the restore continues afterwards',
      wholeNumber(1, 999_999),
      TIMEOUT_SECONDS_DEFAULT,
    )
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
The command sets spec.restoreInPlace. The operator checks that the archive can be restored, stops
all writes, and takes a final backup. Only then does it replace the members. Services and Secrets
stay the same.

Permissions: \`get\` and \`patch\` on \`storageclusters.quorate.io\`.

Example:
  kubectl quorate restore-in-place orders --time 2026-03-01T14:30:00Z`,
    )
    .action(async (name, { time, backup, latest, clusterId, damagedObjects, finalBackup, confirm, timeout, ...options }) => {
      if (time === undefined && backup === undefined && !latest) throw new UsageError('specify --time, --backup or --latest');
      await withAccess(options, context, async (access) => {
        const cluster = parsed(await access.resolveCluster(name));
        const point = { time, backup, clusterId, damagedObjects };
        const request = { finalBackup, confirm: await confirmed(cluster, point, { finalBackup, confirm }, context) };
        // A merge patch would keep the fields of an earlier request.
        const fields = Object.fromEntries(Object.entries(point).map(([field, value]) => [field, value ?? null]));
        const restoreInPlace = { ...fields, ...request, attempt: cluster.metadata.generation };
        const patch = { metadata: { uid: cluster.metadata.uid }, spec: { restoreInPlace } };
        await follow(
          access,
          parsed(await access.api.mergePatch(STORAGE_CLUSTERS, cluster.metadata, patch)),
          timeout * 1000,
          context,
        );
      });
    });
}

function parsed(stored: StoredStorageCluster): StorageCluster {
  const cluster = parseStorageCluster(stored);
  if (cluster.ok) return cluster.value;
  throw new CommandError(EXIT_FAILED, `${stored.metadata.name} is invalid: ${cluster.reason}`);
}

/** Returns the value for `restoreInPlace.confirm`. @throws CommandError */
async function confirmed(
  { metadata: { name, namespace, uid }, spec, status }: StorageCluster,
  point: Pick<RestorePoint, 'time' | 'backup'>,
  { finalBackup, confirm }: { readonly finalBackup: boolean; readonly confirm: string | undefined },
  context: CommandContext,
): Promise<string> {
  const unchanged = (reason: string): Error => new CommandError(EXIT_FAILED, `nothing was changed: ${reason}`);
  const expected = confirmationOf(uid, status?.generation);
  if (spec.backup === undefined) throw unchanged(`${name} has no archive (spec.backup)`);
  if (spec.paused) throw unchanged(`spec.paused stops the operator from changing ${name}`);
  if (isUnderWay(status?.restoreInPlace))
    throw unchanged(`${name} is already being restored; see \`kubectl quorate status ${name}\``);
  if (expected === null) throw unchanged(`${name} has not been created yet; set its spec.restoreFrom instead`);
  if (confirm === expected) return expected;
  if (confirm !== undefined) throw unchanged(`--confirm is not meant for the current data of ${name} (got ${confirm})`);
  const loss = finalBackup
    ? 'A final backup keeps the current data restorable.'
    : 'Writes that are not archived yet will be lost.';
  context.stdout.write(
    `This replaces all data of ${namespace}/${name} with ${pointText(point)}. The cluster is unavailable meanwhile.\n${loss}\n`,
  );
  if ((await ask(context, `To restore, type the name of the cluster (${name}).`)) === name) return expected;
  throw unchanged(`to restore, add --confirm ${expected}`);
}

/** Prints the progress that the operator reports, whenever it changes. */
async function follow(
  access: Access,
  { metadata: { name }, spec }: StorageCluster,
  timeoutMs: number,
  { stdout, clock = systemClock, signal = new AbortController().signal }: CommandContext,
): Promise<void> {
  if (spec.restoreInPlace === undefined)
    throw new CommandError(EXIT_FAILED, 'the CRD lacks spec.restoreInPlace; upgrade the operator and its CRDs');
  const [request, endMs] = [requestIdOf(spec.restoreInPlace), clock.monotonicMs() + timeoutMs];
  let printed = '';
  do {
    const { spec: current, status = {} } = parsed(await access.cluster(name));
    const restore = status.restoreInPlace?.request === request ? status.restoreInPlace : undefined;
    const ready = conditionOf(status.conditions ?? [], 'Ready');
    if (restore === undefined && (current.restoreInPlace && requestIdOf(current.restoreInPlace)) !== request)
      throw new CommandError(EXIT_FAILED, `someone has changed or removed spec.restoreInPlace of ${name}`);
    if (restore?.state === 'Refused')
      throw new CommandError(EXIT_FAILED, `the data of ${name} is unchanged: ${restore.message ?? ''}`);
    if (restore?.state === 'Completed' && ready?.status === 'True') {
      const undo = restore.finalBackup === undefined ? '' : `; the previous data is in the backup ${restore.finalBackup}`;
      stdout.write(`restored ${name} to ${status.restore?.time ?? pointText(restore.point)}${undo}\n`);
      return;
    }
    const says =
      restore &&
      `${restore.state}: ${ready?.reason === 'RestoreFailed' ? ready.message : (restore.message ?? 'waiting until the cluster is ready')}`;
    if (says !== undefined && says !== printed) stdout.write(`${(printed = says)}\n`);
  } while (clock.monotonicMs() < endMs && (await pause(clock, WATCH_INTERVAL_MS, signal)));
  throw new CommandError(EXIT_FAILED, `stopped waiting, but the restore continues; see \`kubectl quorate status ${name}\``);
}
