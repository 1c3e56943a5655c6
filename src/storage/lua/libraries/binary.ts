/** Numbers as the bytes of a string. */

const scratch = new DataView(new ArrayBuffer(8));

function bytesText(size: number): string {
  let text = '';
  for (let at = 0; at < size; at += 1) text += String.fromCharCode(scratch.getUint8(at));
  return text;
}

/** Most significant byte first. NaN has the bits that x86-64 gives it. */
export function floatBytes(value: number, size: 4 | 8): string {
  if (Number.isNaN(value)) return (size === 4 ? '\xff\xc0' : '\xff\xf8').padEnd(size, '\0');
  if (size === 4) scratch.setFloat32(0, value);
  else scratch.setFloat64(0, value);
  return bytesText(size);
}

/** The lowest `size` bytes, up to 8, in two's complement. */
export function integerBytes(value: number | bigint, size: number): string {
  if (typeof value === 'number' && size <= 4) {
    scratch.setInt32(0, value << (32 - 8 * size));
    return bytesText(size);
  }
  scratch.setBigInt64(0, BigInt(value));
  return bytesText(8).slice(8 - size);
}

export function readFloat(text: string, at: number, size: 4 | 8): number {
  for (let offset = 0; offset < size; offset += 1) scratch.setUint8(offset, text.charCodeAt(at + offset));
  return size === 4 ? scratch.getFloat32(0) : scratch.getFloat64(0);
}

/** @param size 1 to 8 */
export function readInteger(text: string, at: number, size: number, isSigned: boolean): number {
  const isNegative = isSigned && text.charCodeAt(at) > 127;
  const part = (from: number, to: number, start: number): number => {
    let value = start;
    for (let offset = from; offset < to; offset += 1) value = value * 256 + text.charCodeAt(at + offset);
    return value;
  };
  // Both parts are exact, so the sum is rounded once.
  if (size <= 4) return part(0, size, isNegative ? -1 : 0);
  return part(0, size - 4, isNegative ? -1 : 0) * 2 ** 32 + part(size - 4, size, 0);
}
