import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import * as z from 'zod';
import { COMMON_FIELDS, commonFieldTable } from '../../../scripts/generate/fields.ts';
import { CONDITION_TYPES } from '../../../src/api/conditions.ts';
import { customResourceDefinition, structuralSchema } from '../../../src/api/custom-resource-definition.ts';
import { storageClusterStatusSchema } from '../../../src/api/storage-cluster-status.ts';
import { defaultSpec } from '../../../src/api/storage-cluster.ts';

const CRD_FILE = 'crds/quorate.io_storageclusters.yaml';
const CHART_TEMPLATE = 'charts/quorate/templates/crd.yaml';
const RESOURCE_PAGE = 'docs/reference/storagecluster.md';

const root = new URL('../../../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, root), 'utf8');

interface Rule {
  readonly rule: string;
  readonly message?: string;
  readonly fieldPath?: string;
}
interface Node {
  readonly type?: string;
  readonly 'x-kubernetes-int-or-string'?: true;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Node>>;
  readonly additionalProperties?: Node;
  readonly items?: Node;
  readonly required?: readonly string[];
  readonly maxItems?: number;
  readonly maxProperties?: number;
  readonly maxLength?: number;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
  readonly 'x-kubernetes-list-type'?: string;
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-validations'?: readonly Rule[];
}
interface Definition {
  readonly spec: {
    readonly versions: readonly {
      readonly schema: { readonly openAPIV3Schema: Node };
      readonly subresources: unknown;
      readonly additionalPrinterColumns: readonly { readonly name: string; readonly jsonPath: string }[];
    }[];
  };
}

const definition = load(read(CRD_FILE)) as Definition;
const version = definition.spec.versions[0]!;
const schema = version.schema.openAPIV3Schema;

function walk(node: Node, path: string): (readonly [string, Node])[] {
  const children = [
    ...Object.entries(node.properties ?? {}).map(([name, child]) => [`${path}.${name}`, child] as const),
    ...(node.items === undefined ? [] : [[`${path}[]`, node.items] as const]),
    ...(node.additionalProperties === undefined ? [] : [[`${path}{}`, node.additionalProperties] as const]),
  ];
  return [[path, node], ...children.flatMap(([childPath, child]) => walk(child, childPath))];
}
const nodes = walk(schema, '');
const at = (path: string) => nodes.find(([nodePath]) => nodePath === path)![1];

describe('generated files', () => {
  test('the chart contains the same CRD, keeps it when uninstalled, and can omit it', () => {
    const template = read(CHART_TEMPLATE).split('\n');
    expect(template[0]).toBe('{{- if .Values.crds.install }}');
    expect(template.slice(-2)).toEqual(['{{- end }}', '']);
    const metadata = template.findIndex((line) => line.includes('"quorate.metadata"'));
    expect(template.splice(metadata, 1)[0]).toContain('"helm.sh/resource-policy" "keep"');
    const body = template.slice(1, -2).join('\n');
    expect(body).not.toContain('{{');
    expect(load(body)).toEqual(customResourceDefinition());
  });

  test('the CRD has the same defaults as the operator', () => {
    const filled = (node: Node): unknown => {
      if (node.properties === undefined || node.type !== 'object') return node.default;
      const values = Object.entries(node.properties).map(([name, child]) => [name, filled(child)] as const);
      return Object.fromEntries(values.filter(([, value]) => value !== undefined));
    };
    const { securityContext: _, ...podSpec } = (filled(at('.spec')) as { podTemplate: { spec: Record<string, unknown> } })
      .podTemplate.spec;
    const { version: __, ...expected } = defaultSpec();
    expect(podSpec).toEqual(expected.podTemplate.spec);
    expect(filled(at('.spec'))).toMatchObject(expected);
  });

  test('defaults of objects are complete, because the API server validates them unchanged', () => {
    expect(at('.spec.podTemplate').default).toEqual(defaultSpec().podTemplate);
    expect(at('.spec.storage').default).toEqual(defaultSpec().storage);
  });
});

describe('the schema is structural', () => {
  const words = new Set([
    ...[
      'description',
      'type',
      'format',
      'default',
      'enum',
      'minimum',
      'maximum',
      'minLength',
      'maxLength',
      'pattern',
      'minItems',
      'maxItems',
    ],
    ...['maxProperties', 'properties', 'additionalProperties', 'items', 'required', 'x-kubernetes-preserve-unknown-fields'],
    ...['x-kubernetes-list-type', 'x-kubernetes-list-map-keys', 'x-kubernetes-map-type', 'x-kubernetes-validations'],
  ]);

  /** The only form of anyOf that the API server accepts. */
  const integerOrString = { anyOf: [{ type: 'integer' }, { type: 'string' }], 'x-kubernetes-int-or-string': true };
  const takesEither = (node: Node) => node['x-kubernetes-int-or-string'] === true;

  test('the schema has no $ref, const, oneOf or other keywords that the API server rejects', () => {
    for (const [, node] of nodes.filter(([, each]) => takesEither(each))) expect(node).toMatchObject(integerOrString);
    const strangers = nodes.flatMap(([path, node]) =>
      Object.keys(node)
        .filter((word) => !words.has(word) && !(takesEither(node) && word in integerOrString))
        .map((word) => `${path}: ${word}`),
    );
    expect(strangers).toEqual([]);
  });

  test('every node has one type that Kubernetes supports', () => {
    const types = ['object', 'array', 'string', 'integer', 'boolean'];
    const untyped = nodes.filter(([, node]) => !types.includes(node.type ?? '') && !takesEither(node));
    expect(untyped.map(([path]) => path)).toEqual([]);
  });

  test('no node has both properties and additionalProperties; required fields exist and have no default', () => {
    for (const [path, node] of nodes) {
      expect([path, node.properties !== undefined && node.additionalProperties !== undefined]).toEqual([path, false]);
      for (const name of node.required ?? [])
        expect([path, name, node.properties?.[name]?.default]).toEqual([path, name, undefined]);
      expect(Object.keys(node.properties ?? {})).toEqual(expect.arrayContaining([...(node.required ?? [])]));
    }
  });

  test('lists have a maximum length, and their keys are required fields', () => {
    for (const [path, node] of nodes) {
      if (node.type !== 'array') continue;
      expect([path, node.maxItems]).toEqual([path, expect.any(Number)]);
      expect([path, node['x-kubernetes-list-type']]).toEqual([path, expect.stringMatching(/^(atomic|set|map)$/)]);
      const keys = node['x-kubernetes-list-map-keys'] ?? [];
      expect(node.items?.required ?? []).toEqual(expect.arrayContaining([...keys]));
    }
  });

  test('values that rules iterate over or read have a maximum size', () => {
    for (const [path, node] of nodes) {
      if (node['x-kubernetes-validations'] === undefined) continue;
      if (node.additionalProperties !== undefined) expect([path, node.maxProperties]).toEqual([path, expect.any(Number)]);
      if (
        (node.type === 'string' || takesEither(node)) &&
        node['x-kubernetes-validations'].some(({ rule }) => /quantity|matches/i.test(rule))
      ) {
        expect([path, node.maxLength]).toEqual([path, expect.any(Number)]);
      }
    }
  });

  test('metadata only limits the length of the name', () => {
    expect(at('.metadata')).toEqual({ type: 'object', properties: { name: { type: 'string', maxLength: 253 } } });
  });

  test('the generator fails for a zod schema without a structural equivalent', () => {
    expect(() => structuralSchema(z.object({ either: z.union([z.string(), z.int()]) }))).toThrow('anyOf');
    expect(() =>
      structuralSchema(z.object({ tuple: z.templateLiteral(['a', z.int()]).optional(), both: z.xor([z.string(), z.int()]) })),
    ).toThrow();
  });
});

describe('documentation of the resource', () => {
  test('every field has a description that is a sentence', () => {
    const described = nodes.filter(([path]) => !path.startsWith('.metadata') && !path.endsWith('[]') && !path.endsWith('{}'));
    expect(described.length).toBeGreaterThan(90);
    const without = described.filter(([, node]) => !/^[A-Za-z].{10,}[.)]$/.test(node.description ?? ''));
    expect(without.map(([path, node]) => `${path}: ${node.description ?? ''}`)).toEqual([]);
  });

  test('every rule has a message that says what to do, and refers to an existing field', () => {
    for (const [path, node] of nodes) {
      for (const rule of node['x-kubernetes-validations'] ?? []) {
        expect([path, (rule.message ?? '').length > 30, rule.message?.includes('\n')]).toEqual([path, true, false]);
        if (rule.fieldPath !== undefined) expect(nodes.map(([nodePath]) => nodePath)).toContain(`${path}${rule.fieldPath}`);
      }
    }
  });

  test('docs/reference/storagecluster.md describes every field of the spec, or names it in the row of its parent', () => {
    const rows = new Map(
      [...read(RESOURCE_PAGE).matchAll(/^\| `([^`]+)`[^|]*\|(.*)$/gm)].map(([, path = '', text = '']) => [path, text]),
    );
    const isDescribed = (field: string): boolean =>
      rows.has(field) ||
      [...rows].some(([path, text]) => {
        if (!field.startsWith(`${path}.`) && !field.startsWith(`${path}[].`)) return false;
        const rest = field.slice(path.length).replace(/^(\[\])?\./, '');
        const [, first] = /It has the fields of `([^`]+)`/.exec(text) ?? [];
        return first === undefined ? text.includes(`\`${rest.replace(/[.[].*/, '')}\``) : isDescribed(`${first}.${rest}`);
      });
    const leaves = nodes
      .filter(([path, node]) => path.startsWith('.spec.') && !/(\[\]|\{\})$/.test(path) && !(node.items ?? node).properties)
      .map(([path]) => path.slice('.spec.'.length));
    expect(leaves.filter((field) => !isDescribed(field))).toEqual(['limits.maxDataBytes', 'limits.maxClients']);
  });

  test('the page starts with 25 common fields, and each exists in the schema', () => {
    expect(new Set(COMMON_FIELDS).size).toBe(25);
    expect(COMMON_FIELDS.filter((field) => !nodes.some(([path]) => path === `.spec.${field}`))).toEqual([]);
  });

  test('the generator fails for a common field that the schema lacks', () => {
    expect(() => commonFieldTable(customResourceDefinition(), ['storage.sise'])).toThrow('spec.storage.sise');
  });
});

describe('printed columns and subresources', () => {
  test('kubectl get shows READY LEADER TERM QUORUM VERSION PHASE OBSERVED AGE from existing fields', () => {
    expect(version.additionalPrinterColumns.map(({ name }) => name.toUpperCase())).toEqual([
      ...['READY', 'LEADER', 'TERM', 'QUORUM', 'VERSION', 'PHASE', 'OBSERVED', 'AGE'],
      ...['VOLUME%', 'DATA%', 'HITS%', 'WAIT%'],
    ]);
    for (const { jsonPath } of version.additionalPrinterColumns.filter(({ name }) => name !== 'Age')) {
      expect(nodes.map(([path]) => path)).toContain(jsonPath);
    }
  });

  test('status and scale are subresources of existing fields', () => {
    expect(version.subresources).toEqual({
      status: {},
      scale: {
        specReplicasPath: '.spec.replicas',
        statusReplicasPath: '.status.replicas',
        labelSelectorPath: '.status.selector',
      },
    });
    expect(['.spec.replicas', '.status.replicas', '.status.selector'].map((path) => at(path).type)).toEqual([
      'integer',
      'integer',
      'string',
    ]);
  });

  test('S20: the status schema has room for every condition', () => {
    const conditions = CONDITION_TYPES.map((type) => ({
      ...{
        type,
        status: 'Unknown',
        reason: 'NotObserved',
        message: '',
        lastTransitionTime: '2026-01-01T00:00:00Z',
        observedGeneration: 1,
      },
    }));
    expect(storageClusterStatusSchema.safeParse({ conditions }).success).toBe(true);
  });
});

describe('essential rules', () => {
  const rules = nodes.flatMap(([path, node]) => (node['x-kubernetes-validations'] ?? []).map(({ rule }) => `${path}: ${rule}`));
  test.each([
    ['S7: replicas 0 is rejected', '.spec.replicas: self != 0'],
    ['an even number of voters is rejected', '.spec.replicas: self == 0 || self in [1, 3, 5, 7]'],
    [
      'only protocols of this version',
      ".spec.replication.protocol: self in ['Raft', 'MultiPaxos', 'ThreePhaseCommit', 'PrimaryReplica']",
    ],
    ['auth.enabled cannot be changed', '.spec.auth.enabled: self == oldSelf'],
    [
      'S17: a volume has a minimum size',
      ".spec.storage.size: !isQuantity(self) || quantity(self).compareTo(quantity('1Gi')) >= 0",
    ],
  ])('%s', (_claim, rule) => {
    expect(rules).toContainEqual(rule);
  });
});
