/** Messages as etcd's JSON gateway reads and writes them: base64 for bytes, strings for 64-bit numbers, and no empty fields. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { DEPTH_MAX, safeInteger } from './schema.ts';
import type { Draft, Kind, MessageType, NamedField } from './schema.ts';

export function toJson<Message extends object>(type: MessageType<Message>, message: Draft<Message>): object {
  const json: Record<string, unknown> = {};
  for (const { name, protoName, kind } of type.fields) {
    const value = (message as Readonly<Record<string, unknown>>)[name];
    if (!value || ((Array.isArray(value) || Buffer.isBuffer(value)) && value.length === 0)) continue;
    json[protoName] = Array.isArray(value) ? value.map((item) => valueToJson(kind, item)) : valueToJson(kind, value);
  }
  return json;
}

function valueToJson(kind: Kind, value: unknown): unknown {
  switch (kind.type) {
    case 'bytes':
      return (value as Buffer).toString('base64');
    case 'integer':
    case 'id':
      return String(value);
    case 'enum':
      return kind.names[value as number] ?? value;
    case 'message':
      return toJson(kind.of(), value as object);
    case 'bool':
    case 'string':
      return value;
  }
}

const LONG_NUMBER = /[:,[]\s*-?\d{16}/;
const STRING_OR_LONG_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;

/** Unknown fields are ignored, as in etcd. @throws MalformedBytesError */
export function fromJson<Message extends object>(type: MessageType<Message>, text: string, objectsMax = Infinity): Message {
  if (Number.isFinite(objectsMax) && text.split(/[{[]/, objectsMax + 1).length > objectsMax)
    throw new MalformedBytesError('the request has too many items');
  let json: unknown;
  try {
    json = JSON.parse(text);
    // Some clients send lease IDs as numbers, which JSON.parse would round.
    if (LONG_NUMBER.test(text))
      json = JSON.parse(text.replace(STRING_OR_LONG_NUMBER, (it) => (it.startsWith('"') ? it : `"${it}"`)));
  } catch (error) {
    throw new MalformedBytesError('the request is not valid JSON', { cause: error });
  }
  return messageFromJson(type, json, 0) as Message;
}

function messageFromJson(type: MessageType<object>, json: unknown, depth: number): object {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) throw new MalformedBytesError('expected a JSON object');
  if (depth > DEPTH_MAX) throw new MalformedBytesError(`messages are nested more than ${DEPTH_MAX} levels deep`);
  const given = json as Readonly<Record<string, unknown>>;
  const message: Record<string, unknown> = { ...type.empty };
  for (const field of type.fields) {
    const value = given[field.protoName] ?? given[field.name];
    if (value === undefined || value === null) continue;
    if (!field.isRepeated) message[field.name] = valueFromJson(field, value, depth);
    else if (Array.isArray(value)) message[field.name] = value.map((item) => valueFromJson(field, item, depth));
    else throw new MalformedBytesError(`field ${field.protoName} must be a list`);
  }
  return message;
}

function valueFromJson({ kind, protoName }: NamedField, value: unknown, depth: number): unknown {
  const isText = typeof value === 'string';
  switch (kind.type) {
    case 'message':
      return messageFromJson(kind.of(), value, depth + 1);
    case 'bytes':
      if (isText && /^[\w+/-]*={0,2}$/.test(value)) return Buffer.from(value, 'base64');
      throw new MalformedBytesError(`field ${protoName} must be base64`);
    case 'string':
      if (isText) return value;
      throw new MalformedBytesError(`field ${protoName} must be a string`);
    case 'bool':
      if (typeof value === 'boolean') return value;
      throw new MalformedBytesError(`field ${protoName} must be true or false`);
    case 'enum':
      if (isText && kind.names.includes(value)) return kind.names.indexOf(value);
      if (Number.isSafeInteger(value)) return value;
      throw new MalformedBytesError(`field ${protoName} must be one of ${kind.names.join(', ')}`);
    case 'integer':
    case 'id': {
      const whole = (isText || typeof value === 'number') && /^-?\d{1,20}$/.test(String(value)) ? BigInt(value) : null;
      const isUnsigned = kind.type === 'id' && !kind.isSigned;
      if (whole === null || whole !== (isUnsigned ? BigInt.asUintN(64, whole) : BigInt.asIntN(64, whole)))
        throw new MalformedBytesError(`field ${protoName} must be a 64-bit integer`);
      return kind.type === 'id' ? whole : safeInteger(whole);
    }
  }
}
