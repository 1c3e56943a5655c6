/**
 * Credentials for the API server, from the pod's service account or a kubeconfig, as kubectl reads them. They are
 * read again every few seconds, so a rotated token or CA takes effect without a restart.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { KubeConfig } from '@kubernetes/client-node';
import type { Clock } from '../../base/clock.ts';
import { KubeConfigError } from './load-kube-config.ts';
import type { LoadedCluster, LoadedUser } from './load-kube-config.ts';

export interface TlsIdentity {
  readonly ca?: string | Buffer | undefined;
  readonly cert?: string | Buffer | undefined;
  readonly key?: string | Buffer | undefined;
  readonly servername?: string | undefined;
  readonly rejectUnauthorized?: boolean | undefined;
}

export interface Credentials {
  /** URL of the API server, including its path if it has one. */
  readonly server: URL;
  readonly proxy: string | undefined;
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly tls: TlsIdentity;
  /** Equal for equal TLS identities; connections are pooled by it. */
  readonly tlsFingerprint: string;
}

export interface CredentialSource {
  read(): Promise<Credentials>;
  /** Call after a 401, so that the next read loads the credentials again. */
  forget(): void;
}

const credentialsTtlMs = 10_000;

/** @throws KubeConfigError if the configuration has no current cluster */
export function kubeConfigCredentials(config: KubeConfig, clock: Clock): CredentialSource {
  const cluster = config.getCurrentCluster();
  if (cluster === null) throw new KubeConfigError('the kubeconfig has no current cluster');
  const server = serverOf(cluster.server);
  let last: { readonly credentials: Credentials; readonly readAtMs: number } | null = null;
  return {
    read: async () => {
      if (last !== null && clock.monotonicMs() - last.readAtMs < credentialsTtlMs) return last.credentials;
      const credentials = { server, proxy: cluster.proxyUrl, ...(await readIdentity(config, cluster, clock)) };
      last = { credentials, readAtMs: clock.monotonicMs() };
      return credentials;
    },
    forget: () => {
      last = null;
      userOf(config).plugin?.forget();
    },
  };
}

function userOf(config: KubeConfig): LoadedUser {
  return config.getCurrentUser() ?? { name: '' };
}

function serverOf(text: string): URL {
  try {
    return new URL(text.includes('://') ? text : `https://${text}`);
  } catch (cause) {
    throw new KubeConfigError(`the address of the API server is not a valid URL: ${text}`, { cause });
  }
}

async function readIdentity(
  config: KubeConfig,
  cluster: LoadedCluster,
  clock: Clock,
): Promise<Omit<Credentials, 'server' | 'proxy'>> {
  const user = userOf(config);
  const ca = contentOf(cluster.caData, cluster.caFile);
  const hasOwnCredentials = Boolean(user.token || user.tokenFile || user.username || user.certData || user.certFile);
  const plugged = hasOwnCredentials ? undefined : await user.plugin?.status(describe(cluster, ca), clock.wallMs());
  const tls: TlsIdentity = {
    ca,
    cert: plugged?.clientCertificateData || contentOf(user.certData, user.certFile),
    key: plugged?.clientKeyData || contentOf(user.keyData, user.keyFile),
    servername: cluster.tlsServerName,
    rejectUnauthorized: !cluster.skipTLSVerify,
  };
  const token = plugged?.token ?? (user.tokenFile ? readFileSync(user.tokenFile, 'utf8').trim() : user.token);
  const Authorization = token ? `Bearer ${token}` : await otherAuthorization(config, user);
  const headers = { ...user.impersonation, ...(Authorization && { Authorization }) };
  return { headers, tls, tlsFingerprint: fingerprintOf(tls) };
}

/** The official client knows the service account of a pod and OpenID Connect. */
async function otherAuthorization(config: KubeConfig, user: LoadedUser): Promise<string | undefined> {
  if (user.username) return `Basic ${Buffer.from(`${user.username}:${user.password ?? ''}`).toString('base64')}`;
  if (user.exec && !user.plugin) throw new KubeConfigError(`the field exec of the user ${user.name} is invalid`);
  if (!user.authProvider) return undefined;
  const headers: Record<string, string> = {};
  await config.applyToHTTPSOptions({ headers });
  return headers['Authorization'];
}

/** The cluster, as a credential plugin gets it. */
function describe(cluster: LoadedCluster, ca: Buffer | undefined): object {
  return {
    server: cluster.server,
    'tls-server-name': cluster.tlsServerName,
    'insecure-skip-tls-verify': cluster.skipTLSVerify,
    'certificate-authority-data': ca?.toString('base64'),
    'proxy-url': cluster.proxyUrl,
    config: cluster.pluginConfig,
  };
}

function contentOf(base64: string | undefined, file: string | undefined): Buffer | undefined {
  return base64 ? Buffer.from(base64, 'base64') : file ? readFileSync(file) : undefined;
}

function fingerprintOf(tls: TlsIdentity): string {
  const hash = createHash('sha256');
  for (const part of [tls.ca, tls.cert, tls.key, tls.servername, String(tls.rejectUnauthorized)]) {
    hash.update(part ?? '').update('\0');
  }
  return hash.digest('hex');
}
