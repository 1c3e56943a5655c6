/** Describes to people how far a member has caught up. */
import type { CatchUpProgress } from './node-status.ts';

/** Rounded, so that it rarely changes the status of a cluster (rule S20). */
export function catchUpText({ source, doneBytes, totalBytes, secondsLeft }: CatchUpProgress): string {
  const percent = Math.min(95, 5 * Math.floor((20 * doneBytes) / Math.max(1, totalBytes)));
  const time = secondsLeft === undefined ? '' : `, about ${roundedTime(secondsLeft)} left`;
  return `receiving ${source === 'log' ? 'the log' : 'a snapshot'}: ${percent}%${time}`;
}

function roundedTime(seconds: number): string {
  if (seconds <= 50) return `${10 * Math.max(1, Math.ceil(seconds / 10))} s`;
  return `${Number((seconds / 60).toPrecision(1)).toFixed(0)} min`;
}
