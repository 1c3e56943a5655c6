/** Tests the chart with Helm itself: lint, the rendered objects for common values, and the values that it rejects. */
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { HELM_ARGUMENTS, objectsOf } from '../../scripts/chart-manifests.mjs';
import chart from '../../src/devcluster/session/chart-manifests.json' with { type: 'json' };
import { VERSION } from '../support/versions.ts';

const CHART = 'charts/quorate';
const HELM_TIMEOUT_MS = 60_000;
/** Helm renders without a cluster, so the chart needs to be told the Kubernetes version. */
const KUBE_VERSION = '1.34.0';

interface Manifest {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly rules?: readonly {
    readonly resources: readonly string[];
    readonly verbs: readonly string[];
    readonly resourceNames?: readonly string[];
  }[];
  readonly spec?: unknown;
}
interface Container {
  readonly image: string;
  readonly args: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly securityContext: unknown;
}

function helm(...args: readonly string[]): { readonly code: number | null; readonly text: string } {
  const ran = spawnSync('helm', [...args], { encoding: 'utf8', timeout: HELM_TIMEOUT_MS });
  return { code: ran.status, text: ran.status === 0 ? ran.stdout : `${ran.stdout}${ran.stderr}` };
}

function render(...values: readonly string[]): Manifest[] {
  const sets = values.flatMap((value) => ['--set', value]);
  const { code, text } = helm(
    'template',
    'quorate',
    CHART,
    '--namespace',
    'quorate-system',
    '--kube-version',
    KUBE_VERSION,
    ...sets,
  );
  expect([code, text]).toEqual([0, expect.any(String)]);
  return loadAll(text).filter((document) => document !== null && document !== undefined) as Manifest[];
}

const find = (manifests: readonly Manifest[], kind: string, name?: string) =>
  manifests.find((manifest) => manifest.kind === kind && (name === undefined || manifest.metadata.name === name))!;
const podOf = (manifest: Manifest) =>
  (manifest.spec as { template: { spec: { containers: readonly Container[] } & Record<string, unknown> } }).template.spec;

test('`helm lint --strict` finds nothing', () => {
  expect(helm('lint', '--strict', CHART)).toEqual({ code: 0, text: expect.stringContaining('0 chart(s) failed') });
});

test('`quorate-dev` installs the same objects without Helm', () => {
  const { code, text } = helm(...HELM_ARGUMENTS);
  expect(code).toBe(0);
  expect(chart.objects).toEqual(objectsOf(text));
  expect(HELM_ARGUMENTS).toContain(KUBE_VERSION);
});

test('a parent chart can set `enabled`, and a registry for the operator and the members', () => {
  const values = ['enabled=true', 'global.imageRegistry=mirror.example', 'nodeImage.repository=registry.example:5000/shop/node'];
  const [container] = podOf(find(render(...values), 'Deployment')).containers;
  expect(container?.image).toBe(`mirror.example/quorate:${VERSION}`);
  expect(container?.env).toContainEqual({ name: 'QUORATE_IMAGE_REPOSITORY', value: 'mirror.example/shop/node' });
});

test.each([0, 2])('`replicaCount` sets the number of operators: %d', (replicas) => {
  expect(find(render(`replicaCount=${replicas}`), 'Deployment').spec).toMatchObject({ replicas });
});

test('every object and pod gets the common labels and annotations, which replace none of its own', () => {
  const optional = ['metrics.monitors', 'metrics.alerts', 'metrics.dashboard', 'networkPolicy'].map(
    (name) => `${name}.create=true`,
  );
  const manifests = render(
    'commonLabels.team=a,commonLabels.app\\.kubernetes\\.io/name=b,commonAnnotations.owner=c',
    ...optional,
  );
  const metadata = { labels: { team: 'a', 'app.kubernetes.io/name': 'quorate' }, annotations: { owner: 'c' } };
  for (const manifest of manifests) expect(manifest).toMatchObject({ metadata });
  expect(find(manifests, 'Deployment').spec).toMatchObject({ template: { metadata } });
});

