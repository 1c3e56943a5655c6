import { Argument } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { systemClock } from '../../../system/clock.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import type { AccessOptions } from '../../inspect/access.ts';
import { userKubeConfig } from '../../inspect/user-config.ts';
import { completionOf } from './candidates.ts';
import type { Candidate, Lookup } from './candidates.ts';
import { COMPLETION_SCRIPTS, SHELLS } from './scripts.ts';
import { NAMESPACES } from '../../../system/kubernetes/resources.ts';

export function addCompletionCommands(program: CommandUnknownOpts, context: CommandContext): void {
  const name = program.name();
  program
    .command('completion')
    .description('print the completion script for bash, zsh or fish')
    .addArgument(new Argument('<SHELL>', 'your shell').choices(SHELLS))
    .addHelpText(
      'after',
      `
To complete \`kubectl quorate\` too, link \`quorate\` as \`kubectl_complete-quorate\` in your PATH.

Examples:
  source <(${name} completion bash)
  ${name} completion zsh > "\${fpath[1]}/_quorate"
  ${name} completion fish > ~/.config/fish/completions/quorate.fish`,
    )
    .action((shell) => void context.stdout.write(COMPLETION_SCRIPTS[shell]));

  program
    .command('__complete', { hidden: true })
    .description('print the candidates for a completion, in the format of kubectl')
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .argument('[WORD...]')
    .action(async (words) => {
      const { found, areFiles } = await candidatesFor(program, words, context);
      const lines = found.map(({ word, summary }) => (summary === '' ? word : `${word}\t${summary}`));
      context.stdout.write(`${[...lines, areFiles ? ':0' : ':4'].join('\n')}\n`);
    });
}

interface Found {
  readonly found: readonly Candidate[];
  /** Let the shell complete file names. */
  readonly areFiles: boolean;
}

/** Never fails: after an error there are no candidates. */
async function candidatesFor(program: CommandUnknownOpts, words: readonly string[], context: CommandContext): Promise<Found> {
  const nothing = { found: [], areFiles: false };
  const matching = (candidates: readonly Candidate[]): Found => {
    return { found: candidates.filter(({ word }) => word.startsWith(words.at(-1) ?? '')), areFiles: false };
  };
  try {
    const completion = completionOf(program, words);
    if (completion.type === 'words') return matching(completion.words);
    const { what, access } = completion;
    if (what === 'FILE' || what === 'FOLDER') return { found: [], areFiles: true };
    return matching(await withTimeout(namesOf(what, access, context), context));
  } catch {
    return nothing;
  }
}

/** Users should not wait longer for a completion. */
const LOOKUP_MS = 2_000;

async function withTimeout(
  names: Promise<readonly Candidate[]>,
  { clock = systemClock }: CommandContext,
): Promise<readonly Candidate[]> {
  let cancel = (): void => undefined;
  const late = new Promise<readonly Candidate[]>((resolve) => {
    cancel = clock.schedule(LOOKUP_MS, () => resolve([]));
  });
  try {
    return await Promise.race([names, late]);
  } finally {
    cancel();
  }
}

async function namesOf(
  what: Exclude<Lookup, 'FILE' | 'FOLDER'>,
  options: AccessOptions,
  context: CommandContext,
): Promise<readonly Candidate[]> {
  if (what === 'CONTEXT') {
    const config = await userKubeConfig({ file: options.kubeconfig }, context.env);
    return config.getContexts().map(({ name }) => ({ word: name, summary: '' }));
  }
  const found: Candidate[] = [];
  await withAccess(options, context, async (access) => {
    if (what === 'NAMESPACE') {
      const namespaces = await access.all(NAMESPACES, null);
      found.push(...namespaces.map(({ metadata }) => ({ word: metadata.name, summary: '' })));
      return;
    }
    for (const { metadata, status } of await access.clusters()) {
      if (what !== 'MEMBER') found.push({ word: metadata.name, summary: 'StorageCluster' });
      if (what === 'CLUSTER') continue;
      found.push(...membersIn(status).map((word) => ({ word, summary: `member of ${metadata.name}` })));
    }
  });
  return found;
}

function membersIn(status: unknown): readonly string[] {
  const members = typeof status === 'object' && status !== null && 'members' in status ? status.members : [];
  if (!Array.isArray(members)) return [];
  return members.flatMap((member: unknown) =>
    typeof member === 'object' && member !== null && 'name' in member && typeof member.name === 'string' ? [member.name] : [],
  );
}
