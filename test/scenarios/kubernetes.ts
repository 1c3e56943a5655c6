/**
 * The operations that scenarios need from Kubernetes. There is one implementation for real clusters, with kubectl and Helm
 * (`test/e2e/support`), and one for devclusters (`test/scenarios/devcluster/kubernetes.ts`). Also has functions that wait for a
 * condition.
 */
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../src/base/error-message.ts';

export interface Kubernetes {
  /** The provisioner for new volumes on the node of their pod. */
  readonly provisioner: string;
  /** A StorageClass whose volumes can't be expanded. */
  readonly fixedClass: string;

  /**
   * Runs kubectl and returns its output. Supports `get` (as a table, `--output=json` or `--output=name`), `scale`, `patch` and
   * `delete`.
   *
   * @throws an error with its standard error output if it fails
   */
  kubectl(...words: readonly string[]): Promise<string>;
  /** Applies an object, or a list of them. */
  apply(object: object): Promise<void>;
  /** Returns the API server's response for this path. */
  raw(path: string): Promise<string>;

  /** Installs the operator from the chart. Resolves when it is running. */
  installOperator(): Promise<void>;
  /** Deletes everything that the chart installed, except the CRD. */
  uninstallOperator(): Promise<void>;
  /** @throws if the operator is not ready */
  testOperator(): Promise<void>;

  cordon(node: string): Promise<void>;
  uncordon(node: string): Promise<void>;
  /** The node gets the taint `key=e2e:NoSchedule`. */
  taint(node: string, key: string): Promise<void>;
  untaint(node: string, key: string): Promise<void>;

  /** The hosts on which NodePorts can be reached from this machine. */
  nodePortHosts(): Promise<readonly string[]>;
  /** Returns information for debugging a failed test. */
  describe(namespace: string, cluster: string): Promise<string>;
}

export const OPERATOR_NAMESPACE = 'quorate-system';

/** Pause between two checks. It starts short and grows, because each check costs CPU time. */
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 500;

/** Polls until `look` returns a value. Null and errors mean "not yet". On a timeout, the error contains the last one. */
export async function waitFor<Value>(what: string, look: () => Promise<Value | null>, deadlineMs = 180_000): Promise<Value> {
  const endMs = performance.now() + deadlineMs;
  let last = '';
  let pauseMs = PAUSE_MS_MIN;
  for (;;) {
    try {
      const value = await look();
      if (value !== null) return value;
    } catch (error) {
      last = `; last: ${errorMessage(error)}`;
    }
    if (performance.now() > endMs) throw new Error(`timed out after ${deadlineMs / 1000} s: ${what}${last}`);
    await sleep(pauseMs);
    pauseMs = Math.min(PAUSE_MS_MAX, pauseMs * 1.5);
  }
}

/** A namespace that admits only pods of the `restricted` Pod Security Standard. */
export async function createNamespace(kubernetes: Kubernetes, name: string): Promise<void> {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await kubernetes.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } });
}

/** Deletes the namespace without waiting for its contents. */
export async function deleteNamespace(kubernetes: Kubernetes, name: string): Promise<void> {
  await kubernetes.kubectl('delete', 'namespace', name, '--ignore-not-found', '--wait=false');
}
