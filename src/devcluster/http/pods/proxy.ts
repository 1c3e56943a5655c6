/** Serves `pods/proxy` and `services/proxy`: forwards a request to a port in the cluster, without the client's credentials. */
import { request as httpRequest } from 'node:http';
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { connect } from 'node:tls';
import type { Address } from '../../../base/address-book.ts';
import { ApiFailure } from '../../model/failure.ts';
import type { PodAccess } from './pod-access.ts';

/** Headers that apply to a single connection (RFC 9110, 7.6.1), and headers that only the API server may see. */
const NOT_FORWARDED: ReadonlySet<string> = new Set([
  'authorization',
  'connection',
  'host',
  'keep-alive',
  'proxy-authorization',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);

/** Rejects with an ApiFailure if the connection fails. @param path including the query */
export function forwardRequest(
  podAccess: PodAccess,
  { host, port, isTls }: Address & { readonly isTls: boolean },
  path: string,
  incoming: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const { method = 'GET' } = incoming;
    const socket = podAccess.dial(host, port);
    // Like the real API server, it doesn't verify the certificates of pods.
    const createConnection = () => (isTls ? connect({ socket, rejectUnauthorized: false }) : socket);
    const headers = { ...forwardedHeaders(incoming.headers), host: `${host}:${port}` };
    const request = httpRequest({ method, path, headers, createConnection });
    request.on('response', (answer) => {
      response.writeHead(answer.statusCode ?? 502, forwardedHeaders(answer.headers));
      answer.pipe(response);
      answer.on('end', resolve);
      answer.on('error', () => response.destroy());
    });
    request.on('error', (error) => {
      if (response.headersSent) response.destroy();
      const why = `error trying to reach service: dial tcp ${host}:${port}: ${error.message}`;
      reject(new ApiFailure(503, 'ServiceUnavailable', why));
    });
    response.on('close', () => request.destroy());
    incoming.pipe(request);
  });
}

function forwardedHeaders(headers: IncomingMessage['headers']): OutgoingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name, value]) => !NOT_FORWARDED.has(name) && value !== undefined));
}
