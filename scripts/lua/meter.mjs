// Adds a counter of work to WebAssembly in the text format of wasm-dis, from the standard input to the standard output.
//
// Each call and each round of a loop uses one unit of the global `fuel`, and so do 32 bytes that are copied or filled. When no fuel is
// left, the program asks the host for more, and traps if it gets none.
// This bounds every loop, also in the C library and Lua's compiler, whether or not it counts its own steps.
import { readFileSync } from 'node:fs';

const use = (amount) => `(global.set $fuel (i32.sub (global.get $fuel) ${amount}))`;
const ONE = use('(i32.const 1)');
const ifEmpty = (action) => `(if (i32.lt_s (global.get $fuel) (i32.const 0)) (then ${action}))`;
const CHECK = ifEmpty('(call $refuel)');
const metered = (operation) => `(func $metered_${operation} (param i32 i32 i32)
  ${use('(i32.shr_u (local.get 2) (i32.const 5))')} ${CHECK}
  (memory.${operation} (local.get 0) (local.get 1) (local.get 2)))`;

/** Fails unless `pattern` matches as often as `instruction`, because another layout of the text could leave code without a counter. */
function replaced(text, instruction, pattern, replacement) {
  const count = text.match(pattern)?.length;
  if (!count || count !== text.match(instruction)?.length) throw new Error(`${pattern} does not match every ${instruction}`);
  return text.replaceAll(pattern, replacement);
}

let text = readFileSync(0, 'utf8');
text = replaced(text, /\(loop\b/g, /^ +\(loop\b.*$/gm, (line) => `${line} ${ONE} ${CHECK}`);
// Functions don't check, so that the exports that report the outcome still work afterwards.
text = replaced(text, /^\s*\(func\b/gm, /^ \(func .*(\n {2}\(local .*)*/gm, (head) => `${head} ${ONE}`);
text = replaced(text, /\bmemory\.(copy|fill)\b/g, /^ +\(memory\.(copy|fill)$/gm, (_, operation) => `(call $metered_${operation}`);
text = text.replace('\n (import ', '\n (import "host" "refuel" (func $host_refuel))\n (import ');
// The global must be declared before its first use.
const start = text.indexOf('\n (func ');
console.log(`${text.slice(0, start)}
 (global $fuel (mut i32) (i32.const 0x7fffffff))
 (export "fuel" (global $fuel))
 (func $refuel (call $host_refuel) ${ifEmpty('(unreachable)')})
 ${metered('copy')}
 ${metered('fill')}${text.slice(start)}`);
