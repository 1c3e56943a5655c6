/**
 * A bash process that runs the commands of a page one after the other, so that later commands see the variables and files of earlier ones.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isAsShown, commandsOf } from './blocks.ts';
import type { Block } from './blocks.ts';

export interface ShellOptions {
  /** The working directory. */
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  /** Names on the page, such as `/var/lib/quorate-1`, and what to use instead. */
  readonly replacements?: readonly (readonly [from: string, to: string])[];
  /** Settings of the reader's own shell. */
  readonly prelude?: string;
  /** Only reached if something hangs. */
  readonly deadlineMs?: number;
}

/** Shows the first output of a watch and then stops it, as readers do with Ctrl-C. */
const SHOWN = `shown() {
  local shown_file shown_pid
  shown_file=$(mktemp)
  "$@" > "$shown_file" 2>&1 & shown_pid=$!
  until [ -s "$shown_file" ] || ! kill -0 $shown_pid 2>/dev/null; do sleep 0.1; done
  kill $shown_pid 2>/dev/null || :
  wait $shown_pid || :
  cat "$shown_file"
  [ -s "$shown_file" ] && rm "$shown_file"
}`;

export class Shell {
  readonly #options: ShellOptions;
  readonly #replacements: (readonly [from: string, to: string])[];
  readonly #bash: ChildProcess;
  readonly #scripts = mkdtempSync(join(tmpdir(), 'quorate-docs-'));
  readonly #ended: Promise<void>;
  #printed = '';
  #onOutput: () => void = () => undefined;
  #steps = 0;

  constructor(options: ShellOptions) {
    this.#options = options;
    this.#replacements = [...(options.replacements ?? [])];
    // Run bash in its own process group, so that `close` also ends the background processes of the page.
    this.#bash = spawn('bash', ['--noprofile', '--norc'], {
      cwd: options.folder,
      env: { ...process.env, ...options.env },
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: true,
    });
    this.#bash.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.#printed += text;
      this.#onOutput();
    });
    this.#ended = new Promise((resolve) => {
      this.#bash.once('close', () => {
        this.#onOutput();
        resolve();
      });
    });
    this.#bash.stdin?.write(`set -eo pipefail\nexec 2>&1\n${SHOWN}\n${options.prelude ?? ''}\n`);
  }

  /** From now on, replaces `from` in commands with `to`. */
  call(from: string, to: string): void {
    this.#replacements.push([from, to]);
  }

  /**
   * Runs the commands of the block and returns their output.
   * @throws if a command fails or prints something other than the page
   * shows. The error contains the position, the command and its output.
   */
  async run(block: Block): Promise<string> {
    let all = '';
    const place = `${block.page}:${block.line}`;
    for (const { command, expected } of commandsOf(block)) {
      const { ok, printed } = await this.#step(this.#here(command));
      if (!ok) throw new Error(`${place}: this command failed or timed out:\n${command}\nIt printed:\n${printed}`);
      if (expected !== null && !isAsShown(expected, printed))
        throw new Error(`${place}: ${command}\nshows:\n${expected}\nIt printed:\n${printed}`);
      all += printed;
    }
    return all;
  }

  /**
   * Runs a command of the test itself and returns its output.
   * @throws if the command fails
   */
  async ask(command: string): Promise<string> {
    const { ok, printed } = await this.#step(command);
    if (!ok) throw new Error(`this command failed or timed out:\n${command}\nIt printed:\n${printed}`);
    return printed.trimEnd();
  }

  async close(): Promise<void> {
    const { pid } = this.#bash;
    try {
      if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    } catch {
      // All processes of the group have already ended.
    }
    await this.#ended;
    rmSync(this.#scripts, { recursive: true, force: true });
  }

  #here(command: string): string {
    const named = this.#replacements.reduce((text, [from, to]) => text.replaceAll(from, to), command);
    return named.replaceAll(/^(?=.* --(?:watch|follow)\b)/gm, 'shown ');
  }

  async #step(script: string): Promise<{ readonly ok: boolean; readonly printed: string }> {
    this.#steps += 1;
    const file = join(this.#scripts, `step-${this.#steps}.sh`);
    writeFileSync(file, `${script}\n`);
    const mark = `end-${randomBytes(8).toString('hex')}`;
    this.#printed = '';
    // Redirect the input, so that commands that read it don't consume the next command.
    this.#bash.stdin?.write(`source ${file} < /dev/null\nprintf '%s\\n' ${mark}\n`);
    const ok = await this.#until(() => this.#printed.includes(`${mark}\n`));
    return { ok, printed: this.#printed.split(mark)[0] ?? '' };
  }

  /** Returns false if bash has ended or the deadline has passed. */
  async #until(holds: () => boolean): Promise<boolean> {
    const endMs = performance.now() + (this.#options.deadlineMs ?? 600_000);
    while (!holds()) {
      if (this.#bash.exitCode !== null || this.#bash.signalCode !== null || performance.now() > endMs) return holds();
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, 1_000);
        this.#onOutput = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return true;
  }
}
