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
import type { MetricTable } from '../../src/system/metrics.ts';
import { pageWith, table } from './markdown.ts';
import { definitionFiles, fieldTables } from './resources.ts';
import { resultFiles } from './results/files.ts';

/** The content of each file, by its path in the repository. */
export function generatedFiles(): ReadonlyMap<string, string> {
  const [cluster, backup, schedule] = [customResourceDefinition(), backupDefinition(), scheduledBackupDefinition()];
  const aclRows = aclTable().map((row) => `  ${JSON.stringify(row)}`);
  const operatorRows = settingRows(OPERATOR_SETTINGS, operatorSettings.shape).map(([, ...cells]) => cells);
  return new Map([
    ...definitionFiles(cluster, 'storageclusters', 'crd'),
    ...definitionFiles(storageShardDefinition(), 'storageshards'),
    ...definitionFiles(backup, 'backups'),
    ...definitionFiles(schedule, 'scheduledbackups'),
    ['src/api/users/commands.json', `[\n${aclRows.join(',\n')}\n]\n`],
    pageWith('docs/reference/storagecluster.md', { fields: fieldTables(cluster) }),
    pageWith('docs/reference/backup.md', {
      'Backup fields': fieldTables(backup),
      'ScheduledBackup fields': fieldTables(schedule),
    }),
    pageWith('docs/reference/configuration.md', {
      'node settings': table(
        ['In the file', 'In the environment', 'Value', 'Default'],
        settingRows(NODE_SETTINGS, nodeSettings.shape),
      ),
      'operator settings': table(['Variable', 'Value', 'Default'], operatorRows),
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

function metricList(metrics: MetricTable): string {
  const rows = Object.entries(metrics).map(([name, { kind, labels, help, check = '' }]) => [
    `\`${name}${labels ? `{${labels.join(',')}}` : ''}\``,
    kind,
    help,
    check,
  ]);
  return table(['Metric', 'Type', 'Meaning', 'Check when'], rows);
}

/** A row for each setting: key, variable, meaning, default. */
function settingRows(meanings: SettingDescriptions, shape: Readonly<Record<string, z.ZodType>>): readonly (readonly string[])[] {
  return Object.entries(meanings).map(([key, meaning]) => {
    const schema = shape[key];
    return [
      `\`${key}\``,
      `\`${variableOf(key)}\``,
      meaning.replace(/^./, (first) => first.toUpperCase()),
      schema ? defaultOf(schema) : key.startsWith('limits.') ? '[limits.md](limits.md)' : '',
    ];
  });
}

function defaultOf(schema: z.ZodType): string {
  const initial = schema.safeParse(undefined);
  if (!initial.success) return 'required';
  return typeof initial.data === 'string' || typeof initial.data === 'number' ? `\`${initial.data}\`` : '';
}
