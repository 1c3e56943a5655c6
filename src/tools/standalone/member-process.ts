import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { environmentOfMemory, MALLOC_TUNABLES } from '../../api/sizing.ts';
import { systemClock } from '../../system/clock.ts';
import type { CommandContext } from '../../system/command.ts';
import { MEMBER_FLAGS, supportedFlags } from '../../system/v8-flags.ts';

/**
 * A member, as a child process: the settings of Node.js and of the C library that keep it within its memory only work for a new
 * process. It stops gracefully when its channel to this process closes, so it also stops if this process is killed.
 */
export class MemberProcess {
  /** How the process ended; null while it runs. */
  end: string | null = null;
  /** Whether it has ever reported its status. */
  hasAnswered = false;
  readonly startedAtMs = systemClock.monotonicMs();
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;

  constructor(configFile: string, memoryBytes: number, env: CommandContext['env']) {
    const memory = environmentOfMemory(String(memoryBytes));
    this.#child = fork(realpathSync(process.argv[1] ?? ''), ['node', '--config', configFile], {
      env: { ...MALLOC_TUNABLES, ...memory, ...env, NODE_OPTIONS: `${memory['NODE_OPTIONS']} ${env['NODE_OPTIONS'] ?? ''}` },
      execArgv: [...supportedFlags(MEMBER_FLAGS)],
      // Ctrl-C would otherwise reach it twice, which means "exit now".
      detached: true,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#ended = new Promise((resolve) => {
      const finish = (end: string): void => {
        this.end = end;
        resolve();
      };
      this.#child.once('exit', (code, signal) =>
        finish(signal === null ? `exited with code ${code}` : `was killed by ${signal}`),
      );
      this.#child.once('error', (error) => finish(`failed to start: ${error.message}`));
    });
  }

  stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    return this.#ended;
  }
}
