/** The first line of scripts and libraries: `#!lua flags=no-writes,allow-stale` and `#!lua name=mylib`. */
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { splitInline } from '../../base/inline.ts';

/** What a script or function declares about itself. */
export const SCRIPT_FLAGS = ['no-writes', 'allow-oom', 'allow-stale', 'no-cluster', 'allow-cross-slot-keys'] as const;
export type ScriptFlag = (typeof SCRIPT_FLAGS)[number];

export const NAME_RULE =
  'Library names can only contain letters, numbers, or underscores(_) and must be at least one character long';

interface Shebang {
  /** With `#!`. */
  readonly engine: string;
  readonly options: readonly string[];
  /** The code after the first line, including the line break, so that line numbers stay correct. */
  readonly code: Buffer;
}

/** @returns null if there is no complete first line with an engine */
function readShebang(source: Buffer): Shebang | null {
  const end = source.indexOf(0x0a);
  if (end === -1) return null;
  // Names may be in quotes.
  const [engine, ...options] = splitInline(source.subarray(0, end))?.map((part) => part.toString('latin1')) ?? [];
  return engine === undefined ? null : { engine, options, code: source.subarray(end) };
}

function hasShebang(source: Buffer): boolean {
  return source[0] === 0x23 && source[1] === 0x21;
}

/** @returns the code without its first line and the flags: null if the script declares none, which is not the same as no flags */
export function readScript(source: Buffer): Result<{ code: Buffer; flags: readonly ScriptFlag[] | null }, string> {
  if (!hasShebang(source)) return succeed({ code: source, flags: null });
  const shebang = readShebang(source);
  if (shebang === null) return refuse('Invalid script shebang');
  if (shebang.engine !== '#!lua') return refuse(`Unexpected engine in script shebang: ${shebang.engine}`);
  const flags: ScriptFlag[] = [];
  for (const option of shebang.options) {
    if (!option.startsWith('flags=')) return refuse(`Unknown lua shebang option: ${option}`);
    const names = option.slice('flags='.length);
    for (const name of names === '' ? [] : names.split(',')) {
      const flag = SCRIPT_FLAGS.find((known) => known === name);
      if (flag === undefined) return refuse(`Unexpected flag in script shebang: ${name}`);
      flags.push(flag);
    }
  }
  return succeed({ code: shebang.code, flags });
}

export function readLibrary(source: Buffer): Result<{ code: Buffer; name: string }, string> {
  if (!hasShebang(source)) return refuse('Missing library metadata');
  const shebang = readShebang(source);
  if (shebang === null) return refuse('Invalid library metadata');
  let name: string | null = null;
  for (const option of shebang.options) {
    if (!/^name=/i.test(option)) return refuse(`Invalid metadata value given: ${option}`);
    if (name !== null) return refuse('Invalid metadata value, name argument was given multiple times');
    name = option.slice('name='.length);
  }
  if (name === null) return refuse('Library name was not given');
  if (!/^\w+$/.test(name)) return refuse(NAME_RULE);
  const engine = shebang.engine.slice(2);
  if (engine.toLowerCase() !== 'lua') return refuse(`Engine '${engine}' not found`);
  return succeed({ code: shebang.code, name });
}
