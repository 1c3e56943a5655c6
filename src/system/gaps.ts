/**
 * Returns the gaps between the C library's allocations to the kernel (rule S17). Freed pages of data leave gaps that no long buffer fits
 * into, and the GNU C library only releases them in `malloc_trim`. Node.js has no binding for that function, and a native module would
 * need a binary for each platform. But its SQLite calls any function of a library as the entry point of an extension.
 */

interface Sqlite {
  readonly DatabaseSync: new (
    path: string,
    options: { readonly allowExtension: true },
  ) => { loadExtension(library: string, entryPoint: string): void; close(): void };
}

/** Earlier releases print a warning when they load the module, or lack it. */
const NODE_MAJOR_MIN = 24;

/** Does nothing with another C library. Call it sparingly: Node.js never frees the 50 bytes of SQLite's message. */
export function releaseGaps(): void {
  if (process.platform !== 'linux' || Number.parseInt(process.versions.node, 10) < NODE_MAJOR_MIN) return;
  try {
    const { DatabaseSync } = process.getBuiltinModule('node:sqlite') as Sqlite;
    const database = new DatabaseSync(':memory:', { allowExtension: true });
    try {
      // The only parameter is the space to keep at the end of the heap. It gets an address, so `free` remains in charge of that end.
      database.loadExtension('libc.so.6', 'malloc_trim');
    } finally {
      database.close();
    }
  } catch {
    // The function returns 1 if it has released memory, which SQLite takes for a failure. The caller measures the result.
  }
}
