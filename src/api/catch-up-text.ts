/** Describes to people how far a member has caught up. */
import type { CatchUpProgress } from './node-status.ts';

export function catchUpPercent({ doneBytes, totalBytes }: CatchUpProgress): number {
  return Math.min(99, Math.floor((100 * doneBytes) / Math.max(1, totalBytes)));
}

export function catchUpText(progress: CatchUpProgress): string {
  const { source, secondsLeft: seconds } = progress;
  const time = seconds === undefined ? '' : `, about ${seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`} left`;
  return `receiving ${source === 'log' ? 'the log' : 'a snapshot'}: ${catchUpPercent(progress)}%${time}`;
}
