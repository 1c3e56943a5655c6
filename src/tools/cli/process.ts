/** The log and the graceful shutdown of the server commands. */
import { pino } from 'pino';
import type { Logger } from 'pino';
import { errorMessage } from '../../base/error-message.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';

/** Writes synchronously, so that the last lines before an exit are not lost. */
export function openLog(level: string): Logger {
  return pino(
    { level, base: { version: BUILD_VERSION }, timestamp: pino.stdTimeFunctions.isoTime },
    pino.destination({ sync: true }),
  );
}

export interface Stop {
  /** Starts the shutdown, like a signal. */
  readonly request: () => void;
  /** Resolves after the shutdown. */
  readonly stopped: Promise<void>;
}

/** Shuts down on SIGTERM, SIGINT or request; a second signal exits immediately. */
export function stopOnSignal(stop: () => Promise<void>, log: Logger): Stop {
  let request = (): void => undefined;
  const stopped = new Promise<void>((resolve, reject) => {
    let stopping = false;
    request = () => {
      if (stopping) process.exit(EXIT_FAILED);
      stopping = true;
      stop().then(
        () => resolve(),
        (error: unknown) => {
          log.error({ event: 'stop-failed', error: errorMessage(error) }, 'graceful shutdown failed');
          reject(new CommandError(EXIT_FAILED));
        },
      );
    };
  });
  process.on('SIGTERM', request);
  process.on('SIGINT', request);
  return { request, stopped };
}
