/** What another process uses. Linux only. */
import { readFileSync } from 'node:fs';

const MS_PER_TICK = 10;

/** Resident memory: now (`VmRSS`), the part that files take (`RssFile`), or at its peak (`VmHWM`). */
export function memoryMibOf(processId: number, field: 'VmRSS' | 'RssFile' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${processId}/status`, 'utf8');
  return Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]) / 1024;
}

/** User and system time. NaN if the process has ended, or on another system. */
export function cpuMsOf(processId: number): number {
  try {
    const stat = readFileSync(`/proc/${processId}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return (Number(fields[11]) + Number(fields[12])) * MS_PER_TICK;
  } catch {
    return Number.NaN;
  }
}
