/**
 * Generates the CustomResourceDefinition from the zod schemas. The result is a structural schema: each node has one `type`, and
 * there is no `$ref`, no `const`, and nothing that the API server would ignore.
 */
import * as z from 'zod';
import { assert } from '../base/assert.ts';
import { GROUP, KIND, NAME_LENGTH_MAX, PLURAL, SHORT_NAME, VERSION } from './constants.ts';
import { CRD_WORDS } from './schema.ts';
import type { CrdKeywords, ValidationRule } from './schema.ts';
import { storageClusterSpecSchema } from './storage-cluster-spec.ts';
import { storageClusterStatusSchema } from './storage-cluster-status.ts';

export type JsonObject = { readonly [key: string]: unknown };

const rootRules: readonly ValidationRule[] = [
  {
    rule: `self.metadata.name.size() <= ${NAME_LENGTH_MAX} && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')`,
    message: `the name of a StorageCluster must be a DNS label of at most ${NAME_LENGTH_MAX} characters that starts with a letter: its Services and pods are named after it`,
  },
  {
    rule: '!has(self.status) || !has(self.status.clusterId) || (has(self.spec.adoptClusterId) ? self.spec.adoptClusterId == (has(oldSelf.spec.adoptClusterId) ? oldSelf.spec.adoptClusterId : self.status.clusterId) : !has(oldSelf.spec.adoptClusterId))',
    message: 'spec.adoptClusterId cannot be changed: this StorageCluster already has a cluster (see status.clusterId)',
    reason: 'FieldValueForbidden',
    fieldPath: '.spec.adoptClusterId',
  },
  {
    rule: 'has(self.status) && has(self.status.clusterId) ? !has(self.spec.restoreFrom) || has(oldSelf.spec.restoreFrom) && self.spec.restoreFrom == oldSelf.spec.restoreFrom : has(self.spec.restoreFrom) || !has(oldSelf.spec.restoreFrom) || has(self.spec.backup) && has(self.status) && has(self.status.restore) && self.status.restore.state == "Refused"',
    message:
      'spec.restoreFrom cannot be added later, removed during the restore, or changed after it; create a new StorageCluster instead',
    reason: 'FieldValueForbidden',
    fieldPath: '.spec.restoreFrom',
  },
];

const printerColumns = [
  { name: 'Ready', type: 'string', jsonPath: '.status.ready', description: 'Ready members out of all members' },
  { name: 'Leader', type: 'string', jsonPath: '.status.leader', description: 'Name of the leader' },
  {
    name: 'Term',
    type: 'integer',
    jsonPath: '.status.term',
    description: 'Term of the leader, which increases with each election',
  },
  { name: 'Quorum', type: 'string', jsonPath: '.status.quorum', description: 'Running, caught-up voters out of all voters' },
  { name: 'Version', type: 'string', jsonPath: '.status.version', description: 'Version that every member runs' },
  { name: 'Phase', type: 'string', jsonPath: '.status.phase', description: 'One-word summary of the conditions' },
  {
    name: 'Observed',
    type: 'date',
    jsonPath: '.status.observedAt',
    description:
      'Time since the operator last observed the cluster; if it is more than 5 minutes, no operator is running and the other columns are outdated',
  },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  ...[
    { name: 'Volume%', jsonPath: '.status.storage.volumeUsedPercent', description: 'Used space on the fullest volume' },
    { name: 'Data%', jsonPath: '.status.storage.dataUsedPercent', description: 'Data as a share of its limit' },
    { name: 'Hits%', jsonPath: '.status.storage.cacheHitPercent', description: 'Pages that commands found in memory' },
    { name: 'Wait%', jsonPath: '.status.storage.pageWaitPercent', description: 'Time in which commands waited for pages' },
  ].map((column) => ({ ...column, type: 'integer', priority: 1 })),
];

export function customResourceDefinition(): JsonObject {
  const names = { kind: KIND, plural: PLURAL, shortName: SHORT_NAME };
  return resourceDefinition(names, {
    additionalPrinterColumns: printerColumns,
    schema: { openAPIV3Schema: rootSchema() },
    subresources: {
      status: {},
      scale: {
        specReplicasPath: '.spec.replicas',
        statusReplicasPath: '.status.replicas',
        labelSelectorPath: '.status.selector',
      },
    },
  });
}

export interface ResourceNames {
  readonly kind: string;
  readonly plural: string;
  readonly shortName: string;
}

