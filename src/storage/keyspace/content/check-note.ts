/** What the leader announces in the log for each range of a check (rule S33). Members also keep the progress in a file. */
import { z } from 'zod';
import type { Announcement } from '../listeners/announcement.ts';
import type { Mark } from './walk.ts';

const count = z.int().min(0);
const mark: z.ZodType<Mark> = z.object({
  ...{ order: count, key: z.base64(), skip: count, left: count },
  within: z.object({ piece: count, mark: z.lazy(() => mark).nullable() }).optional(),
});

/** Times are those of the log. */
export const checkProgress = z.object({
  /** Of the running pass, or else of the last one. */
  startedAtMs: count.nullable(),
  /** Null between passes. */
  next: z.object({ part: z.string(), mark: mark.nullable() }).nullable(),
  /** Of the pages. */
  doneBytes: count,
  isRequested: z.boolean(),
  /** All voters have agreed on each range of this pass. */
  isUnanimous: z.boolean(),
  /** When the last pass ended, and the last unanimous one. */
  endedAtMs: count.nullable(),
  comparedAtMs: count.nullable(),
});
export type CheckProgress = Readonly<z.output<typeof checkProgress>>;

const checkNote = z.object({
  /** Whoever applies the entry digests the range at `next`. The state hash after the entry identifies that digest. */
  progress: checkProgress,
  /** What a majority has found for the range before. */
  previous: z.object({ stateHash: z.string(), digest: z.string() }).nullable(),
});
export type CheckNote = Readonly<z.output<typeof checkNote>>;

/** For the announcements of one entry. */
export function checkNoteIn(announcements: readonly Announcement[]): CheckNote | null {
  const found = announcements.find((each) => each.type === 'check');
  return found ? parsedJson(checkNote, found.text) : null;
}

/** Null if the text is invalid. */
export function parsedJson<Value>(schema: z.ZodType<Value>, text: string): Value | null {
  try {
    return schema.safeParse(JSON.parse(text)).data ?? null;
  } catch {
    return null;
  }
}
