/**
 * Client certificates on the Redis ports. As in Redis and Valkey with `tls-auth-clients-user CN`, a client is logged in as the user
 * that its certificate names. If there is no such user, it can still send AUTH.
 */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { NodeSettings } from '../../../api/node-settings.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { commonNameOf } from '../../../system/tls/client-authorities.ts';

/** The name in the client's certificate, or null if it has none. The reason is the reply to a client that is rejected. */
export function admit(socket: Socket, mode: NodeSettings['clientCertificates']): Result<string | null, string> {
  const name = commonNameOf(socket);
  if (name?.ok) return name;
  if (name === null) {
    const isExempt = mode === 'RequiredExceptLocal' && isLocal(socket);
    return isExempt || (mode ?? 'Optional') === 'Optional'
      ? succeed(null)
      : refuse('-ERR this server requires a client certificate\r\n');
  }
  const isValid = socket instanceof TLSSocket && socket.authorized;
  return isValid ? succeed(null) : refuse(`-ERR client certificate rejected: ${name.reason}\r\n`);
}

/** The pod's own address doesn't count: the proxy of a service mesh, such as Linkerd, passes on all clients from there. */
function isLocal({ localAddress = '', remoteAddress }: Socket): boolean {
  return remoteAddress === localAddress && /^(::1$|(::ffff:)?127\.)/.test(localAddress);
}
