/** The trees of a keyspace, in the order in which its content is walked. */
import type { Tree } from '../../pages/tree.ts';
import type { Keyspace } from '../keyspace.ts';
import type { StoredTable } from '../spaces/spaces.ts';
import type { Table } from '../../layers/table.ts';

const DATABASE_KINDS = ['keys', 'deadlines', 'field deadlines', 'young tombstones', 'old tombstones'] as const;

export interface ContentPart {
  /** Parts are sorted by it. It is in log entries, so it never changes. */
  readonly id: string;
  /** Such as `the keys of database 0`. */
  readonly name: string;
  readonly kind: (typeof DATABASE_KINDS)[number] | 'rows';
  /** Null for rows. */
  readonly database: number | null;
  /** Null for all others. */
  readonly table: Pick<StoredTable, 'space' | 'name'> | null;
  readonly tree: Tree | Table;
}

/** Those that aren't empty. A table may still have pages after its last key was deleted, so it counts while there are tombstones. They are valid until the keyspace changes. */
export function contentParts({ allDatabases, spaces }: Keyspace): readonly ContentPart[] {
  const ofDatabases = allDatabases.flatMap(({ number, records, deadlines, fieldDeadlines, tombstones }) =>
    DATABASE_KINDS.flatMap((kind, at): ContentPart[] => {
      const tree = [records, deadlines.tree, fieldDeadlines.tree, ...tombstones.trees][at];
      const id = `database/${String(number).padStart(3, '0')}/${at}`;
      return tree && (tree.size > 0 || (tree === records && !tombstones.isEmpty))
        ? [{ id, name: `the ${kind} of database ${number}`, kind, database: number, table: null, tree }]
        : [];
    }),
  );
  const tables = spaces.stored().map(({ space, name, tree }): ContentPart => {
    return {
      id: `space/${space}/${name}`,
      name: `the table ${name} of ${space}`,
      kind: 'rows',
      database: null,
      table: { space, name },
      tree: tree.records,
    };
  });
  return [...ofDatabases, ...tables].sort((left, right) => (left.id < right.id ? -1 : 1));
}

/** The others depend on the history, which a standby or a restore doesn't share. */
export function isDigested({ kind, tree }: ContentPart): boolean {
  return tree.size > 0 && (kind === 'keys' || kind === 'deadlines' || kind === 'rows');
}
