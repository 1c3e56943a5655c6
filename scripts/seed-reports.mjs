// Runs seeds or a saved simulation in a separate process, so that a failed simulation cannot affect the next one.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

export class SimulationEnded extends Error {}

/** A clock in ms that stands still while the main thread of a process waits for a core. Only Linux reports that time. */
function ownClock(processId) {
  let waitedMs = 0;
  return () => {
    try {
      waitedMs = readFileSync(`/proc/${processId}/schedstat`, 'utf8').split(' ')[1] / 1e6;
    } catch {
      // The process has ended, or this is another system.
    }
    return performance.now() - waitedMs;
  };
}

export async function* seedReports(folder, words, { silenceMsMax = null, stderr = 'ignore', env = process.env } = {}) {
  const child = spawn(process.execPath, [join(folder, 'run.mjs'), folder, ...words], { stdio: ['ignore', 'pipe', stderr], env });
  const closed = once(child, 'close');
  const ownTimeMs = ownClock(child.pid);
  let hangs = false;
  let timer = null;
  const watch = (startMs = ownTimeMs()) => {
    if (silenceMsMax === null) return;
    const leftMs = startMs + silenceMsMax - ownTimeMs();
    hangs = leftMs <= 0;
    if (hangs) child.kill('SIGKILL');
    else timer = setTimeout(watch, Math.min(leftMs, silenceMsMax), startMs);
  };
  watch();
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      clearTimeout(timer);
      yield JSON.parse(line);
      if (!hangs) watch();
    }
    const [code, signal] = await closed;
    if (hangs) throw new SimulationEnded(`did not finish within ${silenceMsMax / 1000} s`);
    if (signal !== null) throw new Error(`the simulation was killed from outside with ${signal}`);
    if (code !== 0) throw new SimulationEnded(`the process exited with ${code}`);
  } finally {
    clearTimeout(timer);
    child.kill('SIGKILL');
    await closed;
  }
}

export async function planReport(folder, path, forMs) {
  for await (const report of seedReports(folder, ['1', '1', 'quiet', path], { silenceMsMax: forMs })) return report;
  throw new Error(`no report from the process that ran ${path}`);
}
