/** The resident memory of this process, as it counts towards the limit (rule S17). */
import { readFileSync } from 'node:fs';

/**
 * The pages of Node.js that a member uses. The kernel drops them when memory gets short, so the resident size would grow more slowly just
 * when the limit is near. They always count, and leave room for the kernel's own memory.
 */
const PROGRAM_PAGES_BYTES = 48 * 1024 * 1024;

/** @param status the text of /proc/self/status */
export function residentBytesIn(status: string): number | null {
  const [, kib] = /^RssAnon:\s+(\d+) kB$/m.exec(status) ?? [];
  return kib === undefined ? null : Number(kib) * 1024 + PROGRAM_PAGES_BYTES;
}

export function residentBytes(): number {
  try {
    return residentBytesIn(readFileSync('/proc/self/status', 'latin1')) ?? process.memoryUsage.rss();
  } catch {
    // Only Linux has the file.
    return process.memoryUsage.rss();
  }
}
