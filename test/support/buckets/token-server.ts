/** A stand-in for Microsoft Entra, and for Google's token endpoint, STS and metadata server. It checks what their docs require. */
import { generateKeyPairSync, verify } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TlsFiles } from '../../../src/system/tls/files.ts';

export const TENANT = '11111111-2222-3333-4444-555555555555';
export const CLIENT = 'aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee';
export const PROVIDER = 'projects/123/locations/global/workloadIdentityPools/pool/providers/cluster';

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

export class TokenServer {
  /** The token of the service account that it accepts. */
  subjectToken = 'first-token';
  lifetimeSeconds = 3600;
  readonly issued: string[] = [];
  /** The statuses of the next answers. */
  readonly failures: number[] = [];
  url = '';
  readonly #server: Server;
  readonly #scheme: string;
  readonly #keys = generateKeyPairSync('rsa', { modulusLength: 2048 });

  constructor(tls?: TlsFiles) {
    const listener = (call: IncomingMessage, response: ServerResponse): void => void this.#answer(call, response);
    this.#server = tls ? createSecureServer({ cert: tls['tls.crt'], key: tls['tls.key'] }, listener) : createServer(listener);
    this.#scheme = tls ? 'https' : 'http';
  }

  async listen(): Promise<this> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.url = `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    return this;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  /** As Google's console saves it. */
  get serviceAccountKey(): string {
    const key = {
      type: 'service_account',
      project_id: 'shop',
      private_key: this.#keys.privateKey.export({ type: 'pkcs8', format: 'pem' }),
      client_email: 'archiver@shop.iam.gserviceaccount.com',
      token_uri: `${this.url}/token`,
    };
    return JSON.stringify(key, null, 2);
  }

  async #answer(call: IncomingMessage, response: ServerResponse): Promise<ServerResponse> {
    const [path = ''] = (call.url ?? '').split('?');
    const form = new URLSearchParams(await text(call));
    const send = (status: number, body: object): ServerResponse =>
      response.writeHead(status, { 'content-type': 'application/json', 'metadata-flavor': 'Google' }).end(JSON.stringify(body));
    const base = `${this.url}/${TENANT}`;
    if (path === `/${TENANT}/v2.0/.well-known/openid-configuration`)
      return send(200, {
        issuer: `${base}/v2.0`,
        jwks_uri: `${base}/discovery/v2.0/keys`,
        authorization_endpoint: `${base}/oauth2/v2.0/authorize`,
        token_endpoint: `${base}/oauth2/v2.0/token`,
      });
    const failure = this.failures.shift();
    if (failure !== undefined) return send(failure, { error: 'temporarily_unavailable', error_description: 'try again' });
    if (!this.#accepts(path, form, call)) return send(400, { error: 'invalid_grant', error_description: 'not trusted' });
    const now = Math.floor(Date.now() / 1000);
    // Azurite checks these claims, but no signature.
    const claims = {
      aud: 'https://storage.azure.com',
      iss: `https://sts.windows.net/${TENANT}/`,
      iat: now,
      nbf: now,
      exp: now + 3600,
    };
    const token = `${encoded({ alg: 'RS256', typ: 'JWT' })}.${encoded({ ...claims, jti: this.issued.length })}.c2lnbmF0dXJl`;
    this.issued.push(token);
    return send(200, { access_token: token, token_type: 'Bearer', expires_in: this.lifetimeSeconds });
  }

  #accepts(path: string, form: URLSearchParams, call: IncomingMessage): boolean {
    const has = (fields: Readonly<Record<string, string>>): boolean =>
      Object.entries(fields).every(([name, value]) => form.get(name) === value);
    if (path === `/${TENANT}/oauth2/v2.0/token`)
      return has({
        grant_type: 'client_credentials',
        client_id: CLIENT,
        client_assertion: this.subjectToken,
        scope: 'https://storage.azure.com/.default',
      });
    if (path === '/v1/token')
      return has({
        grant_type: 'urn:ietf:params:oauth:grant-type:token-exchange',
        audience: `//iam.googleapis.com/${PROVIDER}`,
        subject_token: this.subjectToken,
      });
    if (path === '/computeMetadata/v1/instance/service-accounts/default/token')
      return call.headers['metadata-flavor'] === 'Google';
    const [head = '', claims = '', signature = ''] = (form.get('assertion') ?? '').split('.');
    const isSigned = verify(
      'sha256',
      Buffer.from(`${head}.${claims}`),
      this.#keys.publicKey,
      Buffer.from(signature, 'base64url'),
    );
    return path === '/token' && isSigned && Buffer.from(claims, 'base64url').includes('devstorage.read_write');
  }
}
