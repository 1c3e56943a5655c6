/** Runs the credential plugin of a kubeconfig as kubectl does (client.authentication.k8s.io, kind ExecCredential). */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { isatty } from 'node:tty';
import * as z from 'zod';
import type { Environment } from '../../api/settings.ts';
import { errorMessage } from '../../base/error-message.ts';

export const execSettings = z.object({
  apiVersion: z.string(),
  command: z.string().min(1),
  args: z.array(z.coerce.string()).nullish(),
  env: z.array(z.object({ name: z.string(), value: z.coerce.string() })).nullish(),
  installHint: z.string().nullish(),
  provideClusterInfo: z.boolean().nullish(),
  interactiveMode: z.enum(['Never', 'IfAvailable', 'Always']).nullish(),
});
type ExecSettings = z.output<typeof execSettings>;

const execCredential = z.object({
  status: z.object({
    token: z.string().nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.string().nullish(),
  }),
});
export type ExecStatus = z.output<typeof execCredential>['status'];

export class ExecPlugin {
  readonly #settings: ExecSettings;
  readonly #env: Environment;
  #last: { readonly status: Promise<ExecStatus>; expiresAtMs: number } | null = null;

  constructor(settings: ExecSettings, env: Environment) {
    this.#settings = settings;
    this.#env = env;
  }

  /** Runs the plugin only if its last answer has expired, because it may ask the user to sign in. */
  async status(cluster: object, nowMs: number): Promise<ExecStatus> {
    if (this.#last !== null && nowMs < this.#last.expiresAtMs) return this.#last.status;
    const run = (this.#last = { status: this.#run(cluster), expiresAtMs: Infinity });
    try {
      const status = await run.status;
      if (status.expirationTimestamp) run.expiresAtMs = Date.parse(status.expirationTimestamp);
      return status;
    } catch (error) {
      run.expiresAtMs = 0;
      const { command, installHint } = this.#settings;
      const hint = installHint && errorMessage(error).includes('ENOENT') ? `\n${installHint}` : '';
      throw new Error(`the credential plugin ${command} failed: ${errorMessage(error)}${hint}`, { cause: error });
    }
  }

  forget(): void {
    this.#last = null;
  }

  async #run(cluster: object): Promise<ExecStatus> {
    const { apiVersion, command, args, env, provideClusterInfo, interactiveMode } = this.#settings;
    const interactive = interactiveMode !== 'Never' && isatty(0);
    if (interactiveMode === 'Always' && !interactive) throw new Error('it needs a terminal');
    const spec = { interactive, ...(provideClusterInfo && { cluster }) };
    const child = spawn(command, args ?? [], {
      env: {
        ...this.#env,
        ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
        KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
      },
      // It tells the user on stderr how to sign in.
      stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
    });
    const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
    if (child.exitCode !== 0) throw new Error(`it ended with ${child.signalCode ?? `exit code ${child.exitCode}`}`);
    const status = parsed(output);
    if (status?.token || (status?.clientCertificateData && status.clientKeyData)) return status;
    throw new Error('it did not print an ExecCredential with a token or a certificate');
  }
}

/** The output holds secrets, so no error may quote it. */
function parsed(output: string): ExecStatus | null {
  try {
    return execCredential.parse(JSON.parse(output)).status;
  } catch {
    return null;
  }
}
