/** Runs the program's command line in a simulated terminal, within the test's process. */
import { PassThrough } from 'node:stream';
import { quorateProgram } from '../../src/tools/cli/commands.ts';
import { runCommandLine } from '../../src/tools/cli/run.ts';
import { Collected } from './command-line.ts';
import { eventually } from './system.ts';

/** A terminal in which the test presses the keys. */
export class Terminal {
  readonly stdin = Object.assign(new PassThrough(), { isTTY: true });
  readonly stdout = Object.assign(new Collected(), { isTTY: true, columns: 80 });
  readonly stderr = Object.assign(new Collected(), { isTTY: true });
  readonly done: Promise<number>;

  constructor(words: readonly string[]) {
    const { stdin, stdout, stderr } = this;
    const context = { env: { NO_COLOR: '1' }, stdin, stdout, stderr };
    this.done = runCommandLine(quorateProgram('quorate', context), words, context);
  }

  /** Waits until `text` appears in the output after the previous match. */
  async see(text: string): Promise<void> {
    await eventually(`the terminal shows ${JSON.stringify(text)}`, () => this.stdout.text.slice(this.#seen).includes(text));
    this.#seen = this.stdout.text.indexOf(text, this.#seen) + text.length;
  }

  type(keys: string): void {
    this.stdin.write(keys);
  }

  #seen = 0;
}
