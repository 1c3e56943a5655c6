import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';

/** Rejects characters that could forge a field or a line in the output of CLIENT LIST. */
export function nameRefusal(name: Buffer, subject: string): Reply | null {
  const isPrintable = name.every((byte) => byte >= 0x21 && byte <= 0x7e);
  return isPrintable ? null : errorReply(`ERR ${subject} cannot contain spaces, newlines or special characters.`);
}
