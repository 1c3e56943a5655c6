/**
 * The libraries of Microsoft and Google reach a proxy through https-proxy-agent, which hands a tunnel to the HTTP client in the middle of its
 * TLS handshake. If the server has already answered, Node.js 24.24 mistakes that for unsolicited data, and drops the tunnel. It looks only at
 * native sockets, so TLS runs over a stream here. The libraries create their agents themselves, which leaves only the prototype.
 */
import { isIP } from 'node:net';
import { duplexPair } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { HttpsProxyAgent } from 'https-proxy-agent';

type Connect = HttpsProxyAgent<string>['connect'];

const openTunnel: (this: HttpsProxyAgent<string>, ...call: Parameters<Connect>) => ReturnType<Connect> = Reflect.get(
  HttpsProxyAgent.prototype,
  'connect',
);

HttpsProxyAgent.prototype.connect = async function (this: HttpsProxyAgent<string>, request, options) {
  if (!options.secureEndpoint) return openTunnel.call(this, request, options);
  let status = 0;
  request.once('proxyConnect', ({ statusCode }: { readonly statusCode: number }) => (status = statusCode));
  const tunnel = await openTunnel.call(this, request, { ...options, secureEndpoint: false });
  if (status !== 200) throw new Error(`the proxy refused a tunnel to ${options.host} with status ${status}`);
  const { host = '', servername = isIP(host) === 0 ? host : undefined } = options;
  const [socket, relay] = duplexPair();
  const secure = connectTls({ ...options, path: undefined, servername, socket });
  relay
    .pipe(tunnel)
    .on('error', (error) => secure.destroy(error))
    .pipe(relay);
  // TLS may still say goodbye after the server has left. That write would fail a call whose answer is complete.
  tunnel.once('end', () => relay.unpipe(tunnel).resume());
  return secure.on('close', () => tunnel.destroy());
};
