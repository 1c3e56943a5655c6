/**
 * Decodes built-in objects by the shape of their kind. Like the API server, it drops and reports unknown fields, and rejects
 * the whole object if a value has the wrong type.
 */
import { badRequest } from '../failure.ts';
import { isJsonObject, setField } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import { resolveShape } from './shape.ts';
import type { ScalarType, Shape, StructShape } from './shape.ts';

export interface Decoded {
  readonly object: JsonObject;
  /** The paths of dropped fields, such as `spec.replicsa`. */
  readonly unknown: readonly string[];
}

/**
 * Drops null fields from structs, like the Go decoder, which leaves them at their zero value.
 * @throws ApiFailure 400 that names the field with the wrong type
 */
export function decodeBuiltin(object: JsonObject, shape: Shape, apiVersion: string, kind: string): Decoded {
  const decoder = new Decoder(apiVersion, kind);
  const decoded = decoder.decode(object, shape, '', '');
  return { object: isJsonObject(decoded) ? decoded : {}, unknown: decoder.unknown };
}

class Decoder {
  readonly unknown: string[] = [];
  readonly #apiVersion: string;
  readonly #kind: string;

  constructor(apiVersion: string, kind: string) {
    this.#apiVersion = apiVersion;
    this.#kind = kind;
  }

  /**
   * @param place the path of the value, such as `spec.ports[0]`
   * @param goField the name of the field in the Go decoder's message
   */
  decode(value: unknown, shape: Shape, place: string, goField: string): unknown {
    const known = resolveShape(shape);
    switch (known.kind) {
      case 'any':
        return value;
      case 'scalar':
        if (known.type === 'bytes' && typeof value === 'string') return this.#encoded(value);
        if (value === null || isScalar(value, known.type)) return value;
        throw this.#wrongType(value, goTypes[known.type], goField);
      case 'struct':
        if (!isJsonObject(value)) throw this.#wrongType(value, known.name ?? 'object', goField);
        return this.#struct(value, known, place, goField);
      case 'map': {
        if (!isJsonObject(value)) throw this.#wrongType(value, 'map[string]string', goField);
        const result: Record<string, unknown> = {};
        for (const [name, field] of Object.entries(value)) {
          setField(result, name, this.decode(field, known.values, `${place}.${name}`, goField));
        }
        return result;
      }
      case 'list':
        if (!Array.isArray(value)) throw this.#wrongType(value, '[]', goField);
        return value.map((item, index) => this.decode(item, known.items, `${place}[${index}]`, goField));
    }
  }

  #struct(value: JsonObject, shape: StructShape, place: string, goField: string): JsonObject {
    const result: Record<string, unknown> = {};
    for (const [name, field] of Object.entries(value)) {
      const path = place === '' ? name : `${place}.${name}`;
      const fieldShape = shape.fields.get(name);
      if (fieldShape === undefined) {
        this.unknown.push(path);
        continue;
      }
      if (field === null || field === undefined) continue;
      // Drop an empty value, because the API server treats it like a missing one. Otherwise, a chart with an empty value would
      // restart its pods on every upgrade.
      if (field === '' && name === 'value' && shape.name === 'EnvVar') continue;
      result[name] = this.decode(field, fieldShape, path, goField === '' ? `${shape.name ?? ''}.${name}` : `${goField}.${name}`);
    }
    return result;
  }

  #encoded(text: string): string {
    const at = text.search(/[^A-Za-z0-9+/=\r\n]/);
    if (at === -1 && text.length % 4 === 0) return text;
    const version = this.#apiVersion.split('/').at(-1) ?? '';
    const why = `illegal base64 data at input byte ${at === -1 ? text.length : at}`;
    throw badRequest(`${this.#kind} in version "${version}" cannot be handled as a ${this.#kind}: ${why}`);
  }

  #wrongType(value: unknown, goType: string, goField: string): Error {
    const kind = this.#kind;
    const version = this.#apiVersion.split('/').at(-1) ?? '';
    const given = jsonTypeOf(value);
    const message = `json: cannot unmarshal ${given} into Go struct field ${goField} of type ${goType}`;
    return badRequest(`${kind} in version "${version}" cannot be handled as a ${kind}: ${message}`);
  }
}

const goTypes: Readonly<Record<ScalarType, string>> = {
  string: 'string',
  integer: 'int32',
  number: 'float64',
  boolean: 'bool',
  time: 'v1.Time',
  microTime: 'v1.MicroTime',
  quantity: 'resource.Quantity',
  intOrString: 'intstr.IntOrString',
  bytes: '[]uint8',
};

function isScalar(value: unknown, type: ScalarType): boolean {
  switch (type) {
    case 'integer':
      return Number.isInteger(value);
    case 'number':
      return typeof value === 'number';
    case 'boolean':
      return typeof value === 'boolean';
    case 'quantity':
    case 'intOrString':
      return typeof value === 'string' || typeof value === 'number';
    case 'string':
    case 'time':
    case 'microTime':
    case 'bytes':
      return typeof value === 'string';
  }
}

function jsonTypeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  return value === null ? 'null' : typeof value;
}

/** @throws ApiFailure 400 if there are unknown fields and the client requested strict validation */
export function rejectUnknown(
  unknown: readonly string[],
  apiVersion: string,
  kind: string,
  validation: string | undefined,
): void {
  if (validation !== 'Strict' || unknown.length === 0) return;
  const version = apiVersion.split('/').at(-1) ?? '';
  const text = unknown.map((path) => `unknown field "${path}"`).join(', ');
  throw badRequest(`${kind} in version "${version}" cannot be handled as a ${kind}: strict decoding error: ${text}`);
}
