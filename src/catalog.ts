/** The operations of all interfaces. Every member can apply all of them, even if it doesn't serve their interface. */
import { etcdMachine } from './etcd/store/machine.ts';
import { applyOldEntry } from './old-data/format-2/executor.ts';
import { commandByOpcode, directDefinitionOf, prepareForScript } from './redis/command-table.ts';
import { onlyReads } from './redis/reading-scripts.ts';
import { RUN_SYNTAX } from './redis/run-syntax.ts';
import { objectsMachine } from './s3/objects/machine.ts';
import type { Catalog } from './store/catalog.ts';

export const CATALOG: Catalog = {
  commandByOpcode,
  prepareForScript,
  directDefinitionOf,
  onlyReads,
  applyOldEntry,
  runs: RUN_SYNTAX,
  spaces: { etcd: etcdMachine, objects: objectsMachine },
};