test('the PodMonitor selects no archivers, which have no metrics', () => {
  expect(find(render('metrics.monitors.create=true'), 'PodMonitor').spec).toMatchObject({
    selector: { matchLabels: { 'app.kubernetes.io/component': 'storage' } },
  });
});

describe('restricted platforms', () => {
  test('without cluster-wide permissions, every object is in a namespace', () => {
    const manifests = render('rbac.clusterWide=false', 'crds.install=false', 'watchNamespaces={quorate-system}');
    const installed = manifests.map(({ metadata }) => metadata.namespace);
    expect(new Set(installed)).toEqual(new Set(['quorate-system']));
    expect(find(manifests, 'Role', 'quorate-system-quorate').rules?.flatMap(({ resources }) => resources)).toContain('pods');
    expect(helm(...HELM_ARGUMENTS, '--set', 'rbac.clusterWide=false')).toEqual({
      code: 1,
      text: expect.stringContaining('needs watchNamespaces'),
    });
  });

  test.each([
    ['auto', 'security.openshift.io/v1', true],
    ['auto', 'example.com/v1', false],
    ['true', 'example.com/v1', true],
    ['false', 'security.openshift.io/v1', false],
  ])('with openshift=%s and the API %s, the operator is set up for OpenShift: %s', (value, api, expected) => {
    const { code, text } = helm(...HELM_ARGUMENTS, '--set', `openshift=${value},crds.install=false`, '--api-versions', api);
    expect([code, text.includes('QUORATE_OPENSHIFT')]).toEqual([0, expected]);
    expect(text).not.toMatch(/runAsUser|runAsGroup|fsGroup/);
  });

  test('podSecurityContext and networkPolicy.from add to the defaults', () => {
    const manifests = render(
      'podSecurityContext.runAsUser=7',
      'networkPolicy.create=true',
      'networkPolicy.from[0].ipBlock.cidr=192.0.2.0/24',
    );
    expect(podOf(find(manifests, 'Deployment'))['securityContext']).toMatchObject({ runAsUser: 7, runAsNonRoot: true });
    expect(find(manifests, 'NetworkPolicy').spec).toMatchObject({
      ingress: [{ from: [{ podSelector: {} }, { ipBlock: { cidr: '192.0.2.0/24' } }] }],
    });
  });
});

