/** What status says about TLS. */
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { sameModes } from '../../api/tls.ts';
import { answerOf, membersOfAllShards } from '../plan/observation.ts';
import type { Observation } from '../plan/observation.ts';
import { membersBehind } from '../plan/tls.ts';
import { timestampOf } from '../../kubernetes/time.ts';

/** New settings appear only after every running member has loaded them (S20). */
export function tlsStatusOf(observation: Observation): Pick<StorageClusterStatus, 'tls'> {
  const deployed = observation.tls?.deployed ?? null;
  const previous = observation.shard.status.tls;
  if (deployed === null || membersBehind(observation, deployed.revision).length > 0) return previous ? { tls: previous } : {};
  const modes = membersOfAllShards(observation)
    .flatMap((member) => answerOf(member) ?? [])
    .map(({ tls }) => tls?.clientCertificates);
  // The weakest one counts.
  const weakest = modes.includes(undefined) ? undefined : modes.includes('Optional') ? 'Optional' : 'Required';
  const clientCertificates = modes.length === 0 ? previous?.clientCertificates : weakest;
  const { source, expiresAtMs } = deployed;
  return {
    tls: { ...deployed.modes, ...(clientCertificates && { clientCertificates }), source, expiresAt: timestampOf(expiresAtMs) },
  };
}

export function unfinishedTlsChange(observation: Observation): string | null {
  const { tls } = tlsStatusOf(observation);
  const wanted = observation.shard.cluster.spec.tls;
  if (tls === undefined) return null;
  if (!sameModes(tls, wanted)) return 'Not all members use the modes in spec.tls yet.';
  const isApplied =
    wanted.clientCASecretName === undefined || tls.clientCertificates === (wanted.clientCertificates ?? 'Optional');
  return isApplied
    ? null
    : 'Not all members use spec.tls.clientCASecretName and clientCertificates yet. They need version 0.3.0 or later.';
}

/** Why the certificate of the members can't be renewed; null if it can. */
export function certificateProblem({ tls, members }: Observation): string | null {
  if (tls?.source.state === 'invalid') return tls.source.problem;
  const rejections = members.flatMap((member) => {
    const problem = answerOf(member)?.tls?.problem ?? null;
    return problem === null ? [] : `${member.name} ${problem}`;
  });
  return rejections.length === 0 ? null : rejections.join('; ');
}
