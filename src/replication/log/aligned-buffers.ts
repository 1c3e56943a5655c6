/** Direct I/O needs aligned memory, and only WebAssembly offers that. The memory is only resident once it is used. */
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { RUN_PAGES_MAX } from '../../storage/pages/read-runs.ts';

const RUN_BYTES = RUN_PAGES_MAX * PAGE_BYTES;
const WASM_PAGE_BYTES = 64 * 1024;

declare const WebAssembly: {
  readonly Memory: new (limits: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
};

/** Each has room for the longest run of pages. */
export function allocateAligned(count: number): Buffer[] {
  const size = (count * RUN_BYTES) / WASM_PAGE_BYTES;
  const { buffer } = new WebAssembly.Memory({ initial: size, maximum: size });
  return Array.from({ length: count }, (_, at) => Buffer.from(buffer, at * RUN_BYTES, RUN_BYTES));
}
