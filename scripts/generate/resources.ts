/** The files that are derived from a CustomResourceDefinition. */
import { dump } from 'js-yaml';
import type { JsonObject } from '../../src/api/custom-resource-definition.ts';

const yamlHeader = '# Generated from src/api by `make generate`; changes belong there.\n';

/** The manifest in crds/, and the chart's copy. */
export function definitionFiles(
  definition: JsonObject,
  plural: string,
  template = `crd-${plural}`,
): readonly (readonly [path: string, content: string])[] {
  return [
    [`crds/quorate.io_${plural}.yaml`, yamlHeader + toYaml(definition)],
    [`charts/quorate/templates/${template}.yaml`, chartTemplate(definition)],
  ];
}

function toYaml(value: unknown): string {
  return dump(value, { lineWidth: 130, noRefs: true });
}

/**
 * The CRD is a template, because Helm never upgrades a `crds/` folder. It is kept when the chart is uninstalled, because deleting
 * it would delete all StorageClusters.
 */
function chartTemplate(definition: JsonObject): string {
  const metadata = '  {{- include "quorate.metadata" (list $ dict (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}';
  const text = toYaml(definition).replace(/^spec:$/m, (line) => `${metadata}\n${line}`);
  return `{{- if .Values.crds.install }}\n${yamlHeader}${text}{{- end }}\n`;
}

interface SchemaNode {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly { readonly type: string }[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly additionalProperties?: SchemaNode;
  readonly items?: SchemaNode;
  readonly required?: readonly string[];
  readonly 'x-kubernetes-validations'?: readonly { readonly message: string }[];
}

export function fieldTables(definition: JsonObject): string {
  const { versions } = definition['spec'] as { versions: readonly { schema: { openAPIV3Schema: SchemaNode } }[] };
  const root = versions[0]?.schema.openAPIV3Schema;
  const repeats = repeatsIn(root ?? {}, '', new Map());
  const table = (part: 'spec' | 'status') => {
    const node = root?.properties?.[part];
    return node === undefined
      ? ''
      : [
          `### ${part}`,
          '',
          '| Field | Type | Default | Description |',
          '| --- | --- | --- | --- |',
          ...rowsOf(node, part, repeats),
          '',
        ].join('\n');
  };
  return [
    table('spec'),
    table('status'),
    '### Validation errors',
    '',
    ...rulesOf(root ?? {}, 'StorageCluster', repeats),
    '',
  ].join('\n');
}

/** A shorter list is easier to read again than to look up. */
const REPEATED_FIELDS_MIN = 4;

/** For each object whose fields were already described, the path of the first one. */
type Repeats = ReadonlyMap<SchemaNode, string>;

function repeatsIn(node: SchemaNode, path: string, seen: Map<string, string>): Repeats {
  const fields = node.properties ?? node.items?.properties ?? {};
  const key = JSON.stringify([fields, node['x-kubernetes-validations']]);
  const [first, own] = [seen.get(key), `${path}${node.items === undefined ? '' : '[]'}`];
  if (first !== undefined && Object.keys(fields).length >= REPEATED_FIELDS_MIN) return new Map([[node, first]]);
  seen.set(key, own);
  return new Map(
    Object.entries(fields).flatMap(([name, child]) => [...repeatsIn(child, own === '' ? name : `${own}.${name}`, seen)]),
  );
}

function rowsOf(node: SchemaNode, path: string, repeats: Repeats): string[] {
  const children = Object.entries(node.properties ?? node.items?.properties ?? {});
  return children.flatMap(([name, child]) => {
    const childPath = `${path}${node.items === undefined ? '' : '[]'}.${name}`;
    const initial =
      child.default === undefined || typeof child.default === 'object'
        ? ''
        : `\`${JSON.stringify(child.default).replaceAll('"', '')}\``;
    const first = repeats.get(child);
    const description = `${child.description ?? ''}${first === undefined ? '' : ` It has the fields of \`${first}\`.`}`;
    const row = `| \`${childPath}\` | ${typeOf(child)} | ${initial} | ${description.replaceAll('|', '\\|').replaceAll('<', '&lt;')} |`;
    return first === undefined ? [row, ...rowsOf(child, childPath, repeats)] : [row];
  });
}

function typeOf(node: SchemaNode): string {
  if (node.enum !== undefined) return node.enum.map((value) => `\`${String(value)}\``).join(', ');
  if (node.anyOf !== undefined) return node.anyOf.map(({ type }) => type).join(' or ');
  if (node.type === 'array') return `list of ${node.items?.type ?? 'object'}`;
  return node.additionalProperties === undefined ? (node.type ?? '') : `map of ${node.additionalProperties.type ?? ''}`;
}

function rulesOf(node: SchemaNode, path: string, repeats: Repeats): string[] {
  if (repeats.has(node)) return [];
  const own = (node['x-kubernetes-validations'] ?? []).map((rule) => `- \`${path}\`: ${rule.message.replaceAll('<', '&lt;')}`);
  const children = Object.entries(node.properties ?? {}).flatMap(([name, child]) =>
    rulesOf(child, path === 'StorageCluster' ? name : `${path}.${name}`, repeats),
  );
  return [...own, ...children];
}
