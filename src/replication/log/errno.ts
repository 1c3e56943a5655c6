import { constants } from 'node:os';
import { errorMessage } from '../../base/error-message.ts';
import { DiskError } from './disk.ts';

/** The errno name (ENOENT, EEXIST …) of an error from a system call; null if it has none. */
export function errnoOf(error: unknown): string | null {
  if (typeof error !== 'object' || error === null || !('code' in error)) return null;
  // libuv has no name for it, so its code is "Unknown system error -122".
  if ('errno' in error && error.errno === -constants.errno.EDQUOT) return 'EDQUOT';
  return typeof error.code === 'string' ? error.code : null;
}

/** Whether a full volume or quota has caused this error, also through other errors. */
export function isNoSpace(error: unknown): boolean {
  const errno = errnoOf(error);
  return errno === 'ENOSPC' || errno === 'EDQUOT' || (error instanceof Error && isNoSpace(error.cause));
}

export function diskErrorOf(what: string, error: unknown): DiskError {
  if (error instanceof DiskError) return error;
  return new DiskError(errnoOf(error) ?? 'UNKNOWN', `${what}: ${errorMessage(error)}`, { cause: error });
}
