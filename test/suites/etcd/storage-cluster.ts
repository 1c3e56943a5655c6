/** A StorageCluster on the development cluster, set up for a Kubernetes API server as in docs/guides/etcd.md. */
import { setTimeout as sleep } from 'node:timers/promises';
import { issueAuthority, issueCertificate } from '../../../src/system/tls/issue.ts';
import type { Kubernetes } from '../../scenarios/kubernetes.ts';
import { TestCluster } from '../../scenarios/test-cluster.ts';
import { operatedDevcluster } from '../../support/operated-devcluster.ts';
import { eventually } from '../../support/system.ts';
import { secretData } from '../../support/tls.ts';
import { run } from './suite.ts';
import type { Suite } from './suite.ts';
import { VERSION } from '../../support/versions.ts';

const USER = 'kube-apiserver-etcd-client';
export const MEMBERS = ['orders-shard-0-0', 'orders-shard-0-1', 'orders-shard-0-2'];

export async function startStorageCluster(suite: Suite) {
  const { devcluster, stop } = await operatedDevcluster();
  suite.cleanups.push(stop);
  const kubectl = async (words: readonly string[], input = ''): Promise<string> => {
    const options = ['--kubeconfig', devcluster.kubeconfigFile, `--cache-dir=${suite.folder}`];
    const { ok, output } = await run(suite.tool('kubectl'), [...options, ...words], { input });
    if (!ok) throw new Error(output);
    return output;
  };
  const kubernetes: Partial<Kubernetes> = {
    kubectl: async (...words) => kubectl(words),
    async apply(object) {
      await kubectl(['apply', '-f', '-'], JSON.stringify(object));
    },
    nodePortHosts: async () => ['127.0.0.1'],
    describe: async () => kubectl(['get', 'stc,pods', '-A', '-o', 'yaml']),
  };
  const cluster = new TestCluster(kubernetes as Kubernetes, 'default', 'orders');
  const authority = issueAuthority(Date.now());
  const metadata = { name: 'etcd-client-ca', namespace: 'default' };
  await cluster.kubernetes.apply({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    data: secretData({ 'ca.crt': authority.certificate }),
  });
  await cluster.create({
    version: VERSION,
    interfaces: { etcd: { enabled: true, clientCASecretName: metadata.name } },
    tls: { clients: 'Require' },
    users: [{ name: USER, rules: '~* +get +set +del' }],
  });
  await cluster.ready(MEMBERS.length);
  const { spec } = await cluster.object<{ readonly spec: { readonly selector: object } }>('service', cluster.name);
  const [address] = await cluster.exposePort('orders-etcd', spec.selector, { name: 'etcd', port: 2379 });
  const processOf = (member: string): number | undefined => devcluster.processes().find(({ pod }) => pod === member)?.pid;
  return {
    cluster,
    url: `https://${address!.host}:${address!.port}`,
    client: issueCertificate(authority, [USER], Date.now(), undefined, USER),
    metricsOf: async (member: string) =>
      kubectl(['get', '--raw', `/api/v1/namespaces/default/pods/${member}:8080/proxy/metrics`]),
    /** Resolves when the members have restarted and the cluster is ready again. */
    async kill(...members: readonly string[]): Promise<void> {
      const killed = members.map(processOf);
      for (const pid of killed) process.kill(pid!, 'SIGKILL');
      await eventually('the members restart', () => members.map(processOf).every((pid) => pid && !killed.includes(pid)));
      // The status may still be from before the kill.
      await sleep(3000);
      await cluster.ready(MEMBERS.length);
    },
  };
}
