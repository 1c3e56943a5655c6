/** The trees of a keyspace, in the order in which its content is walked. */
import type { Tree } from '../../pages/tree.ts';
import type { Keyspace } from '../keyspace.ts';

/** In the order of `Database.trees`. */
const DATABASE_KINDS = ['keys', 'deadlines', 'field deadlines', 'young tombstones', 'old tombstones'] as const;

export interface ContentPart {
  /** Parts are sorted by it. It is in log entries, so it never changes. */
  readonly id: string;
  /** Such as `the keys of database 0`. */
  readonly name: string;
  readonly kind: (typeof DATABASE_KINDS)[number] | 'rows';
  /** Null for rows. */
  readonly database: number | null;
  readonly tree: Tree;
}

/** Those that aren't empty. They are valid until the keyspace changes. */
export function contentParts({ allDatabases, spaces }: Keyspace): readonly ContentPart[] {
  const ofDatabases = allDatabases.flatMap(({ number, trees }) =>
    DATABASE_KINDS.flatMap((kind, at): ContentPart[] => {
      const [tree, id] = [trees[at], `database/${String(number).padStart(3, '0')}/${at}`];
      return tree && tree.size > 0 ? [{ id, name: `the ${kind} of database ${number}`, kind, database: number, tree }] : [];
    }),
  );
  const tables = spaces.stored().map(({ space, name, tree }): ContentPart => {
    return {
      id: `space/${space}/${name}`,
      name: `the table ${name} of ${space}`,
      kind: 'rows',
      database: null,
      tree: tree.records,
    };
  });
  return [...ofDatabases, ...tables].sort((left, right) => (left.id < right.id ? -1 : 1));
}

/** The others depend on the history, which a standby or a restore doesn't share. */
export function isDigested({ kind }: ContentPart): boolean {
  return kind === 'keys' || kind === 'deadlines' || kind === 'rows';
}
