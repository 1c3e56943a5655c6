/** Skips the values of modules. Since Redis 4.0, each part is preceded by its type, so the module isn't needed. */
import { MalformedBytesError } from '../../base/bytes.ts';
import type { RdbInput } from './input.ts';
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

/** Returns false at the end of the value. */
export function skipModulePart(input: RdbInput): boolean {
  const kind = input.length();
  switch (kind) {
    case 0:
      return false;
    case 1:
    case 2:
      input.number();
      return true;
    case 3:
      input.raw(4);
      return true;
    case 4:
      input.raw(8);
      return true;
    case 5:
      input.string();
      return true;
    default:
      throw new MalformedBytesError(`a module value has a part of the unknown kind ${kind}`);
  }
}

export function skipModuleValue(): ValueReader {
  let name: string | null = null;
  let isAtEnd = false;
  return (input) => {
    if (isAtEnd) return null;
    if (name === null) {
      name = moduleName(input.number());
      input.mark();
    }
    while (skipModulePart(input)) input.mark();
    isAtEnd = true;
    return { kind: 'module', module: name };
  };
}
