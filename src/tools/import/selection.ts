/** Which databases and keys to import. */
import { Glob } from '../../base/glob.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import type { SteadyConnection } from './steady-connection.ts';

export class Selection {
  readonly #databases: ReadonlySet<number> | null;
  readonly #patterns: readonly Glob[] | null;
  readonly #unmatchedPatterns: Map<string, Glob>;
  readonly #unseenDatabases: Set<number>;

  /** Null selects everything. */
  constructor(databases: readonly number[] | null, patterns: readonly string[] | null) {
    this.#databases = databases === null ? null : new Set(databases);
    this.#unseenDatabases = new Set(databases);
    this.#unmatchedPatterns = new Map(patterns?.map((pattern) => [pattern, new Glob(Buffer.from(pattern).toString('latin1'))]));
    this.#patterns = patterns === null ? null : [...this.#unmatchedPatterns.values()];
  }

  /** The options that have matched nothing that was passed to `hasDatabase` or `hasKey`, as the user wrote them. */
  get unmatchedOptions(): readonly string[] {
    return [
      ...[...this.#unseenDatabases].map((database) => `--database ${database}`),
      ...[...this.#unmatchedPatterns.keys()].map((pattern) => `--key ${JSON.stringify(pattern)}`),
    ];
  }

  get isEverything(): boolean {
    return this.#databases === null && this.#patterns === null;
  }

  get hasPatterns(): boolean {
    return this.#patterns !== null;
  }

  hasDatabase(database: number): boolean {
    this.#unseenDatabases.delete(database);
    return this.#databases === null || this.#databases.has(database);
  }

  /** The database is checked separately. */
  hasKey(key: Buffer): boolean {
    for (const [text, pattern] of this.#unmatchedPatterns) if (pattern.matches(key)) this.#unmatchedPatterns.delete(text);
    return this.#patterns === null || this.#patterns.some((pattern) => pattern.matches(key));
  }
}

interface KeyPositions {
  readonly first: number;
  /** Negative values count from the end. */
  readonly last: number;
  readonly step: number;
  /** The positions of the keys depend on the arguments, so the server has to find them. */
  readonly isMovable: boolean;
}

/** Finds the keys in commands by asking the source server. */
export class KeyFinder {
  readonly #connection: SteadyConnection;
  readonly #positions: ReadonlyMap<string, KeyPositions>;

  private constructor(connection: SteadyConnection, positions: ReadonlyMap<string, KeyPositions>) {
    this.#connection = connection;
    this.#positions = positions;
  }

  static async learn(connection: SteadyConnection): Promise<KeyFinder> {
    const reply = await connection.ask(['COMMAND']);
    if (reply.type === 'error') throw new Error(`--key needs COMMAND (the rule +command) on the source: ${reply.message}`);
    const rows = reply.type === 'array' ? reply.items : [];
    return new KeyFinder(connection, new Map(rows.flatMap(positionsIn)));
  }

  async keysOf(words: readonly Buffer[]): Promise<readonly Buffer[]> {
    const positions = this.#positions.get(words[0]?.toString('latin1').toLowerCase() ?? '');
    if (positions === undefined) return [];
    if (positions.isMovable) {
      const reply = await this.#connection.ask(['COMMAND', 'GETKEYS', ...words]);
      return reply.type === 'array' ? reply.items.flatMap((item) => (item.type === 'bulk' ? [item.bytes] : [])) : [];
    }
    const { first, step } = positions;
    if (first === 0) return [];
    const last = positions.last < 0 ? words.length + positions.last : positions.last;
    return words.filter((_, index) => index >= first && index <= last && (index - first) % step === 0);
  }
}

function positionsIn(row: ReceivedReply): readonly (readonly [string, KeyPositions])[] {
  if (row.type !== 'array') return [];
  const [name, , flags, first, last, step] = row.items;
  if (name?.type !== 'bulk' || first?.type !== 'integer' || last?.type !== 'integer' || step?.type !== 'integer') return [];
  const isMovable = flags?.type === 'array' && flags.items.some((flag) => flag.type === 'simple' && flag.text === 'movablekeys');
  const numbers = { first: Number(first.value), last: Number(last.value), step: Math.max(1, Number(step.value)) };
  return [[name.bytes.toString('latin1').toLowerCase(), { ...numbers, isMovable }]];
}

/** Removes the keys outside the selection from a command such as DEL. Null if the command can't be split. */
export function reduced(words: readonly Buffer[], isSelected: (key: Buffer) => boolean): Words | null {
  const name = words[0]?.toString('latin1').toUpperCase() ?? '';
  if (name === 'DEL' || name === 'UNLINK') return [name, ...words.slice(1).filter(isSelected)];
  if (name !== 'MSET' && name !== 'JSON.MSET') return null;
  const step = name === 'MSET' ? 2 : 3;
  return [name, ...words.slice(1).filter((_, index, groups) => isSelected(groups[index - (index % step)] ?? Buffer.alloc(0)))];
}
