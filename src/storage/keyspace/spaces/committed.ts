/**
 * The committed rows, for readers outside the log. On a leader, their roots change with every commit and undo, and the pages of earlier
 * roots are freed. So a view or table that is kept looks them up again for each call (rule S30).
 */
import type { Row, SpaceName, SpaceView } from '../../../base/space.ts';
import type { Spaces } from './spaces.ts';

type TableView = ReturnType<SpaceView['table']>;

export class CommittedSpaces {
  readonly #current: () => Spaces;

  constructor(current: () => Spaces) {
    this.#current = current;
  }

  get bytes(): number {
    return this.#current().bytes;
  }

  set onNewRow(listener: Spaces['onNewRow']) {
    this.#current().onNewRow = listener;
  }

  view(space: SpaceName): SpaceView {
    return new CommittedView(this.#current, space);
  }
}

class CommittedView implements SpaceView {
  readonly #current: () => Spaces;
  readonly #space: SpaceName;

  constructor(current: () => Spaces, space: SpaceName) {
    this.#current = current;
    this.#space = space;
  }

  get bytes(): number {
    return this.#current().view(this.#space).bytes;
  }

  table(name: string): TableView {
    return new CommittedTable(() => this.#current().table(this.#space, name));
  }
}

class CommittedTable implements TableView {
  readonly #current: () => TableView;

  constructor(current: () => TableView) {
    this.#current = current;
  }

  get size(): number {
    return this.#current().size;
  }

  get(key: Buffer): Buffer | undefined {
    return this.#current().get(key);
  }

  has(key: Buffer): boolean {
    return this.#current().has(key);
  }

  rankOf(key: Buffer): number {
    return this.#current().rankOf(key);
  }

  at(rank: number): Row | undefined {
    return this.#current().at(rank);
  }

  range(from: Buffer | null, to: Buffer | null, valueBytesMax?: number): Iterable<Row> {
    return this.#current().range(from, to, valueBytesMax);
  }
}
