import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { readSecret } from '../../node/secrets.ts';
import { CommandError, EXIT_NOT_FOUND, EXIT_UNREACHABLE } from '../command.ts';
import type { CommandContext } from '../command.ts';
import { Membership } from './membership.ts';
import { DIR, readEnvironment } from './serve-command.ts';
import { StoreFolder } from './store-folder.ts';

export function addRemoveMemberCommand(program: CommandUnknownOpts, context: CommandContext): void {
  const command = program
    .command('remove-member')
    .description('remove a member from a cluster of `quorate serve`')
    .argument('<MEMBER>', 'name of the member, which `quorate serve` prints')
    .addOption(DIR)
    .addHelpText('after', '\nRun it on any machine of the cluster, while a majority of the members is running.')
    .action(async (name, { dir }) => {
      await removeMember(name, new StoreFolder(dir));
      context.stdout.write(`Removed ${name}. Stop it if it still runs, and delete its folder.\n`);
    });
  command.hook('preAction', () => readEnvironment(command, context));
}

async function removeMember(name: string, folder: StoreFolder): Promise<void> {
  const addresses = folder.addresses();
  if (addresses.length === 0)
    throw new CommandError(EXIT_NOT_FOUND, `quorate serve has not run in ${folder.path}; pass its --dir`);
  const membership = new Membership(readSecret(folder.secretFile));
  try {
    const leader = await membership.leaderAmong(addresses);
    if (leader === null)
      throw new CommandError(EXIT_UNREACHABLE, 'no leader is reachable; a majority of the members must be running');
    const { members } = leader.configuration;
    const id = members.find((member) => member.name === name)?.id;
    if (id === undefined)
      throw new CommandError(EXIT_NOT_FOUND, `no member ${name}; the cluster has ${members.map((one) => one.name).join(', ')}`);
    const failure = await membership.change(leader, { type: 'remove', id });
    if (failure !== null) throw new Error(`failed to remove ${name}: ${failure}`);
  } finally {
    await membership.close();
  }
}
