/** Reads the TLS Secrets of a cluster, and compares what the members have with what the source offers. */
import { generationFileName } from '../../api/generation-file.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Secret } from '../../system/kubernetes/objects.ts';
import { SECRETS } from '../../system/kubernetes/resources.ts';
import type { Clock } from '../../base/clock.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { handshakeProblem } from '../../system/tls/connect.ts';
import { isIssuedBy, isValidFor, parseTlsFiles, tlsFiles } from '../../system/tls/files.ts';
import type { TlsSettings } from '../../system/tls/files.ts';
import type { Observation } from '../plan/observation.ts';
import type { CertificateChange, DeployedTls, TlsObservation } from '../plan/shared/tls.ts';
import { memberName } from '../render/names.ts';
import { certificateHosts, memberHost, tlsSecretName, tlsSourceOf } from '../render/tls.ts';
import { CHILDREN_MEMORY_MAX, ownershipOf } from './children.ts';
import type { ChildrenCache, LookupApi } from './children.ts';
import { firstShard } from '../shard.ts';

/** On the members' Secret: the kind of source that its certificate came from. */
export const SOURCE_ANNOTATION = 'quorate.io/source';
/** On the applications' Secret: when its authorities last changed. */
export const PUBLISHED_ANNOTATION = 'quorate.io/published-at';
/** The operator may not watch Secrets, so it reads them at least this often while nothing is changing. */
export const TLS_CHECK_INTERVAL_MS = 60_000;
/** The operator renews its certificates when this part of their life is left, as cert-manager does. */
const RENEWAL_FRACTION = 1 / 3;

export interface ObservedTls {
  readonly observation: TlsObservation;
  /** The authorities with which the operator verifies members, in PEM format; null if it connects in plain text. */
  readonly ca: string | null;
  /** The authorities that applications should trust, in PEM format; empty if there are none yet. */
  readonly published: string;
  readonly generationFiles: Observation['generationFiles'];
}

export interface TlsSecrets {
  readonly source: Secret | null;
  readonly deployed: Secret | null;
  readonly published: Secret | null;
}

export async function readTlsSecrets(api: LookupApi, cluster: StorageCluster, signal: AbortSignal): Promise<TlsSecrets> {
  const { name, namespace } = cluster.metadata;
  const find = (secret: string) => api.find(SECRETS, { namespace, name: secret }, { signal });
  const [source, deployed, published] = await Promise.all([
    find(tlsSourceOf(cluster).secret),
    find(tlsSecretName(name, 'members-tls')),
    find(tlsSecretName(name, 'ca')),
  ]);
  return { source, deployed, published };
}

/** Empty if the Secret or its key is missing. */
function textOf(secret: Secret | null, key: string): string {
  return Buffer.from(secret?.data?.[key] ?? '', 'base64').toString('utf8');
}

export function settingsIn(secret: Secret | null): Result<TlsSettings, string> {
  return secret === null ? refuse('it does not exist') : parseTlsFiles(tlsFiles((name) => textOf(secret, name)));
}

/** The authorities that the members of a cluster trust, in PEM format; empty if there are none yet. */
export async function publishedAuthorities(
  api: LookupApi,
  { name, namespace }: { readonly name: string; readonly namespace: string },
  signal?: AbortSignal,
): Promise<string> {
  return textOf(await api.find(SECRETS, { namespace, name: tlsSecretName(name, 'ca') }, { signal }), 'ca.crt');
}

/** The operator's authority, or a certificate with which members can connect to each other. */
export async function usableSource(cluster: StorageCluster, secret: Secret | null): Promise<Result<TlsSettings, string>> {
  const parsed = settingsIn(secret);
  if (!parsed.ok || tlsSourceOf(cluster).kind === 'Operator') return parsed;
  const { metadata } = cluster;
  const host = memberHost(metadata, memberName(firstShard(cluster), 0));
  if (!covers(parsed.value, memberHost(metadata, '*'))) return refuse(`tls.crt lacks the DNS name ${memberHost(metadata, '*')}`);
  const problem = await handshakeProblem(parsed.value, host);
  return problem === null ? succeed(parsed.value) : refuse(problem);
}

function covers({ certificate }: TlsSettings, host: string): boolean {
  return isValidFor(certificate, host.replace('*', 'any'));
}

export async function observeTls(
  api: LookupApi,
  cluster: StorageCluster,
  nowMs: number,
  signal: AbortSignal,
): Promise<ObservedTls> {
  const secrets = await readTlsSecrets(api, cluster, signal);
  const [source, deployed] = [await usableSource(cluster, secrets.source), settingsIn(secrets.deployed)];
  const due = source.ok && deployed.ok ? dueChange(cluster, source.value, deployed.value, nowMs) : null;
  const observation = {
    conflict: conflictOf(cluster, secrets),
    source: sourceState(cluster, secrets.source, source, nowMs),
    deployed: deployed.ok ? deployedOf(secrets, deployed.value, due) : null,
  };
  const ca = textOf(deployed.ok ? secrets.deployed : secrets.published, 'ca.crt');
  return {
    observation,
    ca: cluster.spec.tls.http === 'Disabled' ? null : ca,
    published: textOf(secrets.published, 'ca.crt'),
    generationFiles: generationFilesIn(cluster, secrets.deployed),
  };
}

