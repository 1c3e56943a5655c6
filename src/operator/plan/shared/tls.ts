/**
 * Keeps the members' certificate and TLS modes up to date (rule S24). Members load a changed Secret at different times, so each
 * change must work together with the previous one, and the next one waits until every running member has it. A new authority
 * takes three changes: trust it, switch to its certificate, stop trusting the old one.
 */
import { sameModes } from '../../../api/tls.ts';
import type { TlsModes } from '../../../api/tls.ts';
import { tlsSecretName, tlsSourceOf } from '../../render/tls.ts';
import { awaitDeletion, nameTaken } from './children.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { SharedObservation } from './shared-observation.ts';
import type { Step } from '../step.ts';

/** What the planner may know about the Secrets of render/tls.ts: no keys. */
export interface TlsObservation {
  /** A Secret that has one of our names and another owner. `isLeaving`: that is a deleted StorageCluster of the same name. */
  readonly conflict: { readonly secret: string; readonly isLeaving: boolean } | null;
  /** Only the operator's own authority can be `missing` or `expiring`. `pending`: cert-manager has not issued the certificate yet. */
  readonly source:
    | { readonly state: 'ready' | 'missing' | 'expiring' }
    | { readonly state: 'pending' | 'invalid'; readonly problem: string };
  /** Null: the members' Secret is missing or unusable. */
  readonly deployed: DeployedTls | null;
}

export interface DeployedTls {
  readonly revision: string;
  readonly modes: TlsModes;
  readonly source: ReturnType<typeof tlsSourceOf>['kind'];
  readonly validFromMs: number;
  readonly expiresAtMs: number;
  /** Wall time when applications got the authorities that members trust; null if their Secret differs. */
  readonly publishedAtMs: number | null;
  /** The next change that the source requires; null if none, or if the source is not ready. */
  readonly due: CertificateChange | null;
}

/** `renew`: a new certificate from the same authority. `switch`: one from a new authority. */
export type CertificateChange = 'trust' | 'renew' | 'switch' | 'distrust';

export type TlsAction =
  /** Create the operator's authority, or extend its life with the same key. */
  | { readonly type: 'issue-authority' }
  | {
      readonly type: 'update-tls';
      /** The revision on which the change was planned; null creates the files. */
      readonly revision: string | null;
      readonly change: CertificateChange | null;
      readonly modes: TlsModes;
    }
  | { readonly type: 'publish-authorities' };

/** In the last twentieth of a certificate's life, nothing is awaited: an expired one would lock out everybody. */
const URGENT_FRACTION = 0.05;

const REASONS: Readonly<Record<CertificateChange, string>> = {
  trust: 'there is a new certificate authority, which members must trust before they use it',
  renew: 'the certificate is renewed',
  switch: 'members switch to a certificate of the new authority',
  distrust: 'no member uses the previous certificate authority any longer',
};

export function planTls(seen: SharedObservation, nowMs: number): Proposal {
  const { cluster, tls } = seen;
  if (tls === undefined) return NOTHING;
  const { conflict, source, deployed } = tls;
  if (conflict?.isLeaving) return proposal({ activity: awaitDeletion(`Secret ${conflict.secret}`) });
  if (conflict) return proposal({ blockedBy: [nameTaken('Secret', conflict.secret, 'belongs to another owner')] });
  const own = planSource(seen, source);
  const publish: Step = { type: 'publish-authorities', because: 'applications need the authorities that the members trust' };
  if (deployed === null) {
    if ('problem' in source) return own;
    // If the Secret was deleted, running members still use the modes in status.
    const { clients, members, http } = cluster.status?.tls ?? cluster.spec.tls;
    const modes = { clients, members, http };
    const because = `the members need a certificate in Secret ${tlsSecretName(cluster.metadata.name, 'members-tls')}`;
    return { ...own, steps: [...own.steps, { type: 'update-tls', revision: null, change: null, modes, because }, publish] };
  }
  const next = planChange(seen, deployed, nowMs);
  return proposal({
    steps: [...own.steps, ...(deployed.publishedAtMs === null ? [publish] : []), ...next.steps],
    blockedBy: [...own.blockedBy, ...next.blockedBy],
    activity: own.activity ?? next.activity,
  });
}