describe('rendered objects', () => {
  test('by default, the chart installs one operator for all namespaces, its CRD, permissions and Service', () => {
    const manifests = render();
    expect(manifests.map(({ kind, metadata }) => `${kind} ${metadata.name}`).sort()).toEqual([
      'ClusterRole quorate-system-quorate',
      'ClusterRole quorate-system-quorate-edit',
      'ClusterRole quorate-system-quorate-view',
      'ClusterRoleBinding quorate-system-quorate',
      'CustomResourceDefinition backups.quorate.io',
      'CustomResourceDefinition scheduledbackups.quorate.io',
      'CustomResourceDefinition storageclusters.quorate.io',
      'CustomResourceDefinition storageshards.quorate.io',
      'Deployment quorate',
      'Pod quorate-test-readyz',
      'Role quorate-lease',
      'RoleBinding quorate-lease',
      'Service quorate',
      'ServiceAccount quorate',
      'ValidatingAdmissionPolicy quorate-system-quorate-deletion-protection',
      'ValidatingAdmissionPolicyBinding quorate-system-quorate-deletion-protection',
    ]);
    expect(find(manifests, 'CustomResourceDefinition').metadata.annotations).toEqual({ 'helm.sh/resource-policy': 'keep' });
    expect(find(manifests, 'Deployment').spec).toMatchObject({ replicas: 1 });
  });

  test('the operator and the test pod meet the restricted Pod Security Standard, with a read-only root', () => {
    const manifests = render();
    const pods = [podOf(find(manifests, 'Deployment')), find(manifests, 'Pod').spec as ReturnType<typeof podOf>];
    for (const pod of pods) {
      expect(pod['securityContext']).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } });
      for (const container of pod.containers) {
        expect(container.securityContext).toEqual({
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          runAsNonRoot: true,
          capabilities: { drop: ['ALL'] },
          seccompProfile: { type: 'RuntimeDefault' },
        });
      }
    }
  });

  test("the console gets no token of the operator, is exposed only with TLS, and serves the alerts' runbooks", () => {
    const values = ['console.enabled=true', 'console.hosts={q.example}', 'metrics.alerts.create=true'];
    const manifests = render(...values, 'console.tlsSecretName=certificate');
    expect(podOf(find(manifests, 'Deployment')).containers[1]).toMatchObject({
      args: ['console-server', '--tls-folder=/tls', '--host=q.example'],
      volumeMounts: [
        { name: 'api-server-ca', mountPath: '/var/run/secrets/kubernetes.io/serviceaccount' },
        { mountPath: '/tls' },
      ],
    });
    expect(JSON.stringify(find(manifests, 'PrometheusRule'))).toContain('https://q.example/runbooks#quoratefull');
    expect(find(manifests, 'Service').spec).toMatchObject({ ports: [{ port: 8080 }, { port: 8642 }] });
    expect(find(render('console.enabled=true'), 'Service').spec).toMatchObject({ ports: [{ port: 8080 }] });
    expect(helm('template', CHART, '--kube-version', KUBE_VERSION, '--set', values.join()).text).toContain(
      'needs console.tlsSecretName',
    );
  });

  test('members use the image repository of the operator, unless another one is set', () => {
    const repositoryFor = (...values: readonly string[]) =>
      podOf(find(render(...values), 'Deployment')).containers[0]!.env!.find(({ name }) => name === 'QUORATE_IMAGE_REPOSITORY')!
        .value;
    expect(repositoryFor()).toBe('quorate');
    expect(repositoryFor('image.repository=registry.example/q')).toBe('registry.example/q');
    expect(repositoryFor('image.repository=registry.example/q', 'nodeImage.repository=mirror/q')).toBe('mirror/q');
  });

  test('the image has the version of the chart, unless a tag is set', () => {
    expect(podOf(find(render(), 'Deployment')).containers[0]).toMatchObject({ image: `quorate:${VERSION}`, args: ['operator'] });
    expect(podOf(find(render('image.tag=9.9.9'), 'Deployment')).containers[0]!.image).toBe('quorate:9.9.9');
    const digest = `sha256:${'0a'.repeat(32)}`;
    expect(podOf(find(render(`image.digest=${digest}`), 'Deployment')).containers[0]!.image).toBe(`quorate@${digest}`);
  });

  test('whoever has the role view, edit or admin in a namespace can do the same with its StorageClusters', () => {
    const manifests = render();
    const granted = (role: string) =>
      manifests
        .filter(({ metadata }) => metadata.labels?.[`rbac.authorization.k8s.io/aggregate-to-${role}`] === 'true')
        .flatMap(({ rules = [] }) => rules.filter(({ resources }) => resources.includes('storageclusters')))
        .flatMap(({ verbs }) => verbs);
    expect(granted('view')).toEqual(['get', 'list', 'watch']);
    expect(granted('edit')).toEqual(expect.arrayContaining(['get', 'create', 'patch', 'delete']));
    expect(granted('admin')).toEqual(granted('edit'));
  });

  test('with metrics.*.create, the chart installs monitors, alerts and a dashboard', () => {
    const all = ['monitors', 'alerts', 'dashboard'].map((name) => `metrics.${name}.create=true`);
    const manifests = render(...all, 'metrics.monitors.labels.release=prometheus', 'metrics.monitors.interval=30s');
    expect(find(manifests, 'ServiceMonitor').metadata.labels).toMatchObject({ release: 'prometheus' });
    expect(find(manifests, 'PodMonitor').spec).toMatchObject({ podMetricsEndpoints: [{ port: 'http', interval: '30s' }] });
    expect(find(manifests, 'PrometheusRule').spec).toMatchObject({ groups: [{ name: 'quorate' }] });
    const { data } = find(manifests, 'ConfigMap') as Manifest & { readonly data: Readonly<Record<string, string>> };
    expect(JSON.parse(data['quorate.json'] ?? '')).toMatchObject({ title: 'Quorate' });
  });

  test('with watchNamespaces, the cluster-wide permissions only cover nodes, volumes, namespaces, classes and leases', () => {
    const manifests = render('watchNamespaces={red,blue}');
    const roles = manifests.filter(({ kind, metadata }) => kind === 'Role' && metadata.name === 'quorate-system-quorate');
    expect(roles.map(({ metadata }) => metadata.namespace)).toEqual(['red', 'blue']);
    expect(find(manifests, 'ClusterRole').rules!.flatMap(({ resources }) => resources)).toEqual([
      'nodes',
      'persistentvolumes',
      'namespaces',
      'storageclasses',
      'leases',
    ]);
    const environment = podOf(find(manifests, 'Deployment')).containers[0]!.env;
    expect(environment).toContainEqual({ name: 'QUORATE_WATCH_NAMESPACES', value: 'red,blue' });
    expect(manifests.filter(({ kind }) => kind === 'RoleBinding')).toHaveLength(3);
  });

  test('the operator can only change its own Lease', () => {
    const rules = find(render('fullnameOverride=other'), 'Role', 'other-lease').rules;
    expect(rules).toEqual([
      { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['create'] },
      { apiGroups: ['coordination.k8s.io'], resources: ['leases'], resourceNames: ['other'], verbs: ['get', 'patch'] },
    ]);
  });

  test.each([
    ['crds.install=false', 'CustomResourceDefinition'],
    ['rbac.create=false', 'ClusterRole'],
    ['serviceAccount.create=false', 'ServiceAccount'],
    ['deletionProtection.install=false', 'ValidatingAdmissionPolicy'],
  ])('%s omits the %s', (value, kind) => {
    expect(render().map((manifest) => manifest.kind)).toContain(kind);
    expect(render(value).map((manifest) => manifest.kind)).not.toContain(kind);
  });

  test('values for the pod are applied', () => {
    const pod = podOf(
      find(
        render(
          'nodeSelector.disk=ssd',
          'tolerations[0].operator=Exists',
          'priorityClassName=high',
          'imagePullSecrets[0].name=pull',
          'extraEnv[0].name=HTTPS_PROXY',
          'extraEnv[0].value=http://proxy',
        ),
        'Deployment',
      ),
    );
    expect(pod).toMatchObject({
      nodeSelector: { disk: 'ssd' },
      tolerations: [{ operator: 'Exists' }],
      priorityClassName: 'high',
      imagePullSecrets: [{ name: 'pull' }],
    });
    expect(pod.containers[0]!.env).toContainEqual({ name: 'HTTPS_PROXY', value: 'http://proxy' });
  });
});

