/** What every command shares: exit codes, errors, and the process as a command sees it. */
import type { Readable, Writable } from 'node:stream';
import type { Clock } from '../base/clock.ts';

export const EXIT_DONE = 0;
export const EXIT_FAILED = 1;
/** Wrong arguments or configuration. */
export const EXIT_USAGE = 2;
/** No such cluster or member. */
export const EXIT_NOT_FOUND = 3;
export const EXIT_FORBIDDEN = 4;
/** The API server or the member cannot be reached. */
export const EXIT_UNREACHABLE = 5;
/** A check has found damage, or members that differ. */
export const EXIT_DAMAGED = 6;
export type ExitCode =
  | typeof EXIT_DONE
  | typeof EXIT_FAILED
  | typeof EXIT_USAGE
  | typeof EXIT_NOT_FOUND
  | typeof EXIT_FORBIDDEN
  | typeof EXIT_UNREACHABLE
  | typeof EXIT_DAMAGED;

/** Only the entry points read the process itself; tests pass their own streams, environment and clock. */
export interface CommandContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdin: Readable & { readonly isTTY?: boolean; readonly setRawMode?: (mode: boolean) => unknown };
  /** `columns` and `rows` are set on a terminal. */
  readonly stdout: Writable & { readonly isTTY?: boolean; readonly columns?: number; readonly rows?: number };
  readonly stderr: Writable & { readonly isTTY?: boolean };
  /** The system clock by default. */
  readonly clock?: Clock;
  /** Aborted to stop a command that runs until Ctrl-C; without it a signal ends the process. */
  readonly signal?: AbortSignal;
}

/** Ends the command with this exit code. Without a message nothing more is printed. */
export class CommandError extends Error {
  override readonly name: string = 'CommandError';
  readonly exitCode: ExitCode;

  constructor(exitCode: ExitCode, message = '', options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }

  /** What is printed to stderr. */
  get report(): string {
    return this.message === '' ? '' : `error: ${this.message}`;
  }
}

export const USAGE_HINT = 'Add --help to see the usage.';

/** Wrong arguments or configuration that only the command itself could detect. */
export class UsageError extends CommandError {
  override readonly name = 'UsageError';

  constructor(message: string, options?: ErrorOptions) {
    super(EXIT_USAGE, message, options);
  }

  override get report(): string {
    return `${super.report}\n${USAGE_HINT}`;
  }
}
