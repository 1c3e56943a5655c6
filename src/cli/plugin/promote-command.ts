import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { ConfirmedLeader } from '../../operator/plan/observation.ts';
import type { NodeFailure } from '../../operator/observe/node-client.ts';
import { CommandError, EXIT_FAILED, EXIT_NOT_FOUND, EXIT_UNREACHABLE, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import type { Access } from '../../inspect/access.ts';
import { queryMembers } from '../../inspect/look.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin-options.ts';
import { shardOfMember } from '../../operator/render/names.ts';

export function addPromoteCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('promote')
    .description('transfer leadership to a member')
    .argument('<MEMBER>', 'name of the member, which is the name of its pod')
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
The leader pauses writes until the member has every entry, and then the member starts an election.
No write is lost. The member must be a voter. If it lags too far behind to catch up in time, the
leader stays.

Permissions: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` and \`create\` on
\`pods/proxy\`, and \`get\` on the Secret \`<cluster>-admin\`.

Example:
  kubectl quorate promote orders-shard-0-1`,
    )
    .action((member, options) =>
      withAccess(options, context, async (access) => {
        context.stdout.write(`${await promote(access, member.replace(/^pods?\//, ''))}\n`);
      }),
    );
}

/** Returns the name of the member's cluster. @throws UsageError */
export function clusterOfMember(member: string): string {
  const cluster = /^(.+)-shard-\d+-\d+$/.exec(member)?.[1];
  if (cluster === undefined) throw new UsageError(`MEMBER must be a name like orders-shard-0-1 (got ${member})`);
  return cluster;
}

async function promote(access: Access, member: string): Promise<string> {
  const { metadata } = await access.cluster(clusterOfMember(member));
  const shard = shardOfMember(metadata.name, member) ?? 0;
  const group = shard === 0 ? metadata.name : `shard ${shard} of ${metadata.name}`;
  const pods = await access.pods(metadata.name, shard);
  const { leader } = await queryMembers(access.proxy, pods, new AbortController().signal);
  if (leader === null) {
    throw new CommandError(EXIT_FAILED, `${group} has no leader with a quorum; see \`kubectl quorate status ${metadata.name}\``);
  }
  const id = voterNamed(leader, member, group);
  if (id === leader.member.id) return `${member} is already the leader of ${group}`;
  const token = await access.secret(metadata.name, 'admin');
  const answer = await access.proxy.transferLeadership(leader.member.name, { to: id }, token);
  if (!answer.ok) throw failureOf(answer.reason, leader.member.name, member);
  return `${member} is now the leader of ${group}; the previous leader was ${leader.member.name}`;
}

function voterNamed({ replication }: ConfirmedLeader, name: string, cluster: string) {
  const { members } = replication.committedConfiguration;
  const found = members.find((member) => member.name === name);
  if (found === undefined) {
    const names = members.map((member) => member.name).join(', ');
    throw new CommandError(EXIT_NOT_FOUND, `${cluster} has no member ${name}; its members are ${names}`);
  }
  if (found.role !== 'voter') {
    throw new CommandError(EXIT_FAILED, `${name} is a learner and cannot lead until it is a voter`);
  }
  return found.id;
}

function failureOf(failure: NodeFailure, leader: string, member: string): CommandError {
  if (failure.kind === 'unreachable') {
    const what = `no answer from ${leader} (${failure.message}); run \`kubectl quorate members\` to check whether ${member} is the leader now`;
    return new CommandError(EXIT_UNREACHABLE, what);
  }
  return new CommandError(EXIT_FAILED, `${leader} rejected the request: ${failure.message} (${failure.code})`);
}
