// Runs MEASURED_PROGRAM, and counts the bytes that it allocates on the heap. On SIGUSR2, it writes their total to a file in
// ALLOCATIONS_FOLDER that is named after its process.
const { renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { GCProfiler, getHeapStatistics } = require('node:v8');

const file = join(process.env.ALLOCATIONS_FOLDER, `allocated-${process.pid}`);
const profiler = new GCProfiler();
let freedBytes = 0;
profiler.start();

// All that was ever allocated is either in use, or was freed by a collection.
process.on('SIGUSR2', () => {
  const usedBytes = getHeapStatistics().used_heap_size;
  for (const { beforeGC, afterGC } of profiler.stop().statistics)
    freedBytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  profiler.start();
  writeFileSync(`${file}.draft`, String(freedBytes + usedBytes));
  renameSync(`${file}.draft`, file);
});

require(process.env.MEASURED_PROGRAM);
