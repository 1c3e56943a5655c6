/**
 * Reads the status of all members in parallel, each within a second, and finds the leader that can confirm itself with a quorum
 * (S1).
 */
import type { NodeStatus } from '../../api/node-status.ts';
import type { NodeAddress, NodeClient } from './node-client.ts';
import { addressOfPod } from './node-client.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { NOT_LISTENING } from '../plan/observation.ts';
import type { ConfirmedLeader, NodeObservation } from '../plan/observation.ts';

/**
 * An old, isolated leader may still claim to lead. At most this many are asked to confirm, the highest generation first (S5: only
 * the newest one counts), then the highest term.
 */
export const LEADER_CANDIDATES_MAX = 2;

/** A member that is blocked by its disk for this long counts as silent, as if its status had timed out. */
const BLOCKED_MS_MIN = 1000;
const BLOCKED: NodeObservation = { kind: 'silent', reason: 'a command is waiting for its disk' };

/** Everything needed to query the members. */
export type StatusClient = Pick<NodeClient, 'status'>;

export interface NodeAnswers {
  readonly nodes: ReadonlyMap<string, NodeObservation>;
  readonly leader: ConfirmedLeader | null;
}

/**
 * @param token null while the Secret with the admin token does not exist: then no member can be queried
 * @param ca as in `addressOfPod`
 */
export async function queryNodes(
  client: StatusClient,
  pods: readonly Pod[],
  token: string | null,
  signal: AbortSignal,
  ca: string | null = null,
): Promise<NodeAnswers> {
  const answers = await Promise.all(
    pods.map(async (pod) => [pod.metadata.name, await ask(client, pod, token, signal, ca)] as const),
  );
  const nodes = new Map(answers);
  if (token === null) return { nodes, leader: null };
  const candidates = answers
    .flatMap(([name, node]) =>
      node.kind === 'answered' && node.status.replication?.role === 'leader' ? [{ name, status: node.status }] : [],
    )
    .sort((left, right) => compareLeaders(right.status, left.status))
    .slice(0, LEADER_CANDIDATES_MAX);
  for (const { name, status: first } of candidates) {
    const pod = pods.find(({ metadata }) => metadata.name === name);
    const address = pod === undefined ? null : addressOfPod(pod, ca);
    const status = address === null ? null : await confirm(client, name, address, token, signal);
    if (status === null && first.blockedMs !== undefined) nodes.set(name, BLOCKED);
    if (status === null) continue;
    // The confirmed leader answered twice; use the newer response.
    nodes.set(name, { kind: 'answered', status });
    const leader = leaderFrom(status);
    if (leader !== null) return { nodes, leader };
  }
  return { nodes, leader: null };
}

function compareLeaders(left: NodeStatus, right: NodeStatus): number {
  const byGeneration = (left.generation?.number ?? 0) - (right.generation?.number ?? 0);
  return byGeneration !== 0 ? byGeneration : (left.replication?.term ?? 0) - (right.replication?.term ?? 0);
}

async function ask(
  client: StatusClient,
  pod: Pod,
  token: string | null,
  signal: AbortSignal,
  ca: string | null,
): Promise<NodeObservation> {
  const address = addressOfPod(pod, ca);
  if (address === null) return { kind: 'silent', reason: 'its pod has no IP address yet' };
  if (token === null) return { kind: 'silent', reason: 'the admin token does not exist yet' };
  const answer = await client.status(address, { token, signal });
  if (!answer.ok) return { kind: 'silent', reason: reasonOf(answer.reason.message) };
  return checkName(pod.metadata.name, answer.value);
}

/** A refused connection is normal when a pod starts or stops, so it needs no address and no system error. */
function reasonOf(message: string): string {
  return /ECONNREFUSED|connection refused/.test(message) ? NOT_LISTENING : message;
}

/** The address may belong to another pod now, so a response from another member is discarded. */
function checkName(name: string, status: NodeStatus): NodeObservation {
  if (status.name !== name) return { kind: 'silent', reason: `its address belongs to ${status.name}` };
  return (status.blockedMs ?? 0) >= BLOCKED_MS_MIN ? BLOCKED : { kind: 'answered', status };
}

async function confirm(
  client: StatusClient,
  name: string,
  address: NodeAddress,
  token: string,
  signal: AbortSignal,
): Promise<NodeStatus | null> {
  const answer = await client.status(address, { token, signal, confirm: true });
  return answer.ok && answer.value.name === name ? answer.value : null;
}

function leaderFrom(status: NodeStatus): ConfirmedLeader | null {
  const { replication, memberId } = status;
  if (!status.confirmed || replication === null || replication.role !== 'leader' || !replication.settled) return null;
  const member = replication.committedConfiguration.members.find(({ id }) => id === memberId);
  return member === undefined ? null : { member, status, replication };
}
