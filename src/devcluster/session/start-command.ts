import { Option } from '@commander-js/extra-typings';
import type { Command } from '@commander-js/extra-typings';
import { CommandError, EXIT_DONE, EXIT_FAILED } from '../../system/command.ts';
import type { CommandContext, ExitCode } from '../../system/command.ts';
import { nearest } from '../../base/nearest.ts';
import { pause } from '../../base/timing.ts';
import { errorMessage } from '../../base/error-message.ts';
import { programInPath } from '../../system/program-path.ts';
import { countText, shortTime } from '../../tools/inspect/view/time.ts';
import type { ChangeEvent } from '../live-view/happenings.ts';
import { sessionOptionsOf, withClusterOptions } from './dev-options.ts';
import { DevSession } from './dev-session.ts';
import { openDisplay } from './display.ts';
import type { Display, DisplayMode } from './display.ts';
import { listenToKeys } from './keys.ts';
import { killPod } from './faults.ts';
import { runDemoSession } from './once.ts';
import { commandFor } from './programs.ts';
import { listenForStop } from './stop.ts';
import type { StopRequest } from './stop.ts';
import { suggestionsFor } from './suggestions.ts';

export const JSON_OUTPUT = new Option('-o, --output <FORMAT>', 'print each change as a line of JSON').choices(['json']);

/** Defines what `quorate-dev` does without a subcommand: it starts a development cluster. */
export function addStartAction(program: Command, context: CommandContext): void {
  withClusterOptions(program)
    .description('Run a Kubernetes cluster with Quorate in one process, for development')
    .addOption(new Option('--no-writer', 'do not start the built-in writer').conflicts('writes'))
    .option('--once', 'run one session (write, kill, scale, restart, delete) and exit')
    .option('--lines', 'print each change as a line, even on a terminal')
    .addOption(JSON_OUTPUT)
    .addHelpText(
      'after',
      `
Without a command, it starts a Kubernetes API server that works with kubectl and Helm, installs the
operator, and creates a cluster. Pods run as processes on this machine. The live view shows the
members, the plan of the operator, events, and a writer that detects lost writes.

In the live view, \`k\` kills the leader; \`q\` or Ctrl-C stops everything and removes all files, except
those in the folder of --data. Never store data that matters in a development cluster.

Examples:
  quorate-dev
  quorate-dev --members 5 --data ./my-cluster
  quorate-dev --once
  quorate-dev -o json | jq -r .text`,
    )
    .allowExcessArguments()
    .action(async ({ writer, once = false, lines = false, output, ...cluster }) => {
      const [word] = program.args;
      if (word !== undefined) {
        const names = program.commands.map((command) => command.name());
        program.error(`error: unknown command '${word}'${nearest(word, names)}`);
      }
      const isScreen = context.stdout.isTTY === true && !lines && !once;
      const options = await sessionOptionsOf(cluster, context);
      const session = new DevSession(writer ? options : { ...options, writesPerSecond: 0 });
      const code = await runSession(session, output ?? (isScreen ? 'screen' : 'lines'), context, once);
      if (code !== EXIT_DONE) throw new CommandError(code);
    });
}

/** Time between two updates of the display. */
const FRAME_MS = 200;
const READ_BACK_MS = 2_000;

async function runSession(session: DevSession, mode: DisplayMode, context: CommandContext, isOnce: boolean): Promise<ExitCode> {
  const ending = listenForStop(context);
  const display = openDisplay(mode, context);
  const forgetKeys = mode === 'screen' ? listenToKeys(context, (key) => press(key, session, display, ending)) : () => undefined;
  if (mode === 'screen') session.keys = 'k kill the leader   q quit';
  const frames = new AbortController();
  const drawn = draw(session, display, context, frames.signal);
  let code: ExitCode = EXIT_DONE;
  try {
    ending.signal.addEventListener('abort', () => session.cancel(), { once: true });
    await waitForStart(session, ending);
    if (ending.signal.aborted) return EXIT_DONE;
    session.suggestions = suggestionsOf(session, context);
    if (isOnce) code = await runDemoSession(session, display, context, ending);
    else await untilEnd(session, display, mode, ending);
  } finally {
    await session.finishWriting(READ_BACK_MS);
    frames.abort();
    await drawn;
    forgetKeys();
    display.close();
    await session.stop();
    ending.release();
  }
  return printSummary(session, mode, context) === 'lost' ? EXIT_FAILED : code;
}

