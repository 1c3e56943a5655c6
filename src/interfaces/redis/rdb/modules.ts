/** Reads JSON documents, and skips the values of other modules. Since Redis 4.0, each part is preceded by its type, so the module isn't needed. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { JSON_TYPE } from '../../../storage/keyspace/values/json.ts';
import type { RdbInput } from './input.ts';
import { JSON_VERSIONS, jsonOfItems } from './json.ts';
import type { ModuleItem } from './json.ts';
import type { ValueReader } from './values.ts';

const NAME_CHARACTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const NAME_LENGTH = 9;

/** The upper 54 bits are the name, 6 for each character; the others are a version. */
export function moduleName(id: bigint): string {
  return Array.from({ length: NAME_LENGTH }, (_, index) => {
    const shift = BigInt(10 + 6 * (NAME_LENGTH - 1 - index));
    return NAME_CHARACTERS[Number((id >> shift) & 63n)] ?? '';
  }).join('');
}

/** Null at the end of the value. */
export function readModuleItem(input: RdbInput): ModuleItem | null {
  const kind = input.length();
  switch (kind) {
    case 0:
      return null;
    case 1:
    case 2:
      return input.number();
    case 3:
      return input.raw(4).readFloatLE();
    case 4:
      return input.double();
    case 5:
      return input.string();
    default:
      throw new MalformedBytesError(`a module value has a part of the unknown kind ${kind}`);
  }
}

export function moduleValue(): ValueReader {
  let id: bigint | null = null;
  let isAtEnd = false;
  const items: ModuleItem[] = [];
  return (input) => {
    if (isAtEnd) return null;
    if (id === null) {
      id = input.number();
      input.mark();
    }
    const [name, version] = [moduleName(id), Number(id & 1023n)];
    const isJson = name === JSON_TYPE && JSON_VERSIONS.includes(version);
    for (let item = readModuleItem(input); item !== null; item = readModuleItem(input)) {
      if (isJson) items.push(item);
      input.mark();
    }
    isAtEnd = true;
    if (isJson) return { kind: 'json', text: jsonOfItems(version, items) };
    return { kind: 'module', module: name === JSON_TYPE ? `${name} in the unknown version ${version}` : name };
  };
}
