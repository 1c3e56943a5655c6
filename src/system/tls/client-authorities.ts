/** The certificate authorities whose client certificates a port accepts. They are separate from those of the members. */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { AUTHORITIES_MAX, certificatesIn } from './files.ts';
import { readTextFile } from '../text-file.ts';

/** Returns each authority in PEM format. */
export function readClientAuthorities(file: string): Result<readonly string[], string> {
  try {
    return succeed(certificatesIn(readTextFile(file), AUTHORITIES_MAX).map(String));
  } catch (error) {
    return refuse(`cannot use the client CA in ${file}: ${errorMessage(error)}`);
  }
}

/** The common name in the client's certificate, or why it was rejected; null if the client sent no certificate. */
export function commonNameOf(socket: Socket): Result<string, string> | null {
  if (!(socket instanceof TLSSocket)) return null;
  // `authorized` is also true for a resumed TLS 1.3 session without a certificate.
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return null;
  if (!socket.authorized) return refuse(String(socket.authorizationError));
  const name: unknown = (certificate.toLegacyObject().subject as { readonly CN?: unknown } | undefined)?.CN;
  return typeof name === 'string' ? succeed(name) : refuse('it must have exactly one common name');
}
