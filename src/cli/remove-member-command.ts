import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { readSecret } from '../member/secrets.ts';
import { CommandError, EXIT_NOT_FOUND, EXIT_UNREACHABLE } from '../system/command.ts';
import type { CommandContext } from '../system/command.ts';
import { Membership, NO_LEADER } from '../serve/membership.ts';
import { DIR, readEnvironment } from './serve-command.ts';
import { StoreFolder } from '../serve/store-folder.ts';

const ATTEMPTS_MAX = 20;
const PAUSE_MS = 250;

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
    let failure: string | null = null;
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      const leader = await membership.leaderAmong(addresses);
      const members = leader?.configuration.members ?? [];
      const id = members.find((member) => member.name === name)?.id;
      if (leader === null && attempt === 0) throw new CommandError(EXIT_UNREACHABLE, NO_LEADER);
      if (leader === null) failure = NO_LEADER;
      else if (id !== undefined) failure = await membership.dismiss(id, leader);
      else if (attempt > 0) return;
      else
        throw new CommandError(EXIT_NOT_FOUND, `no member ${name}; the cluster has ${members.map((one) => one.name).join(', ')}`);
      await sleep(PAUSE_MS);
    }
    throw new Error(`failed to remove ${name}: ${failure ?? 'it is still a member'}`);
  } finally {
    await membership.close();
  }
}
