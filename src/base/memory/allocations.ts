/**
 * Tells the process about memory that one step of work is about to allocate. Timers don't run during a command, so garbage could
 * otherwise pile up beyond the memory limit (system/memory-meter.ts).
 */
const REPORTED_BYTES_MIN = 1024 * 1024;

let listener: (bytes: number) => void = () => undefined;
let unreportedBytes = 0;

export function watchAllocations(next: (bytes: number) => void): void {
  listener = next;
}

export function willAllocate(bytes: number): void {
  unreportedBytes += bytes;
  if (unreportedBytes < REPORTED_BYTES_MIN) return;
  unreportedBytes = 0;
  listener(bytes);
}
