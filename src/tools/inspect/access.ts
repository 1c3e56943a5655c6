/** Access to a Kubernetes cluster with the user's permissions, for one command. */
import type { KubeConfig } from '@kubernetes/client-node';
import type { KubernetesApi, Resource } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { KubernetesObject, Pod, StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import { PODS, SECRETS, STORAGE_CLUSTERS } from '../../system/kubernetes/resources.ts';
import { systemClock } from '../../system/clock.ts';
import { podsOf } from '../../operator/observe/observe.ts';
import { SECRET_KEYS, secretName, memberLabels, selectorLabels, selectorText, shardNamed } from '../../operator/render/names.ts';
import type { SecretPurpose } from '../../operator/render/names.ts';
import type { Clock } from '../../base/clock.ts';
import { nearest } from '../../base/nearest.ts';
import { CommandError, EXIT_FAILED, EXIT_NOT_FOUND, EXIT_UNREACHABLE } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { ApiServer, isUnreachable } from './api-server.ts';
import { PodProxy } from './pod-proxy.ts';
import { namespaceOf, userKubeConfig } from './user-config.ts';
import { byShard } from '../../operator/observe/cluster-objects.ts';
import { pathOf } from '../../system/kubernetes/http-transport.ts';
import { linesOf } from '../../base/lines.ts';
import { withPermission, permissionFor } from './rights.ts';

/** Objects per page of a list. */
const PAGE_OBJECTS = 500;

export class Access {
  readonly config: KubeConfig;
  readonly server: ApiServer;
  /** From `--namespace` or the context. */
  readonly namespace: string;
  readonly clock: Clock;

  constructor(config: KubeConfig, namespace: string, clock: Clock, server = new ApiServer(config, clock)) {
    this.config = config;
    this.namespace = namespace;
    this.clock = clock;
    this.server = server;
  }

  /** The same user and connections, in another namespace. */
  inNamespace(namespace: string): Access {
    return new Access(this.config, namespace, this.clock, this.server);
  }

  get api(): KubernetesApi {
    return this.server.api;
  }

  get proxy(): PodProxy {
    return new PodProxy(this.server, this.namespace);
  }

  /** @throws CommandError if the StorageCluster does not exist, with a similar name as a hint */
  async cluster(name: string): Promise<StoredStorageCluster> {
    try {
      return await this.api.get(STORAGE_CLUSTERS, { namespace: this.namespace, name });
    } catch (error) {
      if (!isKubernetesApiError(error, 'not-found')) throw error;
      throwIfUnknownKind(error);
      const others = await this.#clusterNames();
      throw new CommandError(
        EXIT_NOT_FOUND,
        `there is no StorageCluster ${name} in namespace ${this.namespace}${nearest(name, others)}`,
        { cause: error },
      );
    }
  }

  /** @param namespace null: all of them */
  async clusters(namespace: string | null = this.namespace): Promise<readonly StoredStorageCluster[]> {
    try {
      return await this.all(STORAGE_CLUSTERS, namespace);
    } catch (error) {
      throwIfUnknownKind(error);
      throw error;
    }
  }

  /** Returns the named cluster, or the only one. @throws CommandError if there is none or several */
  async resolveCluster(name?: string): Promise<StoredStorageCluster> {
    if (name !== undefined) return this.cluster(name.replace(/^(stc|storageclusters?)\//, ''));
    const found = await this.clusters();
    const [first, ...more] = found;
    if (first === undefined) {
      throw new CommandError(EXIT_NOT_FOUND, `no StorageCluster found in namespace ${this.namespace}`);
    }
    if (more.length > 0) {
      const names = found.map(({ metadata }) => metadata.name).join(', ');
      throw new CommandError(EXIT_FAILED, `namespace ${this.namespace} has several StorageClusters; choose one: ${names}`);
    }
    return first;
  }

  /** The pods of a cluster's members, sorted by shard and ordinal. @param shard by default, all of them */
  async pods(cluster: string, shard?: number): Promise<readonly Pod[]> {
    const labels = shard === undefined ? memberLabels(cluster) : selectorLabels(shardNamed(cluster, shard));
    const pods = byShard(cluster, await this.all(PODS, this.namespace, selectorText(labels)));
    return [...pods]
      .sort(([left], [right]) => left - right)
      .flatMap(([number, own]) => podsOf({ pods: own }, shardNamed(cluster, number)));
  }

  /** Reads the value of a cluster's Secret. @throws CommandError if it is missing */
  async secret(cluster: string, purpose: SecretPurpose): Promise<string> {
    return this.secretValue(secretName(cluster, purpose), SECRET_KEYS[purpose]);
  }

  async secretValue(name: string, key: string): Promise<string> {
    const secret = await this.api.find(SECRETS, { namespace: this.namespace, name });
    const encoded = secret?.data?.[key] ?? '';
    if (encoded === '') {
      throw new CommandError(EXIT_FAILED, `the Secret ${name} is missing or lacks the key "${key}"`);
    }
    return Buffer.from(encoded, 'base64').toString('utf8').trim();
  }

  /** The lines of a pod's log. @throws MissingPermissionError */
  async log(pod: string, query: Readonly<Record<string, string>>, signal: AbortSignal): Promise<AsyncIterable<string>> {
    const place = { resource: PODS, namespace: this.namespace, name: pod, subresource: 'log' };
    try {
      return linesOf(await this.server.stream(pathOf(place), query, signal));
    } catch (error) {
      throw withPermission(error, permissionFor('get', place));
    }
  }

  /** Reads all pages of a list. */
  async all<Kind extends KubernetesObject>(
    resource: Resource<Kind>,
    namespace: string | null,
    labelSelector?: string,
  ): Promise<readonly Kind[]> {
    const found: Kind[] = [];
    let continueToken: string | undefined;
    do {
      const page = await this.api.list(resource, namespace, { labelSelector, limit: PAGE_OBJECTS, continueToken });
      found.push(...page.items);
      continueToken = page.continueToken ?? undefined;
    } while (continueToken !== undefined);
    return found;
  }

  async #clusterNames(): Promise<readonly string[]> {
    try {
      return (await this.clusters()).map(({ metadata }) => metadata.name);
    } catch {
      // The names are only needed for a hint.
      return [];
    }
  }
}

export interface AccessOptions {
  readonly namespace?: string | undefined;
  readonly context?: string | undefined;
  readonly kubeconfig?: string | undefined;
}

/** Runs `act` with access to the chosen cluster. Converts errors of the API server to errors with an exit code. */
export async function withAccess(
  { kubeconfig, context, namespace = '' }: AccessOptions,
  { env, clock = systemClock }: CommandContext,
  act: (access: Access) => Promise<void>,
): Promise<void> {
  const config = await userKubeConfig({ file: kubeconfig, context }, env);
  const access = new Access(config, namespace === '' ? namespaceOf(config) : namespace, clock);
  try {
    await act(access);
  } catch (error) {
    if (!isUnreachable(error) || !(error instanceof Error)) throw error;
    const server = config.getCurrentCluster()?.server ?? 'no server';
    throw new CommandError(EXIT_UNREACHABLE, `the API server at ${server} cannot be reached: ${error.message}`, { cause: error });
  } finally {
    await access.server.close();
  }
}

/** Messages of the API server for an unknown kind and an unknown group. */
const UNKNOWN_KIND = ['could not find the requested resource', '404 page not found'];

/** Both a missing object and a missing CRD give `not-found`; only the message differs. */
function throwIfUnknownKind(error: unknown): void {
  if (!isKubernetesApiError(error, 'not-found') || !UNKNOWN_KIND.some((text) => error.message.includes(text))) return;
  throw new CommandError(
    EXIT_FAILED,
    'the StorageCluster CRD is not installed; install the chart first (`helm install quorate charts/quorate`)',
    { cause: error },
  );
}
