/**
 * Finds scripts that can only read. EVALSHA runs them like EVALSHA_RO: without a log entry, and safe to retry after a failover. JuiceFS, for
 * example, looks up every name with such a script.
 */
import { readScript } from '../../storage/lua/shebang.ts';
import { commandTable } from './command-table.ts';

/** A call with a fixed name: `redis.call('GET', …)`. */
const CALL = /\bredis\s*\.\s*p?call\s*\(\s*(['"])(\w+)\1\s*(?=[,)])/g;
/** Other ways to access `redis` or to run text as code. */
const OTHER_ACCESS = /\b(redis|server|_G|getfenv|setfenv|load|loadstring)\b/;

const known = new WeakMap<Buffer, boolean>();

export function onlyReads(source: Buffer): boolean {
  const result = known.get(source) ?? provesToRead(source);
  known.set(source, result);
  return result;
}

function provesToRead(source: Buffer): boolean {
  const script = readScript(source);
  if (!script.ok) return false;
  if (script.value.flags?.includes('no-writes')) return true;
  const text = script.value.code.toString('latin1');
  const names = [...text.matchAll(CALL)].map(([, , name = '']) => name.toLowerCase());
  return (
    !OTHER_ACCESS.test(text.replaceAll(CALL, '(')) && names.every((name) => commandTable.get(name)?.flags.includes('readonly'))
  );
}
