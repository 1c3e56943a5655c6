/** The console on the user's own machine, for `kubectl quorate console` and the development cluster. */
import { CONSOLE_PORT } from '../../api/constants.ts';
import { errorMessage } from '../../base/error-message.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import type { Access } from '../inspect/access.ts';
import { ConsoleServer } from './server.ts';
import { KeySignIn } from './sign-in.ts';

export interface LocalConsole {
  /** Signs the browser in, and opens the page at `route`. */
  link(route?: string): string;
  singleUseLink(route: string): string;
  close(): Promise<void>;
}

/** @param port by default CONSOLE_PORT, or any free port if that one is taken */
export async function startLocalConsole(access: Access, port?: number): Promise<LocalConsole> {
  const signIn = new KeySignIn(access);
  const server = new ConsoleServer({ signIn });
  const opened = await server.listen(port ?? CONSOLE_PORT).catch((error: unknown) => {
    if (port === undefined) return server.listen(0);
    throw new CommandError(EXIT_FAILED, `--port ${port}: ${errorMessage(error)}`, { cause: error });
  });
  // Browsers never send the fragment, so the key appears in no log.
  const linkWith = (key: string, route = ''): string => `http://127.0.0.1:${opened}/#key=${key}${route}`;
  return {
    link: (route) => linkWith(signIn.key, route),
    singleUseLink: (route) => linkWith(signIn.singleUseKey(), route),
    close: () => server.close(),
  };
}
