/** The live view on a fake terminal: the output, how the terminal is restored, and keys. */
import { PassThrough } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { openDisplay } from '../../../../src/devcluster/session/display.ts';
import { listenToKeys } from '../../../../src/devcluster/session/keys.ts';
import { ENTER_SCREEN, LEAVE_SCREEN } from '../../../../src/devcluster/live-view/redraw.ts';
import type { Scene } from '../../../../src/devcluster/live-view/scene.ts';
import { Collected } from '../../../support/command-line.ts';
import { atRest, starting } from '../live-view/scenes.ts';

class Terminal extends Collected {
  readonly isTTY = true;
  columns = 80;
  rows = 24;

  /** Returns the output since the last call. */
  take(): string {
    const { text } = this;
    const fresh = text.slice(this.#taken);
    this.#taken = text.length;
    return fresh;
  }

  #taken = 0;
}

function contextOn(stdout: Terminal) {
  return { env: { NO_COLOR: '1' }, stdin: new PassThrough(), stdout, stderr: new Collected() };
}

describe('the screen', () => {
  test('sends only changes after the first frame, and restores the terminal', () => {
    const terminal = new Terminal();
    const display = openDisplay('screen', contextOn(terminal));
    expect(terminal.take()).toBe(ENTER_SCREEN);
    display.show(atRest);
    expect(terminal.take()).toContain('orders-shard-0-0  Leader');
    display.show(atRest);
    expect(terminal.take()).toBe('');
    display.show({ ...atRest, elapsedMs: atRest.elapsedMs + 1_000 });
    const change = terminal.take();
    expect(change).toContain('up 2m15s');
    expect(change).not.toContain('MEMBER');
    display.close();
    expect(terminal.take()).toBe(LEAVE_SCREEN);
    display.close();
    expect(terminal.take()).toBe('');
  });

  test('is redrawn when the terminal is resized', () => {
    const terminal = new Terminal();
    const display = openDisplay('screen', contextOn(terminal));
    display.show(atRest);
    terminal.take();
    Object.assign(terminal, { columns: 60, rows: 12 });
    terminal.emit('resize');
    const rows = terminal
      .take()
      .split(/\[\d+;1H/)
      .slice(1);
    expect(rows).toHaveLength(12);
    // Each row except the last ends with the start of the next cursor sequence.
    expect(Math.max(...rows.map((row) => stripVTControlCharacters(`${row}[m`).length))).toBeLessThanOrEqual(60);
    display.close();
    terminal.take();
    terminal.emit('resize');
    expect(terminal.take()).toBe('');
  });

  test('shows messages for a few seconds', () => {
    const terminal = new Terminal();
    const display = openDisplay('screen', contextOn(terminal));
    display.show(atRest);
    display.showMessage({ atMs: atRest.elapsedMs, event: 'fault-injected', about: 'key', text: 'killed orders-shard-0-0' });
    expect(terminal.take()).toContain('killed orders-shard-0-0');
    display.show({ ...atRest, elapsedMs: atRest.elapsedMs + 11_000 });
    expect(terminal.take()).not.toContain('killed');
    display.close();
  });
});

test('text and JSON output have one line per change, with the same content', () => {
  const [lines, json] = [new Terminal(), new Terminal()];
  for (const [mode, terminal] of [['lines', lines] as const, ['json', json] as const]) {
    const display = openDisplay(mode, contextOn(terminal));
    display.showMessage({ atMs: 1_500, event: 'fault-injected', about: 'chaos', text: 'kill the leader', meaning: 'bad' });
    display.close();
  }
  expect(lines.text).toBe('   1.5 s  chaos             kill the leader\n');
  expect(JSON.parse(json.text)).toEqual({ atMs: 1_500, event: 'fault-injected', about: 'chaos', text: 'kill the leader' });
});

describe('the lines of a start', () => {
  const subjectsOf = (...scenes: readonly Scene[]): readonly string[] => {
    const terminal = new Terminal();
    const display = openDisplay('lines', contextOn(terminal));
    for (const scene of scenes) display.show(scene);
    return [...terminal.text.matchAll(/^ *[\d.:]+(?: s)? +(\S+)/gm)].map(([, about = '']) => about);
  };
  const busy = { ...atRest, steps: starting.steps, elapsedMs: 5_000 };

  test('are only the finished steps and the warnings', () => {
    const ready = { ...atRest, elapsedMs: 8_000 };
    expect(subjectsOf(starting, busy, { ...busy, notes: ['a problem'] }, ready)).toEqual([
      'devcluster',
      'note',
      'operator',
      'orders',
    ]);
  });

  test('have all changes once it takes long', () => {
    expect(subjectsOf({ ...busy, elapsedMs: 60_000 })).toContain('orders-shard-0-0');
  });
});

test('keys arrive one by one, Ctrl-C and Ctrl-D count as q, and raw mode ends', () => {
  const modes: boolean[] = [];
  const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode: (mode: boolean) => modes.push(mode) });
  const keys: string[] = [];
  const forget = listenToKeys({ ...contextOn(new Terminal()), stdin }, (key) => keys.push(key));
  stdin.emit('data', Buffer.from('kx'));
  stdin.emit('data', Buffer.from('\u0003'));
  stdin.emit('data', Buffer.from('\u0004'));
  forget();
  stdin.emit('data', Buffer.from('k'));
  expect(keys).toEqual(['k', 'x', 'q', 'q']);
  expect(modes).toEqual([true, false]);
});
