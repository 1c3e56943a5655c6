/** Prints tables of the API server (`meta.k8s.io/v1 Table`) with the layout of `kubectl get`. */
export interface ServerTable {
  readonly columnDefinitions?: readonly { readonly name: string; readonly priority: number }[] | null;
  readonly rows?: readonly ServerRow[];
}

export interface ServerRow {
  readonly cells: readonly unknown[];
  readonly object?: { readonly metadata?: { readonly namespace?: string; readonly name?: string } };
}

export interface TableOptions {
  /** Includes the columns of `-o wide`. */
  readonly isWide: boolean;
  /** Adds a first column NAMESPACE. */
  readonly showsNamespace: boolean;
  /** Prefix of each name, such as `pod/`, if there are tables of several kinds. */
  readonly namePrefix: string;
  readonly hidesHeader: boolean;
}

/** Spaces after the widest cell of a column. */
const PADDING = 3;
const WIDTH_MIN = 6;

/** Remembers the column widths, so that rows of a watch align with earlier ones. */
export class TableText {
  readonly #options: TableOptions;
  #shown: readonly number[] = [];
  #names: readonly string[] = [];
  #widths: number[] = [];
  #hasHeader = false;

  constructor(options: TableOptions) {
    this.#options = options;
  }

  /** The lines of `table`, with a header on the first call. */
  lines({ columnDefinitions, rows = [] }: ServerTable): readonly string[] {
    if (columnDefinitions !== null && columnDefinitions !== undefined) {
      const kept = columnDefinitions
        .map(({ name, priority }, at) => ({ name, priority, at }))
        .filter(({ priority }) => this.#options.isWide || priority === 0);
      this.#shown = kept.map(({ at }) => at);
      this.#names = kept.map(({ name }) => name.toUpperCase());
    }
    const texts = rows.map((row) => this.#rowOf(row));
    if (!this.#hasHeader && !this.#options.hidesHeader) {
      texts.unshift([...(this.#options.showsNamespace ? ['NAMESPACE'] : []), ...this.#names]);
    }
    this.#hasHeader = true;
    for (const cells of texts) {
      for (const [at, text] of cells.entries()) {
        this.#widths[at] = Math.max(this.#widths[at] ?? WIDTH_MIN, text.length + PADDING);
      }
    }
    return texts.map((cells) =>
      cells.map((text, at) => (at === cells.length - 1 ? text : text.padEnd(this.#widths[at] ?? 0))).join(''),
    );
  }

  #rowOf({ cells, object }: ServerRow): string[] {
    const { showsNamespace, namePrefix } = this.#options;
    const texts = this.#shown.map((at, index) => `${index === 0 ? namePrefix : ''}${cellText(cells[at])}`);
    return [...(showsNamespace ? [object?.metadata?.namespace ?? ''] : []), ...texts];
  }
}

/** Missing values are empty; only the first line of a text is shown. */
function cellText(cell: unknown): string {
  if (cell === null || cell === undefined) return '';
  if (typeof cell !== 'string') return JSON.stringify(cell);
  const end = cell.search(/[\f\n\r]/);
  return end < 0 ? cell : `${cell.slice(0, end)}...`;
}
