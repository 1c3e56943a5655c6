/** Displays scenes, either as a live view on a terminal, or as one line of text or JSON for each change. */
import { assertNever } from '../../base/assert.ts';
import type { CommandContext } from '../../system/command.ts';
import { paintedLine } from '../../tools/inspect/view/layout.ts';
import { happeningLine, sceneChanges } from '../live-view/happenings.ts';
import type { SceneChange } from '../live-view/happenings.ts';
import { ENTER_SCREEN, LEAVE_SCREEN, redraw } from '../live-view/redraw.ts';
import { screen } from '../live-view/screen.ts';
import type { Scene } from '../live-view/scene.ts';
import { paintFor } from '../../tools/inspect/view/paint.ts';

export type DisplayMode = 'screen' | 'lines' | 'json';

export interface Display {
  show(scene: Scene): void;
  /** Shows a message that is not part of a scene. */
  showMessage(happening: SceneChange): void;
  /** Restores the terminal. */
  close(): void;
}

export function openDisplay(mode: DisplayMode, context: CommandContext): Display {
  switch (mode) {
    case 'screen':
      return new ScreenDisplay(context);
    case 'lines':
    case 'json':
      return new LineDisplay(context, mode);
    default:
      return assertNever(mode);
  }
}

class LineDisplay implements Display {
  readonly #context: CommandContext;
  readonly #mode: 'lines' | 'json';
  #last: Scene | null = null;

  constructor(context: CommandContext, mode: 'lines' | 'json') {
    this.#context = context;
    this.#mode = mode;
  }

  show(scene: Scene): void {
    const changes = sceneChanges(this.#last, scene);
    const isBrief = this.#mode === 'lines' && (isStarting(scene) || (this.#last !== null && isStarting(this.#last)));
    for (const happening of isBrief ? changes.filter(mattersAtStart) : changes) this.showMessage(happening);
    this.#last = scene;
  }

  showMessage(happening: SceneChange): void {
    const { stdout, env } = this.#context;
    const { meaning: _colour, ...told } = happening;
    const line = this.#mode === 'json' ? JSON.stringify(told) : happeningLine(happening, paintFor(stdout.isTTY === true, env));
    stdout.write(`${line}\n`);
  }

  close(): void {
    // There is nothing to restore.
  }
}

/** A start that takes longer has a problem, which the details may explain. */
const BRIEF_START_MS_MAX = 60_000;

function isStarting({ steps, elapsedMs }: Scene): boolean {
  return elapsedMs < BRIEF_START_MS_MAX && steps.some(({ state }) => state !== 'done');
}

/** Members always begin unready, so that is no warning yet. */
function mattersAtStart({ event, meaning }: SceneChange): boolean {
  if (event === 'start-step') return meaning === 'good';
  return event !== 'member-changed' && (meaning === 'warning' || meaning === 'bad');
}

/** Used if the terminal does not report its size. */
const SIZE = { columns: 80, rows: 24 } as const;
/** How long a message stays at the top of the screen. */
const MESSAGE_MS = 10_000;

class ScreenDisplay implements Display {
  readonly #context: CommandContext;
  #rows: readonly string[] | null = null;
  #scene: Scene | null = null;
  #messages: readonly SceneChange[] = [];
  #isOpen = true;

  constructor(context: CommandContext) {
    this.#context = context;
    context.stdout.write(ENTER_SCREEN);
    context.stdout.on('resize', this.#resized);
    // Restore the terminal when the process exits for any reason.
    process.once('exit', this.#restore);
  }

  show(scene: Scene): void {
    this.#scene = scene;
    const { stdout, env } = this.#context;
    const size = { columns: stdout.columns ?? SIZE.columns, rows: stdout.rows ?? SIZE.rows };
    const paint = paintFor(true, env);
    this.#messages = this.#messages.filter(({ atMs }) => scene.elapsedMs - atMs < MESSAGE_MS);
    const notes = [...scene.notes, ...this.#messages.map(({ text }) => text)];
    const rows = screen({ ...scene, notes }, size).map((line) => paintedLine(line, paint));
    const change = redraw(this.#rows, rows);
    if (change !== '') stdout.write(change);
    this.#rows = rows;
  }

  showMessage(happening: SceneChange): void {
    this.#messages = [...this.#messages, happening].slice(-3);
    if (this.#scene !== null) this.show(this.#scene);
  }

  close(): void {
    this.#context.stdout.off('resize', this.#resized);
    process.off('exit', this.#restore);
    this.#restore();
  }

  readonly #restore = (): void => {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#context.stdout.write(LEAVE_SCREEN);
  };

  /** After a resize, the content of the terminal is undefined, so redraw everything. */
  readonly #resized = (): void => {
    this.#rows = null;
    if (this.#scene !== null) this.show(this.#scene);
  };
}
