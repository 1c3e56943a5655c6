/** What a deadline must allow for work that reads or writes all data of a member. */
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';

/** A slow disk or network. */
const BYTES_PER_MINUTE_MIN = 512 * 1024 * 1024;

/** In whole minutes, so nothing for small data. */
export function copyAllowanceMs(members: readonly MemberObservation[]): number {
  const dataBytes = Math.max(0, ...members.map((member) => answerOf(member)?.dataBytes ?? 0));
  return 60_000 * Math.floor(dataBytes / BYTES_PER_MINUTE_MIN);
}
