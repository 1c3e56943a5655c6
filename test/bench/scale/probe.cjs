// Runs MEASURED_PROGRAM, or nothing without it, and measures the pauses of the main thread with a timer of 1 ms. On SIGUSR2, it writes
// the longest one since the last signal, and the most CPU time that the thread used in one pause, to a file in PAUSES_FOLDER that is
// named after its process.
const { renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');

const { MEASURED_PROGRAM, PAUSES_FOLDER } = process.env;
const file = join(PAUSES_FOLDER, String(process.pid));
let longest = { pauseMs: 0, cpuMs: 0 };
let last = null;

function note() {
  const { user, system } = process.threadCpuUsage();
  const now = { ms: performance.now(), cpuMs: (user + system) / 1000 };
  longest.pauseMs = Math.max(longest.pauseMs, now.ms - (last ?? now).ms);
  longest.cpuMs = Math.max(longest.cpuMs, now.cpuMs - (last ?? now).cpuMs);
  last = now;
}

// Starts after the program's code has loaded.
setImmediate(() => {
  note();
  const timer = setInterval(note, 1);
  if (MEASURED_PROGRAM) timer.unref();
});

process.on('SIGUSR2', () => {
  note();
  writeFileSync(`${file}.draft`, JSON.stringify(longest));
  renameSync(`${file}.draft`, file);
  longest = { pauseMs: 0, cpuMs: 0 };
});

if (MEASURED_PROGRAM) require(MEASURED_PROGRAM);
