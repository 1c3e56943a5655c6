/** Stops a long-running command on a signal or on request. */
import { systemClock } from '../../system/clock.ts';
import type { CommandContext } from '../../system/command.ts';
import { EXIT_FAILED } from '../../system/command.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export interface StopRequest {
  /** Aborted when the command should stop. */
  readonly signal: AbortSignal;
  request(): void;
  /** Removes the signal handlers. */
  release(): void;
}

/**
 * Further signals are ignored for this long. make, npm and the terminal all forward Ctrl-C, so the same one may arrive more
 * than once.
 */
const REPEATED_SIGNAL_MS = 1_000;

/** After a second signal, the process exits immediately, and the supervisor stops all remaining processes. */
export function listenForStop({ signal: given, clock = systemClock }: CommandContext): StopRequest {
  const controller = new AbortController();
  let askedAtMs = Infinity;
  const request = (): void => {
    askedAtMs = Math.min(askedAtMs, clock.monotonicMs());
    controller.abort();
  };
  const onSignal = (): void => {
    if (clock.monotonicMs() - askedAtMs > REPEATED_SIGNAL_MS) process.exit(EXIT_FAILED);
    request();
  };
  for (const name of SIGNALS) process.on(name, onSignal);
  given?.addEventListener('abort', request, { once: true });
  if (given?.aborted === true) request();
  return {
    signal: controller.signal,
    request: onSignal,
    release: () => {
      for (const name of SIGNALS) process.off(name, onSignal);
      given?.removeEventListener('abort', request);
    },
  };
}
