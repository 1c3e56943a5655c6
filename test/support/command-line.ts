/**
 * Runs the program's command line inside the test's process and collects its exit code and output. Also writes a kubeconfig for the fake
 * API server.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Writable } from 'node:stream';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { quorateProgram } from '../../src/tools/cli/commands.ts';
import type { ProgramName } from '../../src/tools/cli/commands.ts';
import { runCommandLine } from '../../src/tools/cli/run.ts';
import type { CommandContext, ExitCode } from '../../src/system/command.ts';
import { devProgram } from '../../src/devcluster/commands.ts';

export interface Ran {
  readonly code: ExitCode;
  readonly out: string;
  readonly err: string;
}

export interface RunOptions extends Partial<Pick<CommandContext, 'env' | 'clock' | 'signal'>> {
  readonly input?: string;
  /** To read it while the command runs. */
  readonly stderr?: Collected;
}

/** Runs `quorate` with these arguments. */
export function runQuorate(
  words: readonly string[],
  { program = 'quorate', ...options }: RunOptions & { readonly program?: ProgramName } = {},
): Promise<Ran> {
  return runProgram((context) => quorateProgram(program, context), words, options);
}

/** Runs `quorate-dev` with these arguments. */
export function runQuorateDev(words: readonly string[], options: RunOptions = {}): Promise<Ran> {
  return runProgram(devProgram, words, options);
}

export async function runProgram(
  create: (context: CommandContext) => CommandUnknownOpts,
  words: readonly string[],
  { env = {}, input = '', stderr = new Collected(), ...more }: RunOptions = {},
): Promise<Ran> {
  const [stdin, stdout] = [new PassThrough(), new Collected()];
  stdin.end(input);
  const context = { env, stdin, stdout, stderr, ...more };
  const code = await runCommandLine(create(context), words, context);
  return { code, out: stdout.text, err: stderr.text };
}

/** A stream that collects everything written to it. */
export class Collected extends Writable {
  readonly #chunks: Buffer[] = [];

  get text(): string {
    return Buffer.concat(this.#chunks).toString('utf8');
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#chunks.push(chunk);
    done();
  }
}

/** A kubeconfig in its own folder, with one context whose namespace is `shop`. */
export class KubeconfigFile {
  readonly folder = mkdtempSync(join(tmpdir(), 'quorate-cli-'));
  readonly path = join(this.folder, 'config');

  constructor(server: string) {
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'fake',
      contexts: [{ name: 'fake', context: { cluster: 'fake', user: 'somebody', namespace: 'shop' } }],
      // The client library accepts plain HTTP only if verification is off.
      clusters: [{ name: 'fake', cluster: { server, 'insecure-skip-tls-verify': true } }],
      users: [{ name: 'somebody', user: { token: 'a-token' } }],
    };
    writeFileSync(this.path, JSON.stringify(config));
  }

  get env(): Readonly<Record<string, string>> {
    return { KUBECONFIG: this.path };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
