/**
 * Decodes the protobuf that Go clients send, such as Helm and the `create` commands of kubectl: four magic bytes, then an
 * envelope that contains the object (see "Protobuf encoding" in Kubernetes' API concepts). Responses are in JSON, which these
 * clients also accept.
 */
import protobuf from 'protobufjs/light.js';
import type { Field, IField, INamespace, Type } from 'protobufjs/light.js';
import * as z from 'zod';
import { errorMessage } from '../../../base/error-message.ts';
import type { JsonObject } from '../../../base/json.ts';
import table from './protobuf-types.json' with { type: 'json' };
import { microTime, timestampOf } from '../../../system/kubernetes/time.ts';

const MAGIC = Buffer.from('k8s\0', 'latin1');
const types = z
  .object({ kinds: z.record(z.string(), z.string()), messages: z.record(z.string(), z.record(z.string(), z.string())) })
  .parse(table);

const TIME = { 1: 'seconds int64', 2: 'nanos int32' };
/** The envelope, and the types that have their own form in JSON. */
const OWN_MESSAGES = {
  '!Envelope': { 1: 'typeMeta !TypeMeta', 2: 'raw bytes' },
  '!TypeMeta': { 1: 'apiVersion string', 2: 'kind string' },
  '!Time': TIME,
  '!MicroTime': TIME,
  '!Quantity': { 1: 'text string' },
  '!IntOrString': { 1: 'isText int64', 2: 'number int32', 3: 'text string' },
  '!Raw': { 1: 'text string' },
};

type Fields = Readonly<Record<string, unknown>>;

const timeAs =
  (text: (ms: number) => string) =>
  ({ seconds = 0, nanos = 0 }: Fields): string | null =>
    Number(seconds) > 0 ? text(Number(seconds) * 1000 + Number(nanos) / 1_000_000) : null;

const JSON_FORMS: Readonly<Record<string, (fields: Fields) => unknown>> = {
  _Time: timeAs(timestampOf),
  _MicroTime: timeAs(microTime),
  _Quantity: ({ text = '' }) => text,
  _IntOrString: ({ isText, number = 0, text = '' }) => (isText === 1 ? text : number),
  _Raw: ({ text }): unknown => JSON.parse(String(text)),
};

/** Thrown if the bytes do not contain an object of a known kind. */
export class ProtobufError extends Error {
  override readonly name = 'ProtobufError';
}

const nameOf = (type: string): string => type.replaceAll(/\W/g, '_');

/** In the table, `%` marks a map, `*` a list, `?` a field whose zero is a value, and `<` a message whose fields belong to the outer one. */
function fieldOf([id, text]: readonly [string, string]): [string, IField] {
  const [, name = '', marks = '', type = ''] = /^(\w+) ([?%*<]*)(.+)$/.exec(text) ?? [];
  const shape = marks.includes('%') ? { keyType: 'string' } : marks.includes('*') && { rule: 'repeated' };
  return [name, { id: Number(id), type: nameOf(type), options: { marks }, ...shape }];
}

const nested: INamespace['nested'] = {};
for (const [name, fields] of Object.entries<Record<string, string>>({ ...types.messages, ...OWN_MESSAGES }))
  nested[nameOf(name)] = { edition: 'proto2', fields: Object.fromEntries(Object.entries(fields).map(fieldOf)) };
const root = protobuf.Root.fromJSON({ nested });

/** @throws ProtobufError, and SyntaxError if the bytes are malformed */
export function decodeObject(bytes: Buffer): JsonObject {
  if (!bytes.subarray(0, MAGIC.length).equals(MAGIC)) throw new ProtobufError('the magic bytes are missing');
  const envelope = z.object({ typeMeta: z.object({ apiVersion: z.string(), kind: z.string() }), raw: z.base64().default('') });
  const { typeMeta, raw = '' } = envelope.safeParse(decoded('!Envelope', bytes.subarray(MAGIC.length))).data ?? {};
  const { apiVersion = '', kind = '' } = typeMeta ?? {};
  const message = types.kinds[`${apiVersion} ${kind}`] ?? types.kinds[kind];
  if (message === undefined) throw new ProtobufError(`${apiVersion} ${kind} is not supported in protobuf; use JSON`);
  return { apiVersion, kind, ...decoded(message, Buffer.from(raw, 'base64')) };
}

function decoded(message: string, bytes: Buffer): JsonObject {
  const type = root.lookupType(nameOf(message));
  try {
    return objectOf(type, type.toObject(type.decode(bytes), { longs: Number, bytes: String }));
  } catch (error) {
    throw new SyntaxError(errorMessage(error), { cause: error });
  }
}

/** Go encodes fields that were never set as zeros. */
function objectOf(type: Type, fields: Fields): JsonObject {
  const entries = type.fieldsArray.flatMap((field): [string, unknown][] => {
    const [given, marks] = [fields[field.name], String(field.getOption('marks'))];
    if (given === undefined) return [];
    if (Array.isArray(given)) return [[field.name, given.map((each) => valueOf(field, each))]];
    if (field.map)
      return [
        [field.name, Object.fromEntries(Object.entries(given as Fields).map(([key, each]) => [key, valueOf(field, each)]))],
      ];
    const value = valueOf(field, given);
    if (marks.includes('<')) return Object.entries(value as Fields);
    return value || marks.includes('?') ? [[field.name, value]] : [];
  });
  return Object.fromEntries(entries);
}

function valueOf({ resolvedType: type }: Field, value: unknown): unknown {
  if (!(type instanceof protobuf.Type)) return value;
  const form = JSON_FORMS[type.name];
  return form ? form(value as Fields) : objectOf(type, value as Fields);
}