describe('invalid values', () => {
  test.each([
    ['replica=2', "'replica' not allowed"],
    ['replicaCount=many', '/replicaCount'],
    ['logLevel=loud', '/logLevel'],
    ['image.repository=', '/image/repository'],
    ['image.pullPolicy=Sometimes', '/image/pullPolicy'],
    ['watchNamespaces={Not_A_Name}', '/watchNamespaces/0'],
    ['crds.install=perhaps', '/crds/install'],
    ['deletionProtection.install=perhaps', '/deletionProtection/install'],
  ])('%s: the error names the value', (value, message) => {
    const outcome = helm('template', 'quorate', CHART, '--kube-version', KUBE_VERSION, '--set', value);
    expect(outcome).toEqual({ code: 1, text: expect.stringContaining(message) });
  });

  test('no admission policy is rendered for Kubernetes versions without them', () => {
    const { text } = helm('template', 'quorate', CHART, '--kube-version', '1.29.0');
    expect(text).toContain('kind: Deployment');
    expect(text).not.toContain('ValidatingAdmissionPolicy');
  });

  test("a Kubernetes version too old for the CRD's validation rules is rejected", () => {
    const outcome = helm('template', 'quorate', CHART, '--kube-version', '1.28.0');
    expect(outcome).toEqual({ code: 1, text: expect.stringContaining('chart requires kubeVersion') });
  });
});