/** Waits for the start, and ignores its errors if the user stopped it. */
async function waitForStart(session: DevSession, { signal }: StopRequest): Promise<void> {
  try {
    await session.begin();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

async function draw(session: DevSession, display: Display, { clock }: CommandContext, signal: AbortSignal): Promise<void> {
  do display.show(session.scene());
  while (await pause(clock ?? session.clock, FRAME_MS, signal));
}

/** Waits until the user stops the cluster. Once it is ready, prints the console's link, and in `lines` mode the suggestions. */
async function untilEnd(session: DevSession, display: Display, mode: DisplayMode, { signal }: StopRequest): Promise<void> {
  let isTold = mode === 'screen';
  while (await pause(session.clock, FRAME_MS, signal)) {
    if (isTold || !session.isReady) continue;
    isTold = true;
    display.show(session.scene());
    const { elapsedMs: atMs, consoleLink = '' } = session.scene();
    display.showMessage({ atMs, event: 'suggestion', about: 'console', text: consoleLink });
    if (mode === 'json') continue;
    display.showMessage({
      atMs,
      event: 'ready',
      about: 'ready',
      text: `after ${shortTime(atMs)}; press Ctrl-C to stop. Commands to try:`,
      meaning: 'good',
    });
    for (const { command, what } of session.suggestions)
      display.showMessage({ atMs, event: 'suggestion', about: 'try', text: what === '' ? command : `${command}   # ${what}` });
  }
}

function suggestionsOf(session: DevSession, { env }: CommandContext): DevSession['suggestions'] {
  return suggestionsFor({
    cluster: session.clusterName,
    namespace: session.access.namespace,
    kubeconfigFile: session.kubeconfigFile,
    passwordFile: session.passwordFile,
    clientPort: session.clientPort,
    program: commandFor('quorate', env),
    devProgram: commandFor('quorate-dev', env),
    hasKubectl: programInPath('kubectl', env) !== null,
    hasRedisCli: programInPath('redis-cli', env) !== null,
  });
}

function press(key: string, session: DevSession, display: Display, ending: StopRequest): void {
  if (key === 'q') ending.request();
  if (key !== 'k') return;
  const { leader } = session.last.cluster ?? { leader: null };
  const tell = (event: ChangeEvent, text: string): void =>
    display.showMessage({ atMs: session.scene().elapsedMs, event, about: 'key', text });
  if (leader === null) {
    tell('fault-failed', 'there is no leader');
    return;
  }
  killPod(session.access, leader).then(
    (isKilled) => (isKilled ? tell('fault-injected', `killed ${leader}`) : tell('fault-failed', `${leader} is not running`)),
    (error: unknown) => tell('fault-failed', `failed to kill ${leader}: ${errorMessage(error)}`),
  );
}

/** Prints a summary, which stays on the terminal. */
function printSummary(session: DevSession, mode: DisplayMode, { stdout }: CommandContext): 'lost' | 'well' {
  const { writes } = session.scene();
  const isLost = writes !== null && (writes.lost > 0 || writes.duplicates > 0);
  if (writes !== null && mode !== 'json') {
    const facts = [
      `${countText(writes.acknowledged)} writes acknowledged`,
      `${countText(writes.lost)} lost`,
      ...(writes.duplicates === 0 ? [] : [`${countText(writes.duplicates)} executed twice`]),
      ...(writes.unknown === 0 ? [] : [`${countText(writes.unknown)} unanswered`]),
      `longest gap ${shortTime(writes.longestGapMs)}`,
    ];
    stdout.write(
      `${facts.join(', ')}; stopped; ${session.dataFolder === null ? 'all processes and files were removed' : `the data stays in ${session.dataFolder}`}\n`,
    );
  }
  return isLost ? 'lost' : 'well';
}
