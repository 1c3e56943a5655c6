/** Some memory can't wait for room: output that has been created, and input that has arrived. Only ending its holder frees it (rule S17). */
export interface Holder {
  readonly bytes: number;
  /** What the kernel buffers for it. This is slow to find out. */
  socketBytes?(): number;
  end(): void;
}

/**
 * The only place that ends anybody for memory: the largest first, and of equal ones the newest.
 *
 * @param isEnough is asked before each one, with the bytes of those that were ended
 */
export function endLargest<Each extends Holder>(holders: readonly Each[], isEnough: (freedBytes: number) => boolean): Each[] {
  const ended: Each[] = [];
  let freedBytes = 0;
  for (const holder of holders.toReversed().sort((left, right) => right.bytes - left.bytes)) {
    if (holder.bytes === 0 || isEnough(freedBytes)) break;
    freedBytes += holder.bytes;
    ended.push(holder);
    holder.end();
  }
  return ended;
}

export class Holders {
  /** Since the start of the process. */
  ended = 0;
  readonly #sources = new Set<() => Iterable<Holder>>();
  readonly #readers = new Set<() => void>();

  /** Adds the clients of a server. Returns a function that removes them. */
  addClients(source: () => Iterable<Holder>): () => void {
    this.#sources.add(source);
    return () => this.#sources.delete(source);
  }

  /** Returns how much they have held. @param keptBytes what all clients together may always hold */
  endClients(neededBytes: number, keptBytes: number, countsSockets: boolean): number {
    const holders = [...this.#sources]
      .flatMap((source) => [...source()])
      .map((holder) => ({ bytes: holder.bytes + (countsSockets ? (holder.socketBytes?.() ?? 0) : 0), end: () => holder.end() }));
    // Replies that wait for a commit have no holder yet. Ending everybody else wouldn't free them.
    const bytesMax = Math.min(neededBytes, bytesOf(holders) - keptBytes);
    const ended = endLargest(holders, (freedBytes) => freedBytes >= bytesMax);
    this.ended += ended.length;
    return bytesOf(ended);
  }

  /** For something that holds a fork of the data for as long as it likes. Call the returned function when it has ended. */
  addReader(end: () => void): () => void {
    this.#readers.add(end);
    return () => this.#readers.delete(end);
  }

  /** Forks keep replaced pages, so a full disk ends them. */
  endReaders(): void {
    for (const end of [...this.#readers]) {
      this.#readers.delete(end);
      end();
    }
  }
}

function bytesOf(holders: readonly Holder[]): number {
  return holders.reduce((sum, { bytes }) => sum + bytes, 0);
}
