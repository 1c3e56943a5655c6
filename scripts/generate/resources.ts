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
  const table = (part: 'spec' | 'status') => {
    const node = root?.properties?.[part];
    return node === undefined
      ? ''
      : [
          `### ${part}`,
          '',
          '| Field | Type | Default | Description |',
          '| --- | --- | --- | --- |',
          ...rowsOf(node, part),
          '',
        ].join('\n');
  };
  return [table('spec'), table('status'), '### Validation errors', '', ...rulesOf(root ?? {}, 'StorageCluster'), ''].join('\n');
}

function rowsOf(node: SchemaNode, path: string): string[] {
  const children = Object.entries(node.properties ?? node.items?.properties ?? {});
  return children.flatMap(([name, child]) => {
    const childPath = `${path}${node.items === undefined ? '' : '[]'}.${name}`;
    const initial =
      child.default === undefined || typeof child.default === 'object'
        ? ''
        : `\`${JSON.stringify(child.default).replaceAll('"', '')}\``;
    const row = `| \`${childPath}\` | ${typeOf(child)} | ${initial} | ${(child.description ?? '').replaceAll('|', '\\|').replaceAll('<', '&lt;')} |`;
    return [row, ...rowsOf(child, childPath)];
  });
}

function typeOf(node: SchemaNode): string {
  if (node.enum !== undefined) return node.enum.map((value) => `\`${String(value)}\``).join(', ');
  if (node.anyOf !== undefined) return node.anyOf.map(({ type }) => type).join(' or ');
  if (node.type === 'array') return `list of ${node.items?.type ?? 'object'}`;
  return node.additionalProperties === undefined ? (node.type ?? '') : `map of ${node.additionalProperties.type ?? ''}`;
}

function rulesOf(node: SchemaNode, path: string): string[] {
  const own = (node['x-kubernetes-validations'] ?? []).map((rule) => `- \`${path}\`: ${rule.message.replaceAll('<', '&lt;')}`);
  const children = Object.entries(node.properties ?? {}).flatMap(([name, child]) =>
    rulesOf(child, path === 'StorageCluster' ? name : `${path}.${name}`),
  );
  return [...own, ...children];
}
