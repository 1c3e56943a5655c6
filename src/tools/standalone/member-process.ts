import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { environmentOfMemory, MALLOC_TUNABLES } from '../../api/sizing.ts';
import { systemClock } from '../../system/clock.ts';
import type { CommandContext } from '../../system/command.ts';
import { MEMBER_FLAGS, supportedFlags } from '../../system/v8-flags.ts';

/** The kernel may kill a member at every start, for lack of memory. After this many in a row, the message says so, and a store that isn't ready gives up. */
const STARTS_MAX = 5;
/** A member that has run this long has started successfully. One that can't start is tried only this often. */
const LONG_RUN_MS = 60_000;

/**
 * A member, as a child process: the settings of Node.js and of the C library that keep it within its memory only work for a new
 * process. It stops gracefully when its channel to this process closes, so it also stops if this process is killed.
 */
export class MemberProcess {
  /** How the process ended; null while it runs. */
  end: string | null = null;
  /** Whether it has ever reported its status. */
  hasAnswered = false;
  readonly #startedAtMs = systemClock.monotonicMs();
  /** The number of this start, counted since the last successful one. */
  #attempt: number;
  /** A member that can't start exits with an error code. One that was killed or told to stop doesn't. */
  #wasInterrupted = false;
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;

  constructor(configFile: string, memoryBytes: number, env: CommandContext['env'], previous?: MemberProcess) {
    this.#attempt = previous ? previous.#attempt + 1 : 1;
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
      this.#child.once('exit', (code, signal) => {
        if (this.hasAnswered && this.#isOld) this.markStarted();
        this.#wasInterrupted = signal !== null || code === 0;
        const isRepeated = signal !== null && this.#attempt >= STARTS_MAX;
        const advice = isRepeated ? `, and ${this.#attempt} starts in a row have failed; check that it has enough memory` : '';
        finish(signal === null ? `exited with code ${code}` : `was killed by ${signal}${advice}`);
      });
      this.#child.once('error', (error) => finish(`failed to start: ${error.message}`));
    });
  }

  /** Whether it has ended, and another start right away is likely to succeed. */
  get mayRestart(): boolean {
    return this.#wasInterrupted && this.#attempt < STARTS_MAX;
  }

  /** Whether a store that is ready should restart it now. Such a store never gives up on a member. */
  get isRestartDue(): boolean {
    return this.end !== null && (this.mayRestart || this.hasAnswered || this.#isOld);
  }

  get #isOld(): boolean {
    return systemClock.monotonicMs() - this.#startedAtMs >= LONG_RUN_MS;
  }

  /** Forgets the starts that failed before this one. */
  markStarted(): void {
    this.#attempt = 0;
  }

  stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    return this.#ended;
  }
}
