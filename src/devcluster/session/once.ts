/** Implements `quorate-dev --once`, which runs the commands from the README and checks the result of each one. */
import { spawn } from 'node:child_process';
import { pause } from '../../base/timing.ts';
import type { CommandContext, ExitCode } from '../../system/command.ts';
import { EXIT_DONE, EXIT_FAILED } from '../../system/command.ts';
import { linesOf } from '../../base/lines.ts';
import type { ClusterView } from '../../tools/inspect/view/cluster-view.ts';
import { countText, shortTime } from '../../tools/inspect/view/time.ts';
import type { SceneChange } from '../live-view/happenings.ts';
import type { DevSession } from './dev-session.ts';
import type { Display } from './display.ts';
import { PROGRAM_FILES } from './programs.ts';
import type { StopRequest } from './stop.ts';

export interface SessionStep {
  /** The arguments of `quorate`, or `kubectl` followed by its arguments. */
  readonly words: (cluster: ClusterView) => readonly string[];
  /** Describes the expected result, which `prints` and `holds` check. */
  readonly until: string;
  /** All that it must write to its standard output. */
  readonly prints?: string;
  readonly holds?: (now: ClusterView | null, before: ClusterView) => boolean;
}

export const ONCE_LIMITS = {
  /** Timeout for the start and for each command. */
  stepMs: 120_000,
  lookMs: 100,
} as const;

function isWhole({ phase, ready, stale, changePending }: ClusterView, members: number): boolean {
  return phase === 'Ready' && ready === `${members}/${members}` && !stale && !changePending;
}

const MORE_MEMBERS = 5;

function inNamespace(namespace: string): readonly string[] {
  return namespace === 'default' ? [] : ['-n', namespace];
}

export function sessionSteps(members: number): readonly SessionStep[] {
  const whole = (now: ClusterView | null): boolean => now !== null && isWhole(now, members);
  const kill = ({ leader, namespace }: ClusterView): readonly string[] => {
    return ['kubectl', 'delete', 'pod', leader ?? '', ...inNamespace(namespace), '--grace-period=0', '--force'];
  };
  const on =
    (...words: readonly string[]) =>
    ({ name, namespace }: ClusterView): readonly string[] =>
      words.flatMap((word) => (word === '-n' ? inNamespace(namespace) : [word.replace('CLUSTER', name)]));
  return [
    { words: on('connect', '-n', 'CLUSTER', 'SET', 'greeting', 'hello'), until: 'the key is written', prints: 'OK' },
    { words: on('connect', '-n', 'CLUSTER', 'GET', 'greeting'), until: 'the key is read', prints: 'hello' },
    {
      words: kill,
      until: 'another member leads, and all members are ready',
      holds: (now, before) => whole(now) && (now?.term ?? 0) > (before.term ?? 0),
    },
    {
      words: on('kubectl', 'scale', 'stc/CLUSTER', '-n', `--replicas=${MORE_MEMBERS}`),
      until: `${MORE_MEMBERS} members are ready`,
      holds: (now) => now !== null && isWhole(now, MORE_MEMBERS),
    },
    {
      words: on('kubectl', 'scale', 'stc/CLUSTER', '-n', `--replicas=${members}`),
      until: `${members} members remain, all ready`,
      holds: (now) => whole(now) && now?.members.length === members,
    },
    { words: on('restart', 'CLUSTER', '-n', '--wait'), until: 'every member was restarted', holds: whole },
    { words: on('connect', '-n', 'CLUSTER', 'GET', 'greeting'), until: 'the key still exists', prints: 'hello' },
    { words: on('kubectl', 'delete', 'stc/CLUSTER', '-n'), until: 'the cluster is deleted', holds: (now) => now === null },
  ];
}

interface Ran {
  readonly code: number;
  /** The lines of its standard output. */
  readonly lines: readonly string[];
}

/** Null if the command ended as it should. */
export function mistakeOf({ prints }: SessionStep, { code, lines }: Ran): string | null {
  if (code !== 0) return `the command failed with exit code ${code}`;
  const printed = lines.join('\n');
  return prints === undefined || printed === prints ? null : `the command printed "${printed}" instead of "${prints}"`;
}

