/**
 * Authenticates clients of a devcluster. The server has a certificate, the administrator a random token, and each service
 * account a signed token.
 */
import { createHmac, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { equalsInConstantTime } from '../system/constant-time.ts';
import { stringAt } from '../base/json.ts';
import type { Pod } from './model/kinds.ts';
import { ADMIN } from './model/request.ts';
import type { User } from './model/request.ts';
import { AUTHORITY_LIFETIME_MS, issueAuthority, issueCertificate } from '../system/tls/issue.ts';
import type { KeyPair } from '../system/tls/issue.ts';

export const API_HOST = '127.0.0.1';
const NAME = 'quorate-devcluster';

export class Identity {
  readonly server: KeyPair;
  readonly #adminToken: string;
  readonly #signingKey: Buffer;

  /** Creates the keys in `folder`, or loads the existing ones. */
  constructor(folder: string, nowMs: number) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const loadOrCreate = (name: string, make: () => string): string => {
      const file = join(folder, name);
      if (existsSync(file)) return readFileSync(file, 'utf8');
      const made = make();
      writeFileSync(file, made, { mode: 0o600 });
      return made;
    };
    const hosts = ['localhost', 'kubernetes', 'kubernetes.default', 'kubernetes.default.svc'];
    this.server = JSON.parse(
      loadOrCreate('server.json', () => JSON.stringify(serverCertificate([...hosts, API_HOST], nowMs))),
    ) as KeyPair;
    this.#adminToken = loadOrCreate('admin-token', () => randomBytes(32).toString('hex'));
    this.#signingKey = Buffer.from(
      loadOrCreate('signing-key', () => randomBytes(32).toString('hex')),
      'hex',
    );
  }

  readonly tokenOf = ({ metadata, spec }: Pod): string => {
    const account = stringAt(spec, 'serviceAccountName') ?? 'default';
    const claims = Buffer.from(JSON.stringify([metadata.namespace ?? '', account, metadata.name, metadata.uid])).toString(
      'base64url',
    );
    return `${claims}.${this.#signature(claims)}`;
  };

  /** Returns null if the token is missing or invalid. */
  readonly userOf = (authorization: string | undefined): User | null => {
    const [, token = ''] = /^Bearer (\S+)$/.exec(authorization ?? '') ?? [];
    if (equalsInConstantTime(token, this.#adminToken)) return ADMIN;
    const [claims = '', signature = ''] = token.split('.');
    if (!equalsInConstantTime(signature, this.#signature(claims))) return null;
    const [namespace = '', account = ''] = JSON.parse(Buffer.from(claims, 'base64url').toString('utf8')) as readonly string[];
    return {
      name: `system:serviceaccount:${namespace}:${account}`,
      groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'],
    };
  };

  /** @param url the URL of the API server */
  kubeconfig(url: string, namespace = 'default', token = this.#adminToken): string {
    const config = {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': NAME,
      clusters: [
        {
          name: NAME,
          cluster: { server: url, 'certificate-authority-data': Buffer.from(this.server.certificate).toString('base64') },
        },
      ],
      users: [{ name: NAME, user: { token } }],
      contexts: [{ name: NAME, context: { cluster: NAME, user: NAME, namespace } }],
    };
    // JSON is valid YAML.
    return `${JSON.stringify(config, null, 2)}\n`;
  }

  #signature(claims: string): string {
    return createHmac('sha256', this.#signingKey).update(claims).digest('base64url');
  }
}

/** The chain includes the authority, so clients can use it as their bundle. The authority's key is discarded. */
export function serverCertificate(hosts: readonly string[], nowMs: number): KeyPair {
  const authority = issueAuthority(nowMs);
  const { certificate, key } = issueCertificate(authority, hosts, nowMs, AUTHORITY_LIFETIME_MS);
  return { certificate: certificate + authority.certificate, key };
}
