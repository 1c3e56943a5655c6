// Runs seeds or a saved simulation in a separate process, so that a failed simulation cannot affect the next one.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

export class SimulationEnded extends Error {}

/** A clock in ms that doesn't count the time in which the threads of a process wait for a core. Only Linux reports that time. */
function ownTimeMs(processId) {
  const folder = `/proc/${processId}/task`;
  try {
    const waitsNs = readdirSync(folder).map((thread) => readFileSync(`${folder}/${thread}/schedstat`, 'utf8').split(' ')[1]);
    return performance.now() - waitsNs.reduce((total, waitNs) => total + waitNs / 1e6, 0);
  } catch {
    return performance.now();
  }
}

export async function* seedReports(folder, words, { silenceMsMax = null, stderr = 'ignore', env = process.env } = {}) {
  const child = spawn(process.execPath, [join(folder, 'run.mjs'), folder, ...words], { stdio: ['ignore', 'pipe', stderr], env });
  const closed = once(child, 'close');
  let hangs = false;
  let timer = null;
  const watch = (startMs = ownTimeMs(child.pid)) => {
    if (silenceMsMax === null) return;
    const leftMs = startMs + silenceMsMax - ownTimeMs(child.pid);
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
