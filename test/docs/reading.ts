/** The blocks of a session, which a test runs one after the other. Between them, the test can do other things. */
import { chmodSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { present } from '../../src/base/assert.ts';
import { devProgramOf } from '../support/program.ts';
import type { Block } from './blocks.ts';
import { blocksOfSession, SESSIONS } from './sessions.ts';

export class Reading {
  readonly #blocks: Block[];

  /** Name several sessions if the reader continues on another page. */
  constructor(...names: readonly [string, ...string[]]) {
    this.#blocks = names.flatMap((name) => {
      const session = SESSIONS.find((each) => each.name === name);
      return blocksOfSession(present(session, `there is a session called ${name}`));
    });
  }

  /** Returns the next block. It must contain `words`, so that the test fails if the page has changed at this point. */
  next(words: string): Block {
    const block = present(this.#blocks.shift(), `there is one more block: ${words}`);
    if (!block.text.includes(words))
      throw new Error(`${block.page}:${block.line}: ${words} is not in this block:\n${block.text}`);
    return block;
  }

  /** Returns all remaining blocks. */
  rest(): readonly Block[] {
    return this.#blocks.splice(0);
  }

  /** The blocks that were not read yet, as `page:line`. */
  get unread(): readonly string[] {
    return this.#blocks.map(({ page, line }) => `${page}:${line}`);
  }
}

/** Creates a folder for the `PATH` with the program under all its names, including kubectl if that is not installed. */
export function programFolder(parent: string, program: string): string {
  const folder = join(parent, 'bin');
  mkdirSync(folder, { recursive: true });
  for (const [name, file] of Object.entries({ quorate: program, 'quorate-dev': devProgramOf(program) })) {
    writeFileSync(join(folder, name), `#!/bin/sh\nexec "${process.execPath}" "${file}" "$@"\n`, { mode: 0o755 });
  }
  symlinkSync(program, join(folder, 'kubectl-quorate'));
  if (!isOnPath('kubectl')) {
    const kubectl = join(folder, 'kubectl');
    // Run the plugin in the same way as the real kubectl.
    writeFileSync(
      kubectl,
      '#!/bin/sh\n[ "$1" != quorate ] || { shift; exec kubectl-quorate "$@"; }\nexec quorate-dev kubectl "$@"\n',
    );
    chmodSync(kubectl, 0o755);
  }
  return folder;
}

export function isOnPath(name: string): boolean {
  return (process.env['PATH'] ?? '').split(':').some((folder) => existsSync(join(folder, name)));
}
