/** Shows the progress of an import: a terminal shows one line that is updated, other outputs get a new line regularly. */
import type { Clock } from '../../base/clock.ts';
import type { CommandContext } from '../../system/command.ts';

const TERMINAL_MS = 500;
const LOG_MS = 10_000;

export class Progress {
  readonly #stderr: CommandContext['stderr'];
  readonly #clock: Clock;
  #describe: (() => string) | null = null;
  #stop: () => void = () => undefined;
  #isLineOpen = false;

  constructor({ stderr }: CommandContext, clock: Clock) {
    this.#stderr = stderr;
    this.#clock = clock;
  }

  /** Shows this text regularly, until the next call of `show` or `end`. */
  show(describe: () => string): void {
    this.end();
    this.#describe = describe;
    this.#tick();
  }

  /** Prints a separate line. */
  say(text: string): void {
    this.#clear();
    this.#stderr.write(`${text}\n`);
  }

  end(): void {
    this.#stop();
    this.#describe = null;
    this.#clear();
  }

  #tick(): void {
    const isTerminal = this.#stderr.isTTY === true;
    this.#stop = this.#clock.schedule(isTerminal ? TERMINAL_MS : LOG_MS, () => {
      const text = this.#describe?.() ?? '';
      if (isTerminal) this.#stderr.write(`\r\u001b[K${text}`);
      else this.#stderr.write(`${text}\n`);
      this.#isLineOpen = isTerminal;
      this.#tick();
    });
  }

  #clear(): void {
    if (this.#isLineOpen) this.#stderr.write('\r\u001b[K');
    this.#isLineOpen = false;
  }
}

export function bytesText(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`;
  const units = ['KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** power).toFixed(1)} ${units[power - 1] ?? ''}`;
}

/** Describes the progress after `elapsedMs`, with an estimate of the remaining time. */
export function copyText(
  done: { readonly keys: number; readonly bytes: number },
  totalBytes: number | null,
  elapsedMs: number,
): string {
  const speed = done.bytes / Math.max(elapsedMs / 1000, 0.001);
  const of = totalBytes === null ? '' : ` of ${bytesText(totalBytes)}`;
  const left = totalBytes === null || speed === 0 ? '' : `, ${Math.ceil((totalBytes - done.bytes) / speed)} s left`;
  return `copied ${done.keys} keys, ${bytesText(done.bytes)}${of}, ${bytesText(Math.round(speed))}/s${left}`;
}
