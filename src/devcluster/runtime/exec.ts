/** Runs commands alongside a container, in its environment and folder, for `kubectl exec` and exec probes. */
import { spawn } from 'node:child_process';
import type { ChildProcess, ChildProcessWithoutNullStreams } from 'node:child_process';
import { assert } from '../../base/assert.ts';
import { signalGroup } from '../supervision/process-identity.ts';
import type { Supervisor } from '../supervision/supervisor.ts';
import type { ProcessSpec } from './container-process.ts';

const OUTPUT_CHARACTERS_MAX = 10 * 1024;
/** The exit code that a shell returns if the command does not exist. */
export const NOT_FOUND_EXIT_CODE = 127;

/** Starts a process that, like a container, is killed when the devcluster exits. */
export function spawnAlongside(
  { env, folder }: ProcessSpec,
  command: readonly string[],
  supervisor: Supervisor,
): ChildProcessWithoutNullStreams {
  const announced = supervisor.withAnnouncement(command);
  const [file = '', ...args] = announced.command;
  const child = spawn(file, args, { cwd: folder, env, detached: true, stdio: ['pipe', 'pipe', 'pipe', announced.pipe] });
  child.once('exit', () => {
    if (child.pid !== undefined) supervisor.forget(child.pid);
  });
  return withStreams(child);
}

function withStreams(child: ChildProcess): ChildProcessWithoutNullStreams {
  assert(child.stdin !== null && child.stdout !== null && child.stderr !== null, 'all three streams are pipes');
  return child as ChildProcessWithoutNullStreams;
}

/** Runs a command until it exits, and kills it after the timeout. */
export function runAlongside(
  spec: ProcessSpec,
  command: readonly string[],
  supervisor: Supervisor,
  timeoutMs: number,
): Promise<{ readonly exitCode: number; readonly output: string }> {
  return new Promise((resolve) => {
    const child = spawnAlongside(spec, command, supervisor);
    let output = '';
    const take = (chunk: Buffer): void => {
      output = (output + chunk.toString('utf8')).slice(0, OUTPUT_CHARACTERS_MAX);
    };
    child.stdout.on('data', take);
    child.stderr.on('data', take);
    child.stdin.on('error', () => undefined);
    child.stdin.end();
    const { pid } = child;
    const timer = setTimeout(() => (pid === undefined ? undefined : signalGroup(pid, 'SIGKILL')), timeoutMs);
    child.on('error', (error) => {
      clearTimeout(timer);
      resolve({ exitCode: NOT_FOUND_EXIT_CODE, output: error.message });
    });
    child.on('close', (code) => {
      clearTimeout(timer);
      resolve({ exitCode: code ?? 137, output });
    });
  });
}
