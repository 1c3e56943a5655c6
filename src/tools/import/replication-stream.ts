/**
 * Splits what a Redis server sends to a replica: lines that answer the handshake, then its data as an RDB file, then commands. The
 * file is preceded by its length, or followed by an end mark that was announced.
 */
const NEWLINE = 0x0a;
const MARK_BYTES = 40;
const LINE_BYTES_MAX = 64 * 1024;
const EMPTY = Buffer.alloc(0);

export interface ReplicationHandlers {
  readonly line: (line: string) => void;
  /** @param bytes the length of the file, or null if the server doesn't know it yet */
  readonly snapshotStart: (bytes: number | null) => void;
  readonly snapshot: (chunk: Buffer) => void;
  readonly snapshotEnd: () => void;
  readonly commands: (chunk: Buffer) => void;
}

export class ReplicationStream {
  readonly #handlers: ReplicationHandlers;
  #mode: 'lines' | 'sized' | 'marked' | 'commands' = 'lines';
  /** An incomplete line, or the last bytes of the file, which could be part of the end mark. */
  #held: Buffer = EMPTY;
  #missingBytes = 0;
  #mark: Buffer = EMPTY;

  constructor(handlers: ReplicationHandlers) {
    this.#handlers = handlers;
  }

  /** No file follows: the server continues with the commands that this replica has missed. */
  continue(): void {
    this.#mode = 'commands';
  }

  /** @throws Error if the input is invalid */
  take(chunk: Buffer): void {
    let rest = chunk;
    while (rest.length > 0) {
      switch (this.#mode) {
        case 'lines':
          rest = this.#line(rest);
          break;
        case 'sized':
          rest = this.#sized(rest);
          break;
        case 'marked':
          this.#marked(rest);
          return;
        case 'commands':
          this.#handlers.commands(rest);
          return;
      }
    }
  }

  #line(chunk: Buffer): Buffer {
    const end = chunk.indexOf(NEWLINE);
    this.#held = Buffer.concat([this.#held, end < 0 ? chunk : chunk.subarray(0, end)]);
    if (this.#held.length > LINE_BYTES_MAX) throw new Error('the source sent a line that is too long');
    if (end < 0) return EMPTY;
    const line = this.#held.toString('utf8').trimEnd();
    this.#held = EMPTY;
    // Empty lines keep the connection open while the server prepares the file.
    if (line.startsWith('$')) this.#announce(line);
    else if (line !== '') this.#handlers.line(line);
    return chunk.subarray(end + 1);
  }

  #announce(line: string): void {
    if (line.startsWith('$EOF:')) {
      this.#mark = Buffer.from(line.slice(5), 'latin1');
      if (this.#mark.length !== MARK_BYTES) throw new Error('the source announced its data with an invalid mark');
      this.#mode = 'marked';
      this.#handlers.snapshotStart(null);
      return;
    }
    if (!/^\$\d{1,15}$/.test(line)) throw new Error('the source announced its data with an invalid length');
    this.#missingBytes = Number(line.slice(1));
    this.#mode = 'sized';
    this.#handlers.snapshotStart(this.#missingBytes);
  }

  #sized(chunk: Buffer): Buffer {
    const part = chunk.subarray(0, this.#missingBytes);
    this.#missingBytes -= part.length;
    this.#handlers.snapshot(part);
    if (this.#missingBytes === 0) this.#finish();
    return chunk.subarray(part.length);
  }

  /** After the end mark, the server sends nothing until the replica acknowledges the file. */
  #marked(chunk: Buffer): void {
    const bytes = Buffer.concat([this.#held, chunk]);
    const end = Math.max(0, bytes.length - MARK_BYTES);
    if (end > 0) this.#handlers.snapshot(bytes.subarray(0, end));
    this.#held = bytes.subarray(end);
    if (!this.#held.equals(this.#mark)) return;
    this.#held = EMPTY;
    this.#finish();
  }

  #finish(): void {
    this.#mode = 'commands';
    this.#handlers.snapshotEnd();
  }
}
