/** Finds the member and the password for a connection to a cluster. */
import type { Access } from './access.ts';
import type { StoredStorageCluster, Pod } from '../../system/kubernetes/objects.ts';
import { DEFAULT_USER } from '../../api/users/users-file.ts';
import { parseSpec } from '../../api/storage-cluster.ts';
import { CommandError, EXIT_NOT_FOUND, EXIT_FAILED } from '../../system/command.ts';
import { bindingName } from '../../operator/render/users.ts';
import { MissingPermissionError } from './rights.ts';
import type { CommandContext } from '../../system/command.ts';
import { clusterView } from './view/cluster-view.ts';

/** Null if clients need no password. */
export async function passwordOf(
  access: Access,
  { metadata, spec }: StoredStorageCluster,
  user = DEFAULT_USER,
): Promise<string | null> {
  const parsed = parseSpec(spec);
  if (parsed.ok && !parsed.value.auth.enabled) return null;
  if (parsed.ok && user !== DEFAULT_USER && !parsed.value.users?.some(({ name }) => name === user))
    throw new CommandError(EXIT_NOT_FOUND, `${metadata.name} has no user ${user}; add it to spec.users`);
  try {
    if (user !== DEFAULT_USER) return await access.secretValue(bindingName(metadata.name, user), 'password');
    return await access.secret(metadata.name, 'client');
  } catch (error) {
    if (!(error instanceof MissingPermissionError)) throw error;
    throw new CommandError(error.exitCode, `${error.message}; or pass the password with -a or REDISCLI_AUTH`, { cause: error });
  }
}

/** Called for each connection, because the leader may have changed. */
export async function podFor(
  access: Access,
  { metadata }: StoredStorageCluster,
  member: string | undefined,
  { clock }: Pick<CommandContext, 'clock'>,
): Promise<Pod> {
  const pods = await access.pods(metadata.name);
  if (member !== undefined) {
    const found = pods.find((pod) => pod.metadata.name === member);
    if (found !== undefined) return found;
    const names = pods.map((pod) => pod.metadata.name).join(', ');
    throw new CommandError(EXIT_NOT_FOUND, `${metadata.name} has no member ${member}; its members are ${names || 'missing'}`);
  }
  const view = clusterView(await access.cluster(metadata.name), (clock ?? access.clock).wallMs());
  const chosen = readyPod(pods, view.leader);
  if (chosen !== undefined) return chosen;
  throw new CommandError(EXIT_FAILED, `no member of ${metadata.name} is ready; see \`kubectl quorate status ${metadata.name}\``);
}

/** A pod that is ready and not terminating, preferably the leader's. */
export function readyPod(pods: readonly Pod[], leader: string | null): Pod | undefined {
  const ready = pods.filter(
    ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined &&
      status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True'),
  );
  return ready.find(({ metadata }) => metadata.name === leader) ?? ready[0];
}
