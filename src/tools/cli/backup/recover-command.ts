import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { FolderReport } from '../../../backup/recovery/folder-report.ts';
import type { ChoiceOptions, ChoiceRefusal, RecoveryChoice } from '../../../backup/recovery/judge.ts';
import type { Recovered } from '../../../backup/recovery/recover.ts';
import { exclusionsText, folderText, generationText, verdictText } from '../../../backup/recovery/report-text.ts';
import { LOST_OBJECTS_FILE } from '../../../backup/recovery/surviving-chunks.ts';
import type { RecoveredObjects } from '../../../backup/recovery/surviving-chunks.ts';
import { UsageError } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from '../plugin/plugin-options.ts';
import { remainingFolders } from '../../../backup/recovery/remaining-folders.ts';
import { remainingMembers } from '../../inspect/remaining-members.ts';
import { ask } from '../ask.ts';
import { wholeNumber } from '../option-values.ts';
import { SHARDS_MAX } from '../../../api/constants.ts';
import type { RemainingMembers, InspectionResult } from '../../../backup/recovery/remaining-folders.ts';

export function addRecoverCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('recover')
    .description('continue from the best remaining member after a permanent loss of quorum')
    .argument('[CLUSTER]', 'name of the StorageCluster')
    .option('--data <FOLDER...>', 'without Kubernetes: data folders of all remaining members')
    .option('--shard <NUMBER>', 'the shard of the StorageCluster that has lost its quorum', wholeNumber(0, SHARDS_MAX - 1), 0)
    .option('--confirm <CLUSTER_ID>', 'ID of the cluster; recovers without asking for confirmation')
    .option('--accept-damage', 'use the undamaged beginning of a damaged log')
    .option('--json', 'print JSON and never ask')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
The command reports what each remaining member has, which one has the most data, and what would be
lost. It changes nothing until you confirm. If the other members can come back, start them
instead: then nothing is lost.

The best member then continues as the only member of a new generation of the cluster, and the
operator replaces the other members. Members of the old generation are rejected.

Without Kubernetes, stop all members and pass their data folders with --data. New members join with
empty folders: see docs/guides/without-kubernetes.md.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on \`pods/proxy\`,
\`get\` and \`create\` on \`pods/portforward\`, \`list\` and \`patch\` on \`persistentvolumeclaims\`, and
\`get\` on the Secrets \`<cluster>-admin\` and \`<cluster>-ca\`. With --shard, also \`get\` on
\`storageshards.quorate.io\`. If no operator is running, also \`patch\` on the Secret
\`<cluster>-members-tls\`.

Examples:
  kubectl quorate recover orders
  quorate recover --data /var/lib/quorate-2 --data /var/lib/quorate-3`,
    )
    .action((cluster, { data = [], shard, confirm = null, acceptDamage = false, json = false, ...access }) => {
      const options = { confirm, acceptsDamage: acceptDamage, json };
      if (cluster === undefined) {
        if (data.length === 0) throw new UsageError('specify a StorageCluster, or pass data folders with --data');
        return recover(remainingFolders(data), options, context);
      }
      if (data.length > 0) throw new UsageError('specify either a StorageCluster or data folders, not both');
      const warn = (message: string): void => void context.stderr.write(`warning: ${message}\n`);
      return withAccess(access, context, async (opened) =>
        recover(await remainingMembers(opened, cluster, shard, warn), options, context),
      );
    });
}

interface RecoverOptions extends ChoiceOptions {
  /** The cluster id; null to ask for it. */
  readonly confirm: string | null;
  readonly json: boolean;
}

async function recover(survivors: RemainingMembers, options: RecoverOptions, context: CommandContext): Promise<void> {
  const { stdout } = context;
  const inspect = await survivors.inspect(options);
  const print = (text: string): void => {
    if (!options.json) stdout.write(text);
  };
  const printJson = (recovered: Recovered | null): void => {
    if (options.json) stdout.write(`${JSON.stringify(jsonOf(inspect, recovered), null, 2)}\n`);
  };
  for (const report of inspect.reports) print(`${folderText(report)}\n`);
  if (!inspect.verdict.ok) {
    printJson(null);
    throw new Error(exclusionsText(inspect.verdict.reason.excluded) + inspect.verdict.reason.message);
  }
  const verdict = inspect.verdict.value;
  print(verdictText(verdict));
  const { clusterId } = verdict.best.folder;
  const typed =
    options.confirm ??
    (options.json ? null : await ask(context, `To recover from the best member, type the cluster ID (${clusterId}).`));
  if (typed === null) {
    printJson(null);
    print(`\nNothing was changed. To recover, add --confirm ${clusterId}\n`);
    return;
  }
  if (typed !== clusterId) throw new Error(`"${typed}" is not the ID of this cluster (${clusterId}); nothing was changed`);
  const recovered = await survivors.recover(verdict, options);
  printJson(recovered);
  print(recoveredText(recovered, survivors.next));
}

function recoveredText({ name, memberId, generation, last, keys, s3, asideFolder }: Recovered, next: string): string {
  const kept = asideFolder === null ? '' : ` Its old data is kept in ${asideFolder}.`;
  return [
    '',
    `Recovered: ${name} is now member ${memberId}, the only member of generation ${generationText(generation)}.`,
    `It has ${keys} keys, and every write up to index ${last.index} (term ${last.term}).${kept}`,
    ...(s3 ? objectLines(s3) : []),
    next,
    '',
  ].join('\n');
}

function objectLines({ objects, copiedChunks, lost, lostNames }: RecoveredObjects): readonly string[] {
  // Only shard 0 can count objects. The other shards store just their content.
  const summary =
    objects === 0
      ? `It copied ${copiedChunks} chunks of S3 objects from other members.`
      : `It has ${objects} S3 objects, and copied ${copiedChunks} of their chunks from other members.`;
  if (lost === 0) return [`${summary} No chunk is missing; the member verifies their checksums once it runs.`];
  return [
    summary,
    `Lost: no remaining member has all the content of ${lost} objects. ${LOST_OBJECTS_FILE} in the data folder lists them.`,
    ...lostNames.map((name) => `  ${name}`),
    ...(lost > lostNames.length ? [`  and ${lost - lostNames.length} more`] : []),
    'Delete them or upload them again. Until then, the cluster is degraded, and backups fail.',
  ];
}

interface RecoverJson {
  readonly folders: readonly FolderReport[];
  readonly refusal: ChoiceRefusal | null;
  /** Null if no folder is recoverable. */
  readonly verdict:
    | (Omit<RecoveryChoice, 'best' | 'ranking'> & { readonly best: string; readonly ranking: readonly string[] })
    | null;
  /** Null if nothing was changed. */
  readonly recovered: Recovered | null;
}

/** The verdict refers to folders by their path. */
function jsonOf({ reports, verdict }: InspectionResult, recovered: Recovered | null): RecoverJson {
  if (!verdict.ok) return { folders: reports, refusal: verdict.reason, verdict: null, recovered };
  const { best, ranking, ...rest } = verdict.value;
  const judged = { ...rest, best: best.folder.path, ranking: ranking.map(({ folder }) => folder.path) };
  return { folders: reports, refusal: null, verdict: judged, recovered };
}
