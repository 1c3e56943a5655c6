/** Hashes text for the names of revisions and ReplicaSets. Like Kubernetes, it uses an alphabet without vowels. */
import { createHash } from 'node:crypto';
import { canonicalJson } from '../../../base/json.ts';

const LETTERS = 'bcdfghjklmnpqrstvwxz2456789';
const LENGTH = 10;

export function safeHash(value: unknown): string {
  const digest = createHash('sha256').update(canonicalJson(value)).digest();
  return Array.from(digest.subarray(0, LENGTH), (byte) => LETTERS.charAt(byte % LETTERS.length)).join('');
}