function generationFilesIn(cluster: StorageCluster, secret: Secret | null): Observation['generationFiles'] {
  if (secret === null || ownershipOf(cluster, secret) !== 'ours') return undefined;
  const names = Object.keys(secret.data ?? {}).filter((name) => name.startsWith(generationFileName('')));
  return Object.fromEntries(names.map((name) => [name, textOf(secret, name)]));
}

function conflictOf(cluster: StorageCluster, { source, deployed, published }: TlsSecrets): TlsObservation['conflict'] {
  const written = [deployed, published, ...(tlsSourceOf(cluster).kind === 'Operator' ? [source] : [])];
  const taken = written.find((secret) => secret !== null && ownershipOf(cluster, secret) !== 'ours');
  return taken ? { secret: taken.metadata.name, isLeaving: ownershipOf(cluster, taken) === 'earlier-life' } : null;
}

function sourceState(
  cluster: StorageCluster,
  stored: Secret | null,
  source: Result<TlsSettings, string>,
  nowMs: number,
): TlsObservation['source'] {
  const { kind, secret } = tlsSourceOf(cluster);
  if (source.ok) return { state: kind === 'Operator' && isExpiring(source.value, nowMs) ? 'expiring' : 'ready' };
  if (stored === null && kind === 'Operator') return { state: 'missing' };
  if (stored === null && kind === 'Issuer')
    return { state: 'pending', problem: `Certificate ${secret} has not been issued yet.` };
  return { state: 'invalid', problem: `Cannot use the certificate in Secret ${secret}: ${source.reason}.` };
}

function isExpiring({ validFromMs, expiresAtMs }: TlsSettings, nowMs: number): boolean {
  return expiresAtMs - nowMs < (expiresAtMs - validFromMs) * RENEWAL_FRACTION;
}

function deployedOf({ deployed, published }: TlsSecrets, settings: TlsSettings, due: CertificateChange | null): DeployedTls {
  const { revision, modes, validFromMs, expiresAtMs, files } = settings;
  const noted = deployed?.metadata.annotations?.[SOURCE_ANNOTATION];
  const atMs = Date.parse(published?.metadata.annotations?.[PUBLISHED_ANNOTATION] ?? '');
  const publishedAtMs = textOf(published, 'ca.crt') === files['ca.crt'] && !Number.isNaN(atMs) ? atMs : null;
  const source = noted === 'Secret' || noted === 'Issuer' ? noted : 'Operator';
  return { revision, modes, source, validFromMs, expiresAtMs, publishedAtMs, due };
}

export function dueChange(
  cluster: StorageCluster,
  source: TlsSettings,
  deployed: TlsSettings,
  nowMs: number,
): CertificateChange | null {
  const [offered, trusted] = [new Set(source.authorities.map(String)), new Set(deployed.authorities.map(String))];
  if ([...offered].some((authority) => !trusted.has(authority))) return 'trust';
  const issuers = source.authorities.filter((authority) => isIssuedBy(source.chain, [authority]));
  if (!isIssuedBy(deployed.chain, issuers)) return 'switch';
  const isCurrent =
    tlsSourceOf(cluster).kind === 'Operator'
      ? !isExpiring(deployed, nowMs) && certificateHosts(cluster).every((host) => covers(deployed, host))
      : source.files['tls.crt'] === deployed.files['tls.crt'];
  if (!isCurrent) return 'renew';
  return trusted.size > offered.size ? 'distrust' : null;
}

/** Keeps the observation of each cluster whose certificate is up to date, so that an idle cluster causes few calls. */
export class TlsCache {
  readonly #checks = new Map<string, { readonly generation: number; readonly atMs: number; readonly tls: ObservedTls }>();

  /** Call before a Secret is written. */
  invalidate(clusterUid: string): void {
    this.#checks.delete(clusterUid);
  }

  async observe(
    { api, clock, memory }: { readonly api: LookupApi; readonly clock: Clock; readonly memory: ChildrenCache },
    cluster: StorageCluster,
    signal: AbortSignal,
  ): Promise<ObservedTls> {
    const { uid, generation } = cluster.metadata;
    const last = this.#checks.get(uid);
    const intervalMs = Math.min(TLS_CHECK_INTERVAL_MS, memory.intervalMs);
    if (last?.generation === generation && clock.monotonicMs() - last.atMs < intervalMs) return last.tls;
    const tls = await observeTls(api, cluster, clock.wallMs(), signal);
    const { conflict, source, deployed } = tls.observation;
    if (this.#checks.size >= CHILDREN_MEMORY_MAX) this.#checks.clear();
    if (conflict === null && source.state === 'ready' && deployed?.due === null)
      this.#checks.set(uid, { generation, atMs: clock.monotonicMs(), tls });
    return tls;
  }
}
