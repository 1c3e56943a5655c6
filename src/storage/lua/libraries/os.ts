/** As in Redis, the library `os` has only `clock`. */
import { run } from '../language/run-state.ts';
import type { Table } from '../language/table.ts';
import { tableOf } from './library.ts';

export function osLibrary(): Table {
  return tableOf({ clock: () => Math.floor(1000 * (run.supervisor?.monotonicMs?.() ?? 0)) / 1_000_000 });
}