function planSource({ cluster }: SharedObservation, source: TlsObservation['source']): Proposal {
  const { secret } = tlsSourceOf(cluster);
  if (source.state === 'ready') return NOTHING;
  if (!('problem' in source))
    return proposal({ steps: [{ type: 'issue-authority', because: `the authority in Secret ${secret} is ${source.state}` }] });
  if (source.state === 'invalid')
    return proposal({ blockedBy: [gate('Certificate', null, source.problem, 'Correct that Secret: see docs/guides/tls.md.')] });
  const unblock = `Waiting for cert-manager; see kubectl -n ${cluster.metadata.namespace} describe certificate ${secret}.`;
  return proposal({ blockedBy: [gate('TlsRollout', null, source.problem, unblock)] });
}

function planChange({ cluster, members }: SharedObservation, deployed: DeployedTls, nowMs: number): Proposal {
  const { revision, due, validFromMs, expiresAtMs, publishedAtMs } = deployed;
  const behind = membersBehind(members, revision);
  const modes = nextModes(deployed.modes, cluster.spec.tls, behind.length === 0);
  const update = (change: CertificateChange | null, because: string): Proposal =>
    proposal({
      steps: [{ type: 'update-tls', revision, change, modes, because }],
      activity: { reason: 'Updating', message: because },
    });
  if (!sameModes(modes, deployed.modes))
    return update(null, `the TLS modes change to clients: ${modes.clients}, members: ${modes.members}, http: ${modes.http}`);
  const isUrgent = expiresAtMs - nowMs < (expiresAtMs - validFromMs) * URGENT_FRACTION;
  if (due === 'trust' || due === 'renew' || (due === 'switch' && isUrgent)) return update(due, REASONS[due]);
  if (behind.length > 0) {
    const isUnconfirmed = cluster.status?.tls !== undefined && !sameModes(cluster.status.tls, cluster.spec.tls);
    return due !== null || isUnconfirmed ? awaitMembers(behind) : NOTHING;
  }
  if (due === null || publishedAtMs === null) return NOTHING;
  const switchAtMs = publishedAtMs + cluster.spec.tls.caOverlapSeconds * 1000;
  if (due !== 'switch' || modes.clients === 'Disabled' || nowMs >= switchAtMs) return update(due, REASONS[due]);
  const message = `Applications have until ${new Date(switchAtMs).toISOString()} to load the new certificate authority from Secret ${tlsSecretName(cluster.metadata.name, 'ca')}.`;
  return proposal({ blockedBy: [gate('TlsRollout', null, message, 'Wait, or lower spec.tls.caOverlapSeconds.')] });
}

/** A member with `Disabled` can't connect to one with `Require`, so all of them pass through `AcceptBoth` together. */
function nextModes(current: TlsModes, { clients, members, http }: TlsModes, isLoaded: boolean): TlsModes {
  const isSafe = current.members === members || (current.members === 'AcceptBoth' && isLoaded);
  return { clients, members: isSafe ? members : 'AcceptBoth', http };
}

/** Members that may be using older files. One that is not running reads the newest files when it starts. */
export function membersBehind(members: readonly MemberObservation[], revision: string): readonly string[] {
  return members
    .filter((member) => {
      const status = answerOf(member);
      return status === null ? member.pod?.containerRuns === true : status.tls !== undefined && status.tls.revision !== revision;
    })
    .map(({ name }) => name);
}

function awaitMembers(names: readonly string[]): Proposal {
  const message = `waiting until the new TLS settings are loaded by ${names.join(', ')}`;
  const unblock =
    'Kubernetes updates a mounted Secret within about two minutes. If it takes longer, see the logs of these members.';
  return proposal({
    blockedBy: [gate('TlsRollout', null, `The operator is ${message}.`, unblock)],
    activity: { reason: 'Updating', message },
  });
}
