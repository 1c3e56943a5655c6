/** Secrets are files that are re-read regularly, so that they can be rotated (rule S19). They are never logged. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Clock } from '../../base/clock.ts';
import type { Log } from '../status/log.ts';
import { errorMessage } from '../../base/error-message.ts';
import { readSecretText } from '../../system/text-file.ts';

export class SecretError extends Error {
  override readonly name = 'SecretError';
  readonly code = 'SECRET_UNREADABLE';
}

/** @throws SecretError if the file cannot be read or is empty; the message contains its path, never its content */
export function readSecret(path: string): string {
  return secretFrom(path, readSecretText);
}

/**
 * Like `readSecret`, for the secret that members share. Nobody types it, so it may be any bytes, and members of all releases must get
 * the same text from them.
 */
export function readPeerSecret(path: string): string {
  return secretFrom(path, () => readFileSync(path, 'utf8').trim());
}

function secretFrom(path: string, read: (path: string) => string): string {
  let text: string;
  try {
    text = read(path);
  } catch (error) {
    throw new SecretError(`the secret file ${path} cannot be read: ${errorMessage(error)}`, { cause: error });
  }
  if (text.length === 0) throw new SecretError(`the secret file ${path} is empty`);
  return text;
}

/** How long the passwords of clients are reused, so that clients that guess passwords don't cause a file access each time. */
export const PASSWORD_REUSE_MS = 1000;

/**
 * The current password, and the previous one if there is any: it stays valid while applications change to the new one. The returned
 * function throws a SecretError if the current password can't be read.
 */
export function clientPasswords(file: string, clock: Clock): () => readonly string[] {
  let known: { readonly atMs: number; readonly passwords: readonly string[] } | null = null;
  return () => {
    const nowMs = clock.monotonicMs();
    // Read both together: the old password must not be rejected between the two.
    if (known === null || nowMs - known.atMs >= PASSWORD_REUSE_MS)
      known = { atMs: nowMs, passwords: [readSecret(file), ...previousPassword(file)] };
    return known.passwords;
  };
}

/** A file next to the current one. On Kubernetes, it is another key of the same Secret. */
function previousPassword(passwordFile: string): readonly string[] {
  try {
    return [readSecret(join(dirname(passwordFile), 'previous-password'))];
  } catch (error) {
    if (!(error instanceof SecretError)) throw error;
    return [];
  }
}

/**
 * Reads the file on every use. Returns null and logs the reason if it cannot be read; callers then reject whatever needs the
 * secret.
 */
export function secretReader(path: string, log: Log, read: (path: string) => string): () => string | null {
  return () => {
    try {
      return read(path);
    } catch (error) {
      if (!(error instanceof SecretError)) throw error;
      log.error({ event: 'secret-unreadable', file: path, error: error.message }, 'failed to read a secret file');
      return null;
    }
  };
}
