/**
 * Serves `pods/exec` over a web socket (`v5.channel.k8s.io` and `v4.channel.k8s.io`). The first byte of each message identifies
 * its stream. There is no terminal: with `tty`, stderr is sent as stdout.
 */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { signalGroup } from '../../supervision/process-identity.ts';
import { negotiatedProtocol, acceptWebSocket, forward, sendOn, NORMAL_CLOSURE } from './web-socket.ts';
import type { Upgrade } from './web-socket.ts';

const PROTOCOLS = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
const CHANNEL = { stdin: 0, stdout: 1, stderr: 2, verdict: 3, resize: 4, close: 255 } as const;

/** @throws ApiFailure 400 if the client supports neither protocol, and what `start` throws */
export function attachTo(
  start: () => ChildProcessWithoutNullStreams,
  query: { readonly stdin: boolean; readonly tty: boolean },
  upgrade: Upgrade,
): void {
  const protocol = negotiatedProtocol(upgrade, PROTOCOLS);
  const running = start();
  const { pid } = running;
  upgrade.socket.once('close', () => {
    if (pid !== undefined) signalGroup(pid, 'SIGKILL');
  });
  running.stdin.on('error', () => undefined);
  if (!query.stdin) running.stdin.end();
  acceptWebSocket(upgrade, protocol, (webSocket) => {
    webSocket.on('message', (message: Buffer) => {
      if (message[0] === CHANNEL.stdin) running.stdin.write(message.subarray(1));
      if (message[0] === CHANNEL.close && message[1] === CHANNEL.stdin) running.stdin.end();
    });
    forward(running.stdout, upgrade, (chunk) => sendOn(webSocket, CHANNEL.stdout, chunk));
    forward(running.stderr, upgrade, (chunk) => sendOn(webSocket, query.tty ? CHANNEL.stdout : CHANNEL.stderr, chunk));
    const finish = (verdict: object): void => {
      sendOn(webSocket, CHANNEL.verdict, Buffer.from(JSON.stringify(verdict)));
      webSocket.close(NORMAL_CLOSURE);
    };
    running.on('error', (error) => finish(failure('InternalError', `failed to run the command: ${error.message}`, [])));
    running.on('close', (code) => finish(exitStatusOf(code ?? 137)));
  });
}

function exitStatusOf(exitCode: number): object {
  if (exitCode === 0) return { metadata: {}, status: 'Success' };
  const message = `command terminated with non-zero exit code: exit status ${exitCode}`;
  return failure('NonZeroExitCode', message, [{ reason: 'ExitCode', message: String(exitCode) }]);
}

function failure(reason: string, message: string, causes: readonly object[]): object {
  return { metadata: {}, status: 'Failure', reason, message, details: { causes } };
}
