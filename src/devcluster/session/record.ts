/**
 * Lets other commands find the running development cluster. `quorate-dev` writes a record when it starts and removes it when it
 * stops. `quorate-dev kubectl` and `quorate-dev chaos` read the record. Each user has a separate folder for it, below the
 * folder for temporary files.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import * as z from 'zod';
import type { Environment } from '../../api/settings.ts';

const devclusterRecord = z.object({
  pid: z.number(),
  kubeconfig: z.string(),
  /** The name of the example's StorageCluster. */
  cluster: z.string(),
  namespace: z.string(),
  /** The port on 127.0.0.1 that forwards to a ready member. */
  clientPort: z.number(),
});
export type DevclusterRecord = Readonly<z.output<typeof devclusterRecord>>;

/** Only the owner may read this folder, because it contains credentials. */
export function homeFolder(env: Environment): string {
  const temporary = env['TMPDIR'] ?? '';
  return join(temporary === '' ? '/tmp' : temporary, `quorate-dev-${userInfo().uid}`);
}

function recordFile(env: Environment): string {
  return join(homeFolder(env), 'running.json');
}

export function writeRecord(env: Environment, record: DevclusterRecord): void {
  mkdirSync(homeFolder(env), { recursive: true, mode: 0o700 });
  writeFileSync(recordFile(env), `${JSON.stringify(record)}\n`, { mode: 0o600 });
}

export function removeRecord(env: Environment): void {
  rmSync(recordFile(env), { force: true });
}

/** Returns null if no development cluster is running. Ignores the record of a process that has exited. */
export function runningDevcluster(env: Environment): DevclusterRecord | null {
  try {
    const record = devclusterRecord.parse(JSON.parse(readFileSync(recordFile(env), 'utf8')));
    return isAlive(record.pid) ? record : null;
  } catch {
    // The record is missing, or incomplete because the machine crashed while it was being written.
    return null;
  }
}

/** Signal 0 only checks whether the process exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return typeof error === 'object' && error !== null && 'code' in error && error.code === 'EPERM';
  }
}
