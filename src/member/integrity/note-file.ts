/** A small JSON file in the member's folder that only saves work. If it is lost or damaged, or the disk is full, nothing else fails. */
import type { z } from 'zod';
import { Semaphore } from '../../base/semaphore.ts';
import { CURRENT_FOLDER } from '../../replication/log/data-folder.ts';
import { DiskError } from '../../replication/log/disk.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { pathIn, readWholeFile, writeDurably } from '../../replication/log/durable-file.ts';
import { parsedJson } from '../../storage/keyspace/content/check-note.ts';
import type { Log, LogEvent } from '../status/log.ts';

export class NoteFile<Note> {
  readonly #disk: Disk;
  readonly #name: string;
  readonly #schema: z.ZodType<Note>;
  readonly #log: Log;
  readonly #failure: LogEvent;
  readonly #turns = new Semaphore(1);

  constructor(disk: Disk, name: string, schema: z.ZodType<Note>, log: Log, failure: LogEvent = 'scrub-failed') {
    [this.#disk, this.#name, this.#schema, this.#log, this.#failure] = [disk, name, schema, log, failure];
  }

  read(): Promise<Note | null> {
    return this.#use(async (path) =>
      (await this.#disk.exists(path)) ? parsedJson(this.#schema, (await readWholeFile(this.#disk, path)).toString()) : null,
    );
  }

  /** @param note null deletes the file */
  async write(note: Note | null): Promise<void> {
    await this.#use((path) =>
      note === null
        ? this.#disk.remove(path)
        : writeDurably(this.#disk, CURRENT_FOLDER, this.#name, Buffer.from(JSON.stringify(note))),
    );
  }

  /** Waits for the writes so far. */
  drain(): Promise<void> {
    return this.#turns.run(async () => undefined);
  }

  async #use<Value>(act: (path: string) => Promise<Value>): Promise<Value | null> {
    try {
      return await this.#turns.run(() => act(pathIn(CURRENT_FOLDER, this.#name)));
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#log.warn(
        { event: this.#failure, file: this.#name, error: error.message },
        'failed to read or write an optional file',
      );
      return null;
    }
  }
}