/** @param version the columns, schema and subresources of the only version */
export function resourceDefinition({ kind, plural, shortName }: ResourceNames, version: JsonObject): JsonObject {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${GROUP}` },
    spec: {
      group: GROUP,
      names: {
        kind,
        listKind: `${kind}List`,
        plural,
        singular: kind.toLowerCase(),
        shortNames: [shortName],
        categories: ['quorate'],
      },
      scope: 'Namespaced',
      versions: [{ name: VERSION, served: true, storage: true, ...version }],
    },
  };
}

function rootSchema(): JsonObject {
  return {
    description: 'A replicated, Redis-compatible store. It acknowledges a write once a majority of its members has it on disk.',
    type: 'object',
    properties: {
      apiVersion: { description: 'Version of this resource.', type: 'string' },
      kind: { description: 'StorageCluster.', type: 'string' },
      // The API server allows no descriptions here. The maximum length limits the estimated cost of the rule for the name.
      metadata: { type: 'object', properties: { name: { type: 'string', maxLength: 253 } } },
      spec: structuralSchema(storageClusterSpecSchema),
      // Without this default, Flux would consider a resource healthy until the operator first writes its status.
      status: { ...structuralSchema(storageClusterStatusSchema), default: { observedGeneration: 0 } },
    },
    required: ['spec'],
    'x-kubernetes-validations': rootRules,
  };
}

/** @throws AssertionError if zod generates something that is not allowed in a structural schema */
export function structuralSchema(schema: z.ZodType): JsonObject {
  return structuralNode(asObject(z.toJSONSchema(schema, { target: 'openapi-3.0', io: 'input' })), 'schema');
}

/** The allowed keywords, in the order of the output. */
const plainWords = [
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
] as const;
const structureWords = ['properties', 'additionalProperties', 'items', 'required', CRD_WORDS, '$schema', 'nullable'];
/** The schema of a field that accepts an integer or a string. */
const intOrString = { anyOf: [{ type: 'integer' }, { type: 'string' }], 'x-kubernetes-int-or-string': true };

function structuralNode(node: JsonObject, path: string): JsonObject {
  const words = (node[CRD_WORDS] ?? {}) as CrdKeywords;
  const omitted = new Set(words.omit ?? []);
  for (const word of Object.keys(node)) {
    const isKnown =
      (plainWords as readonly string[]).includes(word) ||
      structureWords.includes(word) ||
      (word === 'anyOf' && words.intOrString !== undefined);
    assert(isKnown, `${path}: "${word}" is not allowed in a structural schema`);
  }
  const result: Record<string, unknown> = {};
  for (const word of plainWords) {
    if (node[word] !== undefined && !omitted.has(word) && !isLimitOfJavaScript(word, node[word])) result[word] = node[word];
  }
  if (words.intOrString !== undefined) Object.assign(result, intOrString, words.intOrString);
  if (words.type !== undefined) result['type'] = words.type;
  if (words.format !== undefined) {
    result['format'] = words.format;
    if (words.format === 'date-time') delete result['pattern'];
  }
  if (words.maxProperties !== undefined) result['maxProperties'] = words.maxProperties;
  addChildren(result, node, words, path);
  if (words.listType !== undefined) result['x-kubernetes-list-type'] = words.listType;
  if (words.listMapKeys !== undefined) result['x-kubernetes-list-map-keys'] = words.listMapKeys;
  if (words.mapType !== undefined) result['x-kubernetes-map-type'] = words.mapType;
  if (words.rules !== undefined && words.rules.length > 0) result['x-kubernetes-validations'] = words.rules;
  return result;
}

function addChildren(result: Record<string, unknown>, node: JsonObject, words: CrdKeywords, path: string): void {
  if (node['properties'] !== undefined) {
    const properties = Object.entries(asObject(node['properties']));
    result['properties'] = Object.fromEntries(
      properties.map(([name, child]) => [name, structuralNode(asObject(child), `${path}.${name}`)]),
    );
    if (node['required'] !== undefined) result['required'] = node['required'];
    if (node['default'] !== undefined) result['default'] = defaultsOf(asObject(result['properties']));
  }
  if (node['items'] !== undefined) result['items'] = structuralNode(asObject(node['items']), `${path}[]`);
  if (node['additionalProperties'] === undefined) return;
  const values = asObject(node['additionalProperties']);
  if (Object.keys(values).length === 0 || words.preserveUnknownFields) result['x-kubernetes-preserve-unknown-fields'] = true;
  else result['additionalProperties'] = structuralNode(values, `${path}{}`);
}

/**
 * An absent object gets the defaults of its fields. They are listed explicitly, because the API server validates a default
 * exactly as written.
 */
function defaultsOf(properties: JsonObject): JsonObject {
  const defaults = Object.entries(properties).map(([name, child]) => [name, asObject(child)['default']] as const);
  return Object.fromEntries(defaults.filter(([, value]) => value !== undefined));
}

/** zod limits integers to the safe range of JavaScript; the CRD has no such limit. */
function isLimitOfJavaScript(word: string, value: unknown): boolean {
  return (word === 'maximum' && value === Number.MAX_SAFE_INTEGER) || (word === 'minimum' && value === Number.MIN_SAFE_INTEGER);
}

function asObject(value: unknown): JsonObject {
  assert(typeof value === 'object' && value !== null && !Array.isArray(value), 'a schema node is an object');
  return value as JsonObject;
}
