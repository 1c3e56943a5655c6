/** Loads the user's kubeconfig by the rules of kubectl. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node';
import { EXIT_FAILED, CommandError, UsageError } from '../../system/command.ts';
import { kubeConfigCredentials } from '../../system/kubernetes/credentials.ts';
import { loadKubeConfig } from '../../system/kubernetes/load-kube-config.ts';
import { systemClock } from '../../system/clock.ts';

export interface UserConfigChoice {
  /** `--kubeconfig`; by default from the environment. */
  readonly file?: string | undefined;
  /** `--context`; by default the current one of the file. */
  readonly context?: string | undefined;
}

/**
 * Uses `--kubeconfig`, the files in KUBECONFIG, ~/.kube/config, or the service account of the current pod, in this order. If
 * several files define the same name, the first one wins.
 *
 * @throws CommandError if there is none or it cannot be read; UsageError if the context does not exist
 */
export async function userKubeConfig(
  choice: UserConfigChoice,
  env: Readonly<Record<string, string | undefined>>,
): Promise<KubeConfig> {
  const config = await mergeConfigs(filesOf(choice, env), env);
  if (choice.context !== undefined) {
    if (config.getContextObject(choice.context) === null) {
      const names = config.getContexts().map(({ name }) => name);
      throw new UsageError(`--context ${choice.context} not found in the kubeconfig; available: ${names.join(', ') || 'none'}`);
    }
    config.setCurrentContext(choice.context);
  }
  if (config.getCurrentCluster() === null) {
    throw new CommandError(EXIT_FAILED, 'the kubeconfig has no current context; choose one with --context');
  }
  // Signing in can take longer than a call may, and its errors are not those of the API server.
  await kubeConfigCredentials(config, systemClock).read();
  return config;
}

/** The namespace of the current context. */
export function namespaceOf(config: KubeConfig): string {
  return config.getContextObject(config.getCurrentContext())?.namespace ?? 'default';
}

function filesOf({ file }: UserConfigChoice, env: Readonly<Record<string, string | undefined>>): readonly string[] {
  if (file !== undefined) {
    if (!existsSync(file)) throw new UsageError(`--kubeconfig ${file}: file not found`);
    return [file];
  }
  const listed = (env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const paths = listed.length > 0 ? listed : [join(env['HOME'] ?? env['USERPROFILE'] ?? '', '.kube', 'config')];
  return paths.filter((path) => existsSync(path));
}

async function mergeConfigs(files: readonly string[], env: Readonly<Record<string, string | undefined>>): Promise<KubeConfig> {
  const [first, ...more] = files;
  if (first === undefined) {
    if (env['KUBERNETES_SERVICE_HOST'] !== undefined) return loadKubeConfig(null);
    throw new CommandError(EXIT_FAILED, 'no kubeconfig found; pass --kubeconfig FILE, set KUBECONFIG or create ~/.kube/config');
  }
  const config = await loadKubeConfig(first, env);
  for (const file of more) {
    const other = await loadKubeConfig(file, env);
    const known = new Set(config.getClusters().map(({ name }) => name));
    // The library rejects duplicate names, but in kubectl the first one wins.
    const users = new Set(config.getUsers().map(({ name }) => name));
    const contexts = new Set(config.getContexts().map(({ name }) => name));
    config.loadFromOptions({
      clusters: [...config.getClusters(), ...other.getClusters().filter(({ name }) => !known.has(name))],
      users: [...config.getUsers(), ...other.getUsers().filter(({ name }) => !users.has(name))],
      contexts: [...config.getContexts(), ...other.getContexts().filter(({ name }) => !contexts.has(name))],
      currentContext: config.getCurrentContext() || other.getCurrentContext(),
    });
  }
  return config;
}
