/** All generated files. A test compares them with the committed ones. */
import type { z } from 'zod';
import { backupDefinition, scheduledBackupDefinition } from '../../src/api/backup-definitions.ts';
import { customResourceDefinition } from '../../src/api/custom-resource-definition.ts';
import { NODE_SETTINGS, nodeSettings } from '../../src/api/node-settings.ts';
import { variableOf } from '../../src/api/settings.ts';
import type { SettingDescriptions } from '../../src/api/settings.ts';
import { storageShardDefinition } from '../../src/api/storage-shard.ts';
import { OPERATOR_SETTINGS, operatorSettings } from '../../src/operator/settings.ts';
import { PART_METRICS, WORK_METRICS } from '../../src/operator/metrics.ts';
import { CLUSTER_METRICS, STEP_METRICS } from '../../src/operator/reconcile-counters.ts';
import { aclTable } from '../../src/interfaces/redis/acl-table.ts';
import { GROUPS } from '../../src/interfaces/redis/command-row.ts';
import { catalogue } from '../../src/interfaces/redis/server-commands/local-commands.ts';
import { ALL_NODE_METRICS } from '../../src/server/metrics.ts';
import { COMMON_FIELDS, commonFieldTable, fieldTable, validationErrors } from './fields.ts';
import { pageWith, table } from './markdown.ts';
import { metricList } from './metrics.ts';
import { definitionFiles } from './resources.ts';
import { resultFiles } from './results/files.ts';

/** The content of each file, by its path in the repository. */
export function generatedFiles(): ReadonlyMap<string, string> {
  const [cluster, backup, schedule] = [customResourceDefinition(), backupDefinition(), scheduledBackupDefinition()];
  const aclRows = aclTable().map((row) => `  ${JSON.stringify(row)}`);
  const nodeRows = settingRows(NODE_SETTINGS, nodeSettings.shape, (key) => `\`${key}\`, \`${variableOf(key)}\``);
  const operatorRows = settingRows(OPERATOR_SETTINGS, operatorSettings.shape, (key) => `\`${variableOf(key)}\``);
  return new Map([
    ...definitionFiles(cluster, 'storageclusters', 'crd'),
    ...definitionFiles(storageShardDefinition(), 'storageshards'),
    ...definitionFiles(backup, 'backups'),
    ...definitionFiles(schedule, 'scheduledbackups'),
    ['src/api/users/commands.json', `[\n${aclRows.join(',\n')}\n]\n`],
    pageWith('docs/reference/storagecluster.md', {
      'common fields': commonFieldTable(cluster, COMMON_FIELDS),
      'other fields': fieldTable(cluster, COMMON_FIELDS),
      'validation errors': validationErrors(cluster),
    }),
    pageWith('docs/reference/backup.md', {
      'Backup fields': fieldTable(backup),
      'ScheduledBackup fields': fieldTable(schedule, ['cluster', 'deadlineSeconds', 'keep', 'full']),
    }),
    pageWith('docs/reference/configuration.md', {
      'node settings': table(['Setting', 'Value'], nodeRows),
      'operator settings': table(['Variable', 'Value'], operatorRows),
    }),
    pageWith('docs/reference/compatibility.md', { commands: commandList() }),
    pageWith('docs/reference/metrics.md', {
      'member metrics': metricList(ALL_NODE_METRICS),
      'operator metrics': metricList({ ...CLUSTER_METRICS, ...STEP_METRICS, ...WORK_METRICS, ...PART_METRICS }),
    }),
    ...resultFiles(),
  ]);
}

function commandList(): string {
  const rows = Object.entries(GROUPS).map(([group, { title }]) => {
    const names = [...catalogue.values()].filter((command) => command.group === group).map(({ name }) => name.toUpperCase());
    return [title, `\`${names.sort().join('` `')}\``];
  });
  return table(['Group', 'Commands'], rows);
}

/** A row for each setting, except for the limits, which limits.md explains. */
function settingRows(
  meanings: SettingDescriptions,
  shape: Readonly<Record<string, z.ZodType>>,
  nameOf: (key: string) => string,
): readonly (readonly string[])[] {
  return Object.entries(meanings)
    .filter(([key]) => !key.startsWith('limits.'))
    .map(([key, meaning]) => [nameOf(key), `${meaning.replace(/^./, (first) => first.toUpperCase())}${defaultOf(shape[key])}`]);
}

function defaultOf(schema: z.ZodType | undefined): string {
  const initial = schema?.safeParse(undefined);
  if (initial?.success === false) return '; **required**';
  return typeof initial?.data === 'string' || typeof initial?.data === 'number' ? `; \`${initial.data}\` by default` : '';
}
