/** What status says about TLS. */
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { sameModes } from '../../api/tls.ts';
import { answerOf } from '../plan/observation.ts';
import type { MemberObservation } from '../plan/observation.ts';
import type { SharedObservation } from '../plan/shared/shared-observation.ts';
import { membersBehind } from '../plan/shared/tls.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';

/** New settings appear only after every running member has loaded them (S20). */
export function tlsStatusOf({ cluster, tls, members }: SharedObservation): Pick<StorageClusterStatus, 'tls'> {
  const deployed = tls?.deployed ?? null;
  const previous = cluster.status?.tls;
  if (deployed === null || membersBehind(members, deployed.revision).length > 0) return previous ? { tls: previous } : {};
  const modes = members.flatMap((member) => answerOf(member) ?? []).map((status) => status.tls?.clientCertificates);
  // The weakest one counts.
  const weakest = modes.includes(undefined) ? undefined : modes.includes('Optional') ? 'Optional' : 'Required';
  const clientCertificates = modes.length === 0 ? previous?.clientCertificates : weakest;
  const { source, expiresAtMs } = deployed;
  return {
    tls: { ...deployed.modes, ...(clientCertificates && { clientCertificates }), source, expiresAt: timestampOf(expiresAtMs) },
  };
}

export function unfinishedTlsChange(observation: SharedObservation): string | null {
  const { tls } = tlsStatusOf(observation);
  const wanted = observation.cluster.spec.tls;
  if (tls === undefined) return null;
  if (!sameModes(tls, wanted)) return 'Not all members use the modes in spec.tls yet.';
  const isApplied =
    wanted.clientCASecretName === undefined || tls.clientCertificates === (wanted.clientCertificates ?? 'Optional');
  return isApplied ? null : 'Not all members use spec.tls.clientCASecretName and clientCertificates yet.';
}

/** Why the certificate of the members can't be renewed; null if it can. */
export function certificateProblem(shared: SharedObservation | undefined, members: readonly MemberObservation[]): string | null {
  if (shared?.tls?.source.state === 'invalid') return shared.tls.source.problem;
  const rejections = members.flatMap((member) => {
    const problem = answerOf(member)?.tls?.problem ?? null;
    return problem === null ? [] : `${member.name} ${problem}`;
  });
  return rejections.length === 0 ? null : rejections.join('; ');
}
