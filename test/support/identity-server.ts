/** One server on loopback that stands in for STS, the agent of EKS Pod Identity, and an empty bucket that accepts their credentials. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TlsFiles } from '../../src/system/tls/files.ts';

export const ROLE = 'arn:aws:iam::123456789012:role/backups';

export class IdentityServer {
  /** The token that STS and the agent accept. */
  token = 'first-token';
  /** The access keys that they have issued. Each is valid for an hour. */
  readonly issued: string[] = [];
  /** The access keys of the accepted calls to the bucket. */
  readonly used: string[] = [];
  /** The answers to the next calls for credentials. */
  readonly failures: (readonly [status: number, body: string])[] = [];
  readonly #server;
  readonly #scheme: string;

  constructor(tls?: TlsFiles) {
    const answer = (call: IncomingMessage, response: ServerResponse): void =>
      void text(call).then((body) => {
        const [status, content] = this.#answer(call, new URLSearchParams(body));
        response.writeHead(status).end(content);
      });
    this.#server = tls ? createSecureServer({ key: tls['tls.key'], cert: tls['tls.crt'] }, answer) : createServer(answer);
    this.#scheme = tls ? 'https' : 'http';
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get url(): string {
    return `${this.#scheme}://127.0.0.1:${this.port}`;
  }

  async listen(): Promise<this> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return this;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  #answer({ url = '', headers }: IncomingMessage, form: URLSearchParams): readonly [number, string] {
    const failure = url === '/v1/credentials' || form.has('Action') ? this.failures.shift() : undefined;
    if (failure) return failure;
    if (url === '/v1/credentials')
      return headers.authorization === this.token ? [200, JSON.stringify(this.#issue('Token'))] : [400, ''];
    if (form.get('Action') === 'AssumeRoleWithWebIdentity') {
      if (form.get('WebIdentityToken') !== this.token || form.get('RoleArn') !== ROLE)
        return [400, '<Code>InvalidIdentityToken</Code>'];
      const fields = Object.entries(this.#issue('SessionToken')).map(([tag, value]) => `<${tag}>${value}</${tag}>`);
      return [200, `<Credentials>${fields.join('')}</Credentials>`];
    }
    const [, key = ''] = /Credential=(\w+)/.exec(headers.authorization ?? '') ?? [];
    if (!this.issued.includes(key) || headers['x-amz-security-token'] !== `session/${key}=`)
      return [403, '<Code>AccessDenied</Code>'];
    if (!url.startsWith('/backups')) return [404, '<Code>NoSuchBucket</Code>'];
    this.used.push(key);
    return [200, '<ListBucketResult></ListBucketResult>'];
  }

  #issue(tokenField: string): Readonly<Record<string, string>> {
    const key = `KEY${this.issued.length + 1}`;
    this.issued.push(key);
    const Expiration = new Date(Date.now() + 3_600_000).toISOString();
    return { AccessKeyId: key, SecretAccessKey: 'secret', [tokenField]: `session/${key}=`, Expiration };
  }
}
