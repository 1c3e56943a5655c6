/** The reference of a resource's spec, from its CustomResourceDefinition. The status is left to `kubectl explain`. */
import type { JsonObject } from '../../src/api/custom-resource-definition.ts';
import { table } from './markdown.ts';

/** The fields of a StorageCluster that most users need, in the order of the page. */
export const COMMON_FIELDS: readonly string[] = [
  'version',
  'image',
  'replicas',
  'shards',
  'storage.size',
  'storage.storageClassName',
  'storage.retention.whenDeleted',
  'podTemplate.spec.resources.limits.memory',
  'podTemplate.spec.resources.requests.cpu',
  'podTemplate.spec.topologySpreadConstraints',
  'replication.reads',
  'replication.preferredLeaderZone',
  'eviction.policy',
  'auth.passwordSecretRef',
  'users[].name',
  'users[].rules',
  'tls.clients',
  'networkPolicy.clients',
  'service.type',
  'backup.storage.s3.bucket',
  'backup.storage.s3.credentialsSecret',
  'backup.recoveryWindow',
  'restoreFrom',
  'adoptClusterId',
  'hibernate',
];

/** Types of Kubernetes and identities of clouds, which get one row that names their fields. */
const EMBEDDED =
  /^(networkPolicy\.(clients|monitoring)|service\.leader|tls\.issuerRef|backup\.resources)$|Identity$|\.tolerations$|^podTemplate\.(metadata|spec\.(imagePullSecrets|securityContext|env|volumes|volumeMounts|initContainers|sidecars))$/;
/** Only stored resources of early releases have these names. */
const FORMER_NAMES: ReadonlySet<string> = new Set(['limits.maxDataBytes', 'limits.maxClients']);
/** A group gets no row if its description is no more than a title for the rows of its fields. */
const TITLE = /^(\S+ ){0,9}\S+$/;

/** Rules that the description of their field, or the text of the page, already states. */
const STATED =
  /^(not a valid quantity|a size this large|replicas must|replication\.protocol must|version must|set either spec\.version|adoptClusterId must|spec\.adoptClusterId|eviction\.prefixes|auth\.enabled cannot|interfaces\.s3 cannot be disabled)|needs the type|with sites\.peer\.archive/;

interface Rule {
  readonly rule: string;
  readonly message: string;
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
  readonly 'x-kubernetes-validations'?: readonly Rule[];
}

interface Field {
  /** Below `spec`. */
  readonly path: string;
  readonly node: SchemaNode;
  /** Stands in for the rows of its own fields. */
  readonly summary?: string;
}

/** The rows of these fields. Throws if the schema lacks one. */
export function commonFieldTable(definition: JsonObject, paths: readonly string[]): string {
  const fields = fieldsOf(specOf(definition), '', new Map());
  return tableOf(
    paths.map((path) => {
      const field = fields.find((each) => each.path === path);
      if (field === undefined) throw new Error(`spec.${path} is listed as a common field, but the schema has no such field`);
      return field;
    }),
  );
}

export function fieldTable(definition: JsonObject, except: readonly string[] = []): string {
  const isTitle = ({ node, summary }: Field): boolean =>
    summary === undefined && node.properties !== undefined && TITLE.test(node.description ?? '');
  return tableOf(fieldsOf(specOf(definition), '', new Map()).filter((field) => !except.includes(field.path) && !isTitle(field)));
}

/** Each rule once, without its reason. Leaves out rules that depend on an earlier release. */
export function validationErrors(definition: JsonObject): string {
  const spec = specOf(definition);
  const fields: readonly Field[] = [
    { path: '', node: rootOf(definition) },
    { path: '', node: spec },
    ...fieldsOf(spec, '', new Map()),
  ];
  const pathsByMessage = new Map<string, readonly string[]>();
  for (const { path, node } of fields) {
    for (const { rule, message } of node['x-kubernetes-validations'] ?? []) {
      if (STATED.test(message) || rule.includes("self.version.matches('^0[.]")) continue;
      const demand = message.replace(/: [a-z\d].*/, '');
      pathsByMessage.set(demand, [...new Set([...(pathsByMessage.get(demand) ?? []), path])]);
    }
  }
  const lines = [...pathsByMessage].map(([message, paths]) => {
    const places = paths
      .filter((path) => paths.length > 1 || !message.includes(path.replace(/.*\./, '')))
      .map((path) => `\`${path}\``);
    return `- ${places.length === 0 ? '' : `${places.join(', ')}: `}${escaped(message)}\n`;
  });
  return lines.join('');
}

function rootOf(definition: JsonObject): SchemaNode {
  const { versions } = definition['spec'] as { versions: readonly { schema: { openAPIV3Schema: SchemaNode } }[] };
  return versions[0]?.schema.openAPIV3Schema ?? {};
}

function specOf(definition: JsonObject): SchemaNode {
  return rootOf(definition).properties?.['spec'] ?? {};
}

/** @param seen for each set of fields that was already described, the path of its first use */
function fieldsOf(parent: SchemaNode, prefix: string, seen: Map<string, string>): readonly Field[] {
  return Object.entries(childrenOf(parent)).flatMap(([name, node]): readonly Field[] => {
    const path = `${prefix}${name}`;
    const names = Object.keys(childrenOf(node));
    if (FORMER_NAMES.has(path)) return [];
    const [key, own] = [JSON.stringify(childrenOf(node)), `${path}${node.items === undefined ? '' : '[]'}`];
    const first = seen.get(key);
    if (first !== undefined && names.length > 1) return [{ path, node, summary: `It has the fields of \`${first}\`.` }];
    seen.set(key, own);
    if (names.length > 0 && EMBEDDED.test(path)) return [{ path, node, summary: `Fields: \`${names.join('`, `')}\`.` }];
    return [{ path, node }, ...fieldsOf(node, `${own}.`, seen)];
  });
}

function childrenOf(node: SchemaNode): Readonly<Record<string, SchemaNode>> {
  return (node.items ?? node).properties ?? {};
}

function tableOf(fields: readonly Field[]): string {
  const rows = fields.map(({ path, node, summary }) => {
    const facts = [typeOf(node), defaultOf(node)].filter((fact) => fact !== '' && fact !== 'string');
    return [
      `\`${path}\`${facts.length === 0 ? '' : ` (${facts.join('; ')})`}`,
      escaped([node.description, summary].filter((text) => text !== undefined).join(' ')),
    ];
  });
  return table(['Field (type; default)', 'Description'], rows);
}

function typeOf(node: SchemaNode): string {
  if (node.enum !== undefined) return node.enum.map((value) => `\`${String(value)}\``).join(', ');
  if (node.anyOf !== undefined) return node.anyOf.map(({ type }) => type).join(' or ');
  if (node.type === 'array') return node.items?.type === 'object' ? 'list' : `list of ${node.items?.type ?? 'object'}s`;
  return node.additionalProperties === undefined ? (node.type ?? '') : 'map';
}

function defaultOf({ default: value }: SchemaNode): string {
  return value === undefined || typeof value === 'object' ? '' : `\`${JSON.stringify(value).replaceAll('"', '')}\``;
}

function escaped(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('<', '&lt;');
}
