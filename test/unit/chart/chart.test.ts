import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';

const chart = new URL('../../../charts/quorate/', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, chart), 'utf8');

interface PolicyRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

/** Returns the parsed body of a named template, which must be plain YAML without template expressions. */
function plainTemplate(name: string): unknown {
  const [, after] = read('templates/_helpers.tpl').split(`{{- define "${name}" -}}`);
  const body = after!.split('{{- end -}}')[0]!;
  expect(body).not.toContain('{{');
  return load(body);
}

const verbsOf = (rules: readonly PolicyRule[]) =>
  Object.fromEntries(
    rules.flatMap((rule) =>
      rule.apiGroups.flatMap((group) => rule.resources.map((resource) => [`${group}/${resource}`, rule.verbs])),
    ),
  );

describe('the operator has minimal permissions', () => {
  const namespaced = plainTemplate('quorate.namespacedRules') as readonly PolicyRule[];
  const clusterWide = plainTemplate('quorate.clusterRules') as readonly PolicyRule[];

  test('in the namespaces of clusters, the operator has exactly these permissions', () => {
    expect(verbsOf(namespaced)).toEqual({
      'quorate.io/storageclusters': ['get', 'list', 'watch'],
      'quorate.io/backups': ['list', 'watch', 'create', 'delete'],
      'quorate.io/backups/status': ['patch'],
      'quorate.io/storageshards': ['list', 'watch', 'create', 'patch', 'delete'],
      'quorate.io/storageshards/status': ['patch'],
      'quorate.io/scheduledbackups': ['list', 'watch'],
      'quorate.io/scheduledbackups/status': ['patch'],
      'apps/deployments': ['get', 'list', 'watch', 'create', 'patch', 'delete'],
      'quorate.io/storageclusters/status': ['patch'],
      'quorate.io/storageclusters/finalizers': ['update'],
      'apps/statefulsets': ['get', 'list', 'watch', 'create', 'patch', 'delete'],
      'apps/controllerrevisions': ['get'],
      '/pods': ['list', 'watch', 'patch', 'delete'],
      '/pods/eviction': ['create'],
      '/pods/resize': ['patch'],
      '/persistentvolumeclaims': ['get', 'list', 'watch', 'create', 'patch', 'delete'],
      '/services': ['get', 'list', 'watch', 'create', 'patch', 'delete'],
      '/secrets': ['get', 'create', 'patch', 'delete'],
      'policy/poddisruptionbudgets': ['get', 'list', 'watch', 'create', 'patch', 'delete'],
      'networking.k8s.io/networkpolicies': ['get', 'list', 'watch', 'create', 'patch', 'delete'],
      'cert-manager.io/certificates': ['get', 'create', 'patch', 'delete'],
      'events.k8s.io/events': ['create', 'list', 'patch'],
    });
  });

  test('S9: cluster-wide, it reads nodes, namespaces, volumes, classes and Leases, and can patch volumes', () => {
    expect(verbsOf(clusterWide)).toEqual({
      '/nodes': ['get', 'list'],
      '/namespaces': ['get'],
      '/persistentvolumes': ['get', 'list', 'patch'],
      'storage.k8s.io/storageclasses': ['get'],
      'coordination.k8s.io/leases': ['get'],
    });
  });

  test('S4: it cannot delete a cluster or a volume, and cannot list Secrets', () => {
    const verbs = verbsOf([...namespaced, ...clusterWide]);
    expect(verbs['quorate.io/storageclusters']).not.toContain('delete');
    expect(verbs['/persistentvolumes']).not.toContain('delete');
    expect(verbs['/secrets']).not.toEqual(expect.arrayContaining([expect.stringMatching(/list|watch/)]));
  });

  test('no rule has a wildcard', () => {
    for (const rule of [...namespaced, ...clusterWide]) {
      expect([...rule.apiGroups, ...rule.resources, ...rule.verbs]).not.toContain('*');
    }
  });
});

test('there are no webhooks, because an expired certificate would block writes', () => {
  const text = readdirSync(new URL('templates/', chart))
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => read(`templates/${name}`))
    .join('\n');
  expect(text).toContain('kind: ValidatingAdmissionPolicy');
  expect(text).not.toMatch(/WebhookConfiguration|conversion:\s*$|strategy: Webhook/m);
});

describe('values', () => {
  const values = load(read('values.yaml')) as Record<string, unknown>;
  const schema = JSON.parse(read('values.schema.json')) as SchemaNode;

  interface SchemaNode {
    readonly properties?: Readonly<Record<string, SchemaNode>>;
    readonly description?: string;
    readonly $ref?: string;
    readonly additionalProperties?: unknown;
  }

  const isObject = (value: unknown): value is Record<string, unknown> =>
    typeof value === 'object' && value !== null && !Array.isArray(value);

  /** Paths of the values that users of the chart can set. */
  function leaves(value: Record<string, unknown>, node: SchemaNode, path: readonly string[] = []): string[][] {
    return Object.entries(value).flatMap(([key, child]) => {
      const childNode = node.properties?.[key];
      expect([...path, key, childNode !== undefined]).toEqual([...path, key, true]);
      const isGroup = isObject(child) && childNode?.properties !== undefined && childNode.description === undefined;
      return isGroup ? leaves(child, childNode, [...path, key]) : [[...path, key]];
    });
  }

  test('the schema contains every value, rejects unknown ones, and each has a default', () => {
    const paths = leaves(values, schema);
    expect(paths.length).toBeGreaterThan(15);
    expect(schema.additionalProperties).toBe(false);
    expect(Object.keys(schema.properties ?? {}).filter((key) => !['enabled', 'replicas'].includes(key))).toEqual(
      expect.arrayContaining(Object.keys(values)),
    );
    expect(Object.keys(values)).toEqual(
      expect.arrayContaining(Object.keys(schema.properties ?? {}).filter((key) => !['enabled', 'replicas'].includes(key))),
    );
  });

  test('every value is documented in values.yaml and in the README', () => {
    const lines = read('values.yaml').split('\n');
    for (const path of leaves(values, schema)) {
      const key = path.at(-1)!;
      const indent = '  '.repeat(path.length - 1);
      const candidates = lines.flatMap((line, index) => (line.startsWith(`${indent}${key}:`) ? [lines[index - 1]] : []));
      expect([path.join('.'), candidates.some((line) => line?.startsWith(`${indent}# -- `))]).toEqual([path.join('.'), true]);
      expect(read('README.md')).toContain(`\`${path.join('.')}\``);
    }
  });

  test('the templates use every value, and no others', () => {
    const templates = [
      ...readdirSync(new URL('templates/', chart)).filter((name) => /\.(yaml|tpl|txt)$/.test(name)),
      'tests/readyz.yaml',
    ];
    const text = templates.map((name) => read(`templates/${name}`)).join('\n');
    const used = new Set([...text.matchAll(/\.Values\.([A-Za-z.]+)/g)].map((match) => match[1]));
    expect([...used].sort()).toEqual(
      leaves(values, schema)
        .map((path) => path.join('.'))
        .sort(),
    );
  });
});

describe('the chart', () => {
  test('the chart and the project have the same version', () => {
    const { version } = JSON.parse(readFileSync(new URL('../../package.json', chart), 'utf8')) as { version: string };
    expect(load(read('Chart.yaml'))).toMatchObject({ apiVersion: 'v2', name: 'quorate', version, appVersion: version });
  });

  test('there is no crds/ folder, because Helm never upgrades it', () => {
    expect(readdirSync(chart)).not.toContain('crds');
  });
});