type Told = Omit<SceneChange, 'atMs' | 'about'>;

/** Returns 0 if every command had the expected result in time. */
export async function runDemoSession(
  session: DevSession,
  display: Display,
  context: CommandContext,
  ending: StopRequest,
): Promise<ExitCode> {
  const tell = (told: Told): void => {
    display.showMessage({ atMs: Math.round(session.scene().elapsedMs), about: 'session', ...told });
  };
  if (!(await within(session, ending, () => session.isReady))) return failed(ending, tell, 'the cluster did not become ready');
  tell({ event: 'ready', text: `ready after ${shortTime(session.scene().elapsedMs)}`, meaning: 'good' });
  for (const act of sessionSteps(session.members)) {
    const before = session.last.cluster;
    if (before === null) return failed(ending, tell, 'the StorageCluster no longer exists');
    const words = act.words(before);
    const command = `${words[0] === 'kubectl' ? '' : 'quorate '}${words.join(' ')}`;
    tell({ event: 'command-started', text: `$ ${command}`, meaning: 'strong', values: { command } });
    const beganAtMs = session.scene().elapsedMs;
    const ran = await runWords(session, words, context, (text) => tell({ event: 'command-output', text }));
    const mistake = mistakeOf(act, ran);
    if (mistake !== null) return failed(ending, tell, mistake);
    if (!(await within(session, ending, () => act.holds?.(session.last.cluster, before) ?? true))) {
      return failed(ending, tell, `timed out after ${shortTime(ONCE_LIMITS.stepMs)} waiting until ${act.until}`);
    }
    const tookMs = session.scene().elapsedMs - beganAtMs;
    const text = `${act.until}, after ${shortTime(tookMs)}${gapText(session)}`;
    const values = { outcome: act.until, tookMs: Math.round(tookMs), lost: session.scene().writes?.lost ?? null };
    tell({ event: 'command-done', text, meaning: 'good', values });
  }
  return EXIT_DONE;
}

function gapText(session: DevSession): string {
  const { writes } = session.scene();
  if (writes === null) return '';
  const gap = writes.lastGap === null ? 'no gap yet' : `last gap ${shortTime(writes.lastGap.ms)}`;
  return `; ${countText(writes.acknowledged)} writes acknowledged, ${countText(writes.lost)} lost, ${gap}`;
}

function failed({ signal }: StopRequest, tell: (told: Told) => void, why: string): ExitCode {
  // If the user stopped the session, there is no failure to report.
  if (!signal.aborted) tell({ event: 'session-failed', text: why, meaning: 'bad' });
  return EXIT_FAILED;
}

async function within(session: DevSession, { signal }: StopRequest, holds: () => boolean): Promise<boolean> {
  const endMs = session.scene().elapsedMs + ONCE_LIMITS.stepMs;
  while (!holds()) {
    if (session.scene().elapsedMs > endMs) return false;
    if (!(await pause(session.clock, ONCE_LIMITS.lookMs, signal))) return false;
  }
  return true;
}

/** Runs a command in its own process, as a user would, and shows its output line by line. */
async function runWords(
  session: DevSession,
  words: readonly string[],
  { env }: CommandContext,
  tell: (line: string) => void,
): Promise<Ran> {
  const file = PROGRAM_FILES[words[0] === 'kubectl' ? 'quorate-dev' : 'quorate'];
  const child = spawn(process.execPath, [file, ...words], {
    env: { ...env, KUBECONFIG: session.kubeconfigFile },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = new Promise<number>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => resolve(code ?? EXIT_FAILED));
  });
  const read = async (stream: AsyncIterable<Buffer>): Promise<readonly string[]> => {
    const lines: string[] = [];
    for await (const line of linesOf(stream)) {
      lines.push(line);
      tell(line);
    }
    return lines;
  };
  const [lines, , code] = await Promise.all([read(child.stdout), read(child.stderr), ended]);
  return { code, lines };
}
