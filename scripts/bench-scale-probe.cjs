// Runs MEASURED_PROGRAM, or nothing without it, and measures the pauses of the main thread with a timer of 1 ms. On SIGUSR2, it writes
// the longest one since the last signal, in ms, to a file in PAUSES_FOLDER that is named after its process.
const { renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');

const { MEASURED_PROGRAM, PAUSES_FOLDER } = process.env;
const file = join(PAUSES_FOLDER, String(process.pid));
let longestMs = 0;
let lastMs = 0;

// Starts after the program's code has loaded.
setImmediate(() => {
  lastMs = performance.now();
  const timer = setInterval(() => {
    const nowMs = performance.now();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  }, 1);
  if (MEASURED_PROGRAM) timer.unref();
});

process.on('SIGUSR2', () => {
  writeFileSync(`${file}.draft`, String(Math.max(longestMs, performance.now() - lastMs)));
  renameSync(`${file}.draft`, file);
  longestMs = 0;
});

if (MEASURED_PROGRAM) require(MEASURED_PROGRAM);
