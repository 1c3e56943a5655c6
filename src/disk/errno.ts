import { errorMessage } from '../base/error-message.ts';
import { DiskError } from './disk.ts';

/** The errno name (ENOENT, EEXIST …) of an error from a system call; null if it has none. */
export function errnoOf(error: unknown): string | null {
  if (typeof error !== 'object' || error === null || !('code' in error)) return null;
  return typeof error.code === 'string' ? error.code : null;
}

export function diskErrorOf(what: string, error: unknown): DiskError {
  if (error instanceof DiskError) return error;
  return new DiskError(errnoOf(error) ?? 'UNKNOWN', `${what}: ${errorMessage(error)}`, { cause: error });
}
