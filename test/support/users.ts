import { parseUsersFile } from '../../src/api/users/users-file.ts';
import type { DeclaredUser } from '../../src/api/users/users-file.ts';

/** @param lines of a users file, without the word `user` */
export function declaredUsers(...lines: readonly string[]): readonly DeclaredUser[] {
  const parsed = parseUsersFile(lines.map((line) => `user ${line}`).join('\n'));
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.value;
}
