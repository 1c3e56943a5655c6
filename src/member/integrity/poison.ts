/**
 * Rule S15: a member that cannot apply a committed entry exits. If three starts in a row fail at the same index, the member stays
 * up, halted, and reports the index. Otherwise all members would crash in a loop.
 */
import { errorMessage } from '../../base/error-message.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { pathIn, readWholeFile, writeDurably } from '../../replication/log/durable-file.ts';

export const POISON_STARTS_MAX = 3;

const FILE = 'poison';
const FORMAT_VERSION = 1;

export interface Poison {
  readonly index: number;
  /** Number of consecutive starts that failed at this index. */
  readonly starts: number;
  /** The build that failed to apply the entry. Another build tries again. */
  readonly version: string;
  readonly message: string;
}

/** Null if no start of this build failed to apply an entry. Returns the reason if the file cannot be read; this is not fatal. */
export async function readPoison(disk: Disk, folder: string): Promise<Result<Poison | null, string>> {
  if (!(await disk.exists(pathIn(folder, FILE)))) return succeed(null);
  try {
    const parsed: unknown = JSON.parse((await readWholeFile(disk, pathIn(folder, FILE))).toString('utf8'));
    if (!isPoison(parsed)) return refuse('invalid format');
    const { index, starts, version, message } = parsed;
    return succeed(version === BUILD_VERSION ? { index, starts, version, message } : null);
  } catch (error) {
    return refuse(errorMessage(error));
  }
}

function isPoison(value: unknown): value is Poison & { readonly formatVersion: number } {
  if (typeof value !== 'object' || value === null) return false;
  const note = value as Partial<Record<string, unknown>>;
  return (
    note['formatVersion'] === FORMAT_VERSION &&
    typeof note['index'] === 'number' &&
    typeof note['starts'] === 'number' &&
    typeof note['version'] === 'string' &&
    typeof note['message'] === 'string'
  );
}

/** Records durably that the entry at `index` could not be applied, and returns the new record. */
export async function recordPoison(
  disk: Disk,
  folder: string,
  before: Poison | null,
  index: number,
  message: string,
): Promise<Poison> {
  const poison = { index, starts: before?.index === index ? before.starts + 1 : 1, version: BUILD_VERSION, message };
  await writeDurably(disk, folder, FILE, Buffer.from(JSON.stringify({ formatVersion: FORMAT_VERSION, ...poison })));
  return poison;
}
