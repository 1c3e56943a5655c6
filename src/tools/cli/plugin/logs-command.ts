import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { isKubernetesApiError } from '../../../system/kubernetes/errors.ts';
import { CONTAINER } from '../../../operator/render/pod-template.ts';
import { CommandError, EXIT_FAILED } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import type { Access } from '../../inspect/access.ts';
import { logLine, timeOfLine } from '../../inspect/view/log-line.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE, painterOf } from './plugin-options.ts';
import { clusterOfMember } from '../../inspect/actions.ts';

const TAIL_LINES_DEFAULT = 100;

export function addLogsCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('logs')
    .description('print the logs of all members of a cluster, or of one member')
    .argument('[TARGET]', 'a StorageCluster or a member; optional if the namespace has only one cluster')
    .option('-f, --follow', 'keep printing new lines until Ctrl-C')
    .option('--tail <LINES>', `last lines per member, or "all" (default: ${TAIL_LINES_DEFAULT}, or all with --since)`, tailLines)
    .option('--since <DURATION>', 'only lines newer than this, such as 90s, 10m or 2h', durationSeconds)
    .option('-p, --previous', 'logs of the container before its last restart')
    .option('--raw', 'print the JSON that the members write')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
With several members, each line starts with the name of its member. Without --follow, the lines are
sorted by time.

Permissions: \`get\` on \`pods/log\`; for a whole cluster also \`get\` on \`storageclusters.quorate.io\` and
\`list\` on \`pods\`.

Examples:
  kubectl quorate logs orders --follow
  kubectl quorate logs orders-shard-0-1 --previous
  kubectl quorate logs orders --since 10m --raw | jq .msg`,
    )
    .action((target, options) =>
      withAccess(options, context, async (access) => {
        await printLogs(access, await membersOf(access, target), options, context);
      }),
    );
}

interface LogsOptions {
  readonly follow?: boolean | undefined;
  readonly tail?: number | 'all' | undefined;
  /** In seconds. */
  readonly since?: number | undefined;
  readonly previous?: boolean | undefined;
  readonly raw?: boolean | undefined;
}

function queryOf({ follow, since, tail = since === undefined ? TAIL_LINES_DEFAULT : 'all', previous }: LogsOptions) {
  return {
    container: CONTAINER,
    ...(follow === true ? { follow: 'true' } : {}),
    ...(tail === 'all' ? {} : { tailLines: String(tail) }),
    ...(since === undefined ? {} : { sinceSeconds: String(since) }),
    ...(previous === true ? { previous: 'true' } : {}),
  };
}

function tailLines(text: string): number | 'all' {
  if (text === 'all') return text;
  if (!/^\d{1,7}$/.test(text)) throw new InvalidArgumentError('Expected a number of lines or "all".');
  return Number(text);
}

const secondsByUnit: Readonly<Partial<Record<string, number>>> = { s: 1, m: 60, h: 3600, d: 86_400 };

function durationSeconds(text: string): number {
  const [, digits = '', unit = ''] = /^(\d{1,6})([smhd])$/.exec(text) ?? [];
  const seconds = Number(digits) * (secondsByUnit[unit] ?? 0);
  if (seconds <= 0) throw new InvalidArgumentError('Expected a duration such as 90s, 10m, 2h or 1d.');
  return seconds;
}

async function membersOf(access: Access, target: string | undefined): Promise<readonly string[]> {
  if (target !== undefined && /-shard-\d+-\d+$/.test(target)) {
    clusterOfMember(target);
    return [target.replace(/^pods?\//, '')];
  }
  const { metadata } = await access.resolveCluster(target);
  const names = (await access.pods(metadata.name)).map((pod) => pod.metadata.name);
  if (names.length === 0)
    throw new CommandError(EXIT_FAILED, `${metadata.name} has no pods: see \`kubectl quorate explain ${metadata.name}\``);
  return names;
}

async function printLogs(
  access: Access,
  members: readonly string[],
  options: LogsOptions,
  context: CommandContext,
): Promise<void> {
  const { follow = false, raw = false } = options;
  const paint = painterOf(context);
  const print = (member: string, text: string): void => {
    const line = raw ? text : logLine(text, paint);
    context.stdout.write(members.length > 1 && !raw ? `${paint('faint', member)} ${line}\n` : `${line}\n`);
  };
  const signal = (follow ? context.signal : undefined) ?? new AbortController().signal;
  const logs = await Promise.all(
    members.map(async (member) => {
      const kept: { readonly member: string; readonly text: string }[] = [];
      try {
        for await (const text of await access.log(member, queryOf(options), signal)) {
          if (follow) print(member, text);
          else kept.push({ member, text });
        }
      } catch (error) {
        if (signal.aborted) return kept;
        // If a member has no log, because it is pending or was never restarted, print that and continue with the others.
        if (!isKubernetesApiError(error, 'invalid') && !isKubernetesApiError(error, 'not-found')) throw error;
        context.stderr.write(`${member}: ${error.message}\n`);
      }
      return kept;
    }),
  );
  // A line without a time stays behind the previous line.
  let atMs = 0;
  const timed = logs.flat().map((line) => ({ ...line, atMs: (atMs = timeOfLine(line.text) ?? atMs) }));
  for (const { member, text } of timed.sort((left, right) => left.atMs - right.atMs)) print(member, text);
}
