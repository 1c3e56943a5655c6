/** The flags of V8 that a member runs with. V8 doesn't support changing them after its start, and NODE_OPTIONS rejects most of them. */
import { execFileSync } from 'node:child_process';

/** For garbage.ts. Without the second, another thread would free the buffers, some time after a collection. */
const GUARD_FLAGS = ['--expose-gc', '--no-concurrent-array-buffer-sweeping'];

const HEAP_FLAGS = [
  // Commands live until their sync ends. V8 would conclude that they live long, and allocate them among the old objects.
  '--no-allocation-site-pretenuring',
  // V8 otherwise collects the whole heap about once a second while much data moves, and each time can pause the member.
  '--heap-growing-percent=100',
  // It would keep the source of the whole file with all commands (scripts/launcher.mjs).
  '--no-compilation-cache',
];

/**
 * A command runs through about a thousand functions, most of them once, so they would stay slow for thousands of commands. These flags
 * start the fast compiler early, and the expensive one late.
 */
const COMPILER_FLAGS = [
  '--invocation-count-for-maglev=60',
  '--minimum-invocations-after-ic-update=40',
  '--invocation-count-for-turbofan=10000',
];

export const MEMBER_FLAGS: readonly string[] = [...GUARD_FLAGS, ...HEAP_FLAGS, ...COMPILER_FLAGS];

/** Those of the flags that this Node.js has. An unknown one would keep it from starting. */
export function supportedFlags(flags: readonly string[]): readonly string[] {
  if (flags.length === 0) return flags;
  const options = execFileSync(process.execPath, ['--v8-options'], { encoding: 'latin1' });
  return flags.filter((flag) => options.includes(`  --${nameOf(flag)} `));
}

function nameOf(flag: string): string {
  return flag.replaceAll(/^--(no-)?|=.*$/g, '');
}

/**
 * Replaces this process with one that has the flags, and the same process ID. Returns if it already has a value for each. Also on Windows,
 * and if it would lose the channel to its parent.
 */
export function restartWithMemberFlags(env: Readonly<Record<string, string | undefined>>): void {
  if (!process.execve || process.platform === 'win32' || process.send) return;
  const given = new Set(process.execArgv.map(nameOf));
  const missing = supportedFlags(MEMBER_FLAGS.filter((flag) => !given.has(nameOf(flag))));
  if (missing.length > 0)
    process.execve(process.execPath, [process.argv0, ...missing, ...process.execArgv, ...process.argv.slice(1)], env);
}
