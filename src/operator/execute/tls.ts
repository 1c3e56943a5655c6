/**
 * Executes the steps of plan/tls.ts. A plan contains no keys, so the Secrets are read again here. If they have changed since the
 * step was planned, nothing is written.
 */
import { dump } from 'js-yaml';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Secret } from '../../system/kubernetes/objects.ts';
import { SECRETS } from '../../system/kubernetes/resources.ts';
import type { TlsFiles, TlsSettings } from '../../system/tls/files.ts';
import { issueAuthority, issueCertificate } from '../../system/tls/issue.ts';
import { dueChange, PUBLISHED_ANNOTATION, readTlsSecrets, settingsIn, SOURCE_ANNOTATION, usableSource } from '../observe/tls.ts';
import type { TlsSecrets } from '../observe/tls.ts';
import type { TlsAction } from '../plan/shared/tls.ts';
import { childLabels, ownerReference } from '../render/names.ts';
import { certificateHosts, tlsSecretName, tlsSourceOf } from '../render/tls.ts';
import type { ReconcileContext } from '../world.ts';
import { OutdatedStepError } from './step-failure.ts';

interface SecretWrite {
  readonly purpose: Parameters<typeof tlsSecretName>[1];
  readonly stored: Secret | null;
  /** Other files stay as they are. */
  readonly files: Partial<TlsFiles>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** @throws OutdatedStepError, KubernetesApiError */
export async function carryOutOnTls(
  { api, clock, tls }: Pick<ReconcileContext, 'api' | 'clock' | 'tls'>,
  cluster: StorageCluster,
  step: TlsAction,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid } = cluster.metadata;
  tls.invalidate(uid);
  const secrets = await readTlsSecrets(api, cluster, signal);
  const { purpose, stored, files, annotations } = await writeOf(cluster, step, secrets, clock.wallMs());
  const key = { namespace, name: tlsSecretName(name, purpose) };
  const data = Object.fromEntries(Object.entries(files).map(([file, text]) => [file, Buffer.from(text).toString('base64')]));
  const metadata = { labels: childLabels(name), ownerReferences: [ownerReference(cluster)], ...(annotations && { annotations }) };
  if (stored === null) {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { ...key, ...metadata }, type: 'Opaque', data };
    await api.create(SECRETS, secret, { signal });
  } else {
    const { resourceVersion } = stored.metadata;
    await api.mergePatch(SECRETS, key, { metadata: { ...metadata, resourceVersion }, data }, { signal });
  }
}

async function writeOf(cluster: StorageCluster, step: TlsAction, secrets: TlsSecrets, nowMs: number): Promise<SecretWrite> {
  const [source, deployed] = [await usableSource(cluster, secrets.source), settingsIn(secrets.deployed)];
  if (step.type === 'issue-authority') {
    const { certificate, key } = issueAuthority(nowMs, source.ok ? source.value.files['tls.key'] : undefined);
    return {
      purpose: 'ca-key',
      stored: secrets.source,
      files: { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': certificate },
    };
  }
  if (step.type === 'publish-authorities') {
    if (!deployed.ok) throw new OutdatedStepError();
    const annotations = { [PUBLISHED_ANNOTATION]: new Date(nowMs).toISOString() };
    return { purpose: 'ca', stored: secrets.published, files: { 'ca.crt': deployed.value.files['ca.crt'] }, annotations };
  }
  if (step.revision !== (deployed.ok ? deployed.value.revision : null)) throw new OutdatedStepError();
  const write = (files: Partial<TlsFiles>): SecretWrite => ({
    purpose: 'members-tls',
    stored: secrets.deployed,
    files: { ...files, 'modes.yaml': dump(step.modes) },
    ...('tls.crt' in files && { annotations: { [SOURCE_ANNOTATION]: tlsSourceOf(cluster).kind } }),
  });
  if (deployed.ok && step.change === null) return write({});
  if (!source.ok) throw new OutdatedStepError();
  if (!deployed.ok) return write({ ...certificateFrom(cluster, source.value, nowMs), 'ca.crt': bundleOf(source.value) });
  if (dueChange(cluster, source.value, deployed.value, nowMs) !== step.change) throw new OutdatedStepError();
  if (step.change === 'trust') return write({ 'ca.crt': bundleOf(deployed.value, source.value) });
  return write(step.change === 'distrust' ? { 'ca.crt': bundleOf(source.value) } : certificateFrom(cluster, source.value, nowMs));
}

function certificateFrom(cluster: StorageCluster, { files }: TlsSettings, nowMs: number): Partial<TlsFiles> {
  const source = { certificate: files['tls.crt'], key: files['tls.key'] };
  const isAuthority = tlsSourceOf(cluster).kind === 'Operator';
  const { certificate, key } = isAuthority ? issueCertificate(source, certificateHosts(cluster), nowMs) : source;
  return { 'tls.crt': certificate, 'tls.key': key };
}

function bundleOf(...settings: readonly TlsSettings[]): string {
  return [...new Set(settings.flatMap(({ authorities }) => authorities.map(String)))].join('');
}
