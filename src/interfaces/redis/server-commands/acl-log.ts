/** The commands and passwords that this member denied most recently, for ACL LOG. */
export const ACL_LOG_ENTRIES_MAX = 128;
/** As in Redis, equal denials within this time share an entry. */
const GROUPING_MS = 60_000;

export interface AclLogEntry {
  readonly count: number;
  readonly reason: 'auth' | 'tls-cert' | 'command' | 'key' | 'channel';
  readonly context: 'toplevel' | 'multi';
  readonly object: string;
  readonly username: string;
  readonly atMs: number;
  /** As in CLIENT INFO. */
  readonly client: string;
}

const GROUPED_BY = ['reason', 'context', 'object', 'username'] as const;

export class AclLog {
  #entries: readonly AclLogEntry[] = [];

  /** The newest first. */
  get entries(): readonly AclLogEntry[] {
    return this.#entries;
  }

  add(added: Omit<AclLogEntry, 'count'>): void {
    const same = this.#entries.find(
      (entry) => added.atMs - entry.atMs <= GROUPING_MS && GROUPED_BY.every((field) => entry[field] === added[field]),
    );
    const others = this.#entries.filter((entry) => entry !== same).slice(0, ACL_LOG_ENTRIES_MAX - 1);
    this.#entries = [{ ...added, count: (same?.count ?? 0) + 1 }, ...others];
  }

  reset(): void {
    this.#entries = [];
  }
}
