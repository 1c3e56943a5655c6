/** Loads a kubeconfig with the official client, and adds what that leaves out but kubectl uses. */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Cluster, KubeConfig, User } from '@kubernetes/client-node';
import { load } from 'js-yaml';
import * as z from 'zod';
import type { Environment } from '../../api/settings.ts';
import { errorMessage } from '../../base/error-message.ts';
import { proxyFor } from '../proxy.ts';
import { ExecPlugin, execSettings } from './exec-plugin.ts';

export class KubeConfigError extends Error {
  override readonly name = 'KubeConfigError';
  readonly code = 'KUBECONFIG_UNUSABLE';
}

export interface LoadedUser extends User {
  readonly tokenFile?: string | undefined;
  readonly plugin?: ExecPlugin | undefined;
  readonly impersonation?: Readonly<Record<string, string[]>>;
}

export interface LoadedCluster extends Cluster {
  /** Settings for the credential plugin. */
  readonly pluginConfig?: unknown;
}

const userEntry = z.object({
  tokenFile: z.string().nullish(),
  // An invalid entry matters only if its user is the current one.
  exec: execSettings.nullish().catch(null),
  as: z.string().nullish(),
  'as-uid': z.string().nullish(),
  'as-groups': z.array(z.string()).nullish(),
  'as-user-extra': z.record(z.string(), z.array(z.string())).nullish(),
});
const clusterEntry = z.object({ extensions: z.array(z.object({ name: z.string(), extension: z.unknown() })).nullish() });
const kubeConfigFile = z.object({
  users: z.array(z.object({ name: z.string(), user: userEntry.nullish() })).nullish(),
  clusters: z.array(z.object({ name: z.string(), cluster: clusterEntry })).nullish(),
});

/**
 * @param path null for the pod's service account, whose API server is in the same cluster and never needs a proxy
 * @throws KubeConfigError when there is no usable configuration
 */
export async function loadKubeConfig(path: string | null, env: Environment = {}): Promise<KubeConfig> {
  // Loaded lazily: it takes tens of megabytes of memory, which members can do without.
  const library = await import('./kube-config.ts');
  const config = new library.KubeConfig();
  try {
    if (path === null) config.loadFromCluster();
    else loadFile(config, path, env);
  } catch (cause) {
    // The following lines of a YAML error quote the file, which holds secrets.
    const [why] = errorMessage(cause instanceof z.ZodError ? z.prettifyError(cause).replaceAll('\n', '') : cause).split('\n');
    throw new KubeConfigError(`cannot read the kubeconfig ${path ?? 'of the pod'}: ${why}`, { cause });
  }
  return config;
}

function loadFile(config: KubeConfig, path: string, env: Environment): void {
  const text = readFileSync(path, 'utf8');
  // kubectl accepts an empty file in KUBECONFIG.
  if (text.trim() === '') return;
  config.loadFromFile(path);
  const { users, clusters } = kubeConfigFile.parse(load(text));
  config.users = config.users.map((user): LoadedUser => {
    const entry = users?.find(({ name }) => name === user.name)?.user ?? {};
    return { ...user, ...additionsOf(entry, dirname(path), env) };
  });
  config.clusters = config.clusters.map((cluster): LoadedCluster => {
    const extensions = clusters?.find(({ name }) => name === cluster.name)?.cluster.extensions;
    const pluginConfig = extensions?.find(({ name }) => name === 'client.authentication.k8s.io/exec')?.extension;
    const proxyUrl = cluster.proxyUrl || (URL.canParse(cluster.server) ? proxyFor(new URL(cluster.server), env) : undefined);
    return { ...cluster, pluginConfig, ...(proxyUrl && { proxyUrl }) };
  });
}

/** Paths are relative to the folder of the file. */
function additionsOf(entry: z.output<typeof userEntry>, folder: string, env: Environment): Omit<LoadedUser, keyof User> {
  const { tokenFile, exec } = entry;
  const command = exec && /[/\\]/.test(exec.command) ? resolve(folder, exec.command) : exec?.command;
  const extras = Object.entries(entry['as-user-extra'] ?? {});
  const headers: (readonly [string, string[]])[] = [
    ['Impersonate-User', entry.as ? [entry.as] : []],
    ['Impersonate-Uid', entry['as-uid'] ? [entry['as-uid']] : []],
    ['Impersonate-Group', entry['as-groups'] ?? []],
    ...extras.map(([key, values]) => [`Impersonate-Extra-${encodeURIComponent(key)}`, values] as const),
  ];
  return {
    tokenFile: tokenFile ? resolve(folder, tokenFile) : undefined,
    plugin: exec && command ? new ExecPlugin({ ...exec, command }, env) : undefined,
    impersonation: Object.fromEntries(headers.filter(([, values]) => values.length > 0)),
  };
}
