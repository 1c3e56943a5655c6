/** The operations of all interfaces. Every member can apply all of them, even if it doesn't serve their interface. */
import { etcdMachine } from './interfaces/etcd/store/machine.ts';
import { applyOldEntry } from './old-data/format-2/executor.ts';
import { commandByOpcode, directDefinitionOf, prepareForScript } from './interfaces/redis/command-table.ts';
import { onlyReads } from './interfaces/redis/reading-scripts.ts';
import { RUN_SYNTAX } from './interfaces/redis/run-syntax.ts';
import { objectsMachine } from './interfaces/s3/objects/machine.ts';
import type { Catalog } from './storage/keyspace/catalog.ts';

export const CATALOG: Catalog = {
  commandByOpcode,
  prepareForScript,
  directDefinitionOf,
  onlyReads,
  applyOldEntry,
  runs: RUN_SYNTAX,
  spaces: { etcd: etcdMachine, objects: objectsMachine },
};
