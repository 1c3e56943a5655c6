import type { DeclaredUser } from '../../api/users/users-file.ts';
import type { Permissions } from './permissions.ts';

export interface User extends DeclaredUser {
  readonly permissions: Permissions;
}

/** Longer names and keys are cut off in errors and in ACL LOG. */
const SHOWN_BYTES_MAX = 256;

export function shown(word: Buffer): string {
  return word.toString('utf8', 0, SHOWN_BYTES_MAX);
}
