/** Where the bytes of a received snapshot go. It is loaded into pages as it arrives, and becomes a checkpoint. */
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import type { LogBase } from '../../replication/consensus/core.ts';
import { DiskError } from '../../replication/log/disk.ts';
import { ChecksummedReader, readChunks, readHeader } from '../../replication/log/snapshot-codec.ts';
import { SnapshotDamagedError } from '../../replication/log/snapshot-files.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { SNAPSHOT_CHUNK_BYTES } from '../../storage/keyspace/limits.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { MemberPages } from '../cache/member-pages.ts';
import { restoreState } from './state.ts';
import type { LoadCooling } from '../../storage/keyspace/keys/load-cooler.ts';

/** Verified data. The next start would begin with it, or with a later state. */
export interface DurableCopy {
  readonly base: LogBase;
  /** Whoever gets it must end it. Null for pages, which only a start can open, and for a trial. */
  readonly state: StateMachine | null;
}

/** A snapshot or a copy of pages that is arriving. One call at a time, except for `abandon`. */
export interface IncomingCopy {
  readonly receivedBytes: number;
  readonly isComplete: boolean;
  write(bytes: Uint8Array): Promise<void>;
  complete(): Promise<DurableCopy>;
  /** Deletes what was received. Does nothing after `complete`. */
  abandon(): Promise<void>;
}

export interface IncomingParts extends LoadCooling {
  readonly pages: Pick<MemberPages, 'store' | 'save'>;
  readonly catalog: Catalog;
  readonly clock: Clock;
  /** Called before the pages of a stream that has filled the disk are freed. */
  readonly filledDisk?: () => void;
}

/** Checks a stream without storing it. */
export function trySnapshot(parts: IncomingParts): IncomingSnapshot {
  return new IncomingSnapshot({ ...parts, roomBytes: () => Infinity }, true);
}

export class IncomingSnapshot implements IncomingCopy {
  receivedBytes = 0;
  readonly #parts: IncomingParts;
  readonly #isTrial: boolean;
  readonly #loading: Promise<void>;
  #loaded: DurableCopy | null = null;
  #unread: Uint8Array = Buffer.alloc(0);
  #isAbandoned = false;
  /** The loader and the caller of `write` take turns. */
  #wakeLoader: () => void = () => undefined;
  #writer: { readonly resolve: () => void; readonly reject: (error: unknown) => void } | null = null;

  constructor(parts: IncomingParts, isTrial = false) {
    this.#isTrial = isTrial;
    this.#parts = parts;
    this.#loading = this.#load().then(
      () => this.#writer?.resolve(),
      (error: unknown) => this.#writer?.reject(error),
    );
  }

  get isComplete(): boolean {
    return this.#loaded !== null;
  }

  async write(bytes: Uint8Array): Promise<void> {
    if (this.#parts.roomBytes() < 0) {
      this.#parts.filledDisk?.();
      throw new DiskError('ENOSPC', `the disk is full after ${this.receivedBytes} bytes of the snapshot`);
    }
    this.#unread = bytes;
    await new Promise<void>((resolve, reject) => {
      this.#writer = { resolve, reject };
      this.#wakeLoader();
    });
    this.receivedBytes += bytes.length;
  }

  async complete(): Promise<DurableCopy> {
    const loaded = present(this.#loaded, 'only a whole snapshot is completed');
    this.#loaded = null;
    try {
      if (loaded.state) await this.#parts.pages.save(loaded.state.checkpoint(), loaded.base);
      return loaded;
    } catch (error) {
      loaded.state?.end();
      throw error;
    }
  }

  async abandon(): Promise<void> {
    this.#isAbandoned = true;
    this.#wakeLoader();
    await this.#loading;
    this.#loaded?.state?.end();
    this.#loaded = null;
  }

  async #load(): Promise<void> {
    const { clock, catalog, pages } = this.#parts;
    let reused: Buffer | null = null;
    const bufferOf = (length: number): Buffer =>
      reused && length <= reused.length ? reused.subarray(0, length) : Buffer.allocUnsafe(length);
    const reader = new ChecksummedReader((length) => this.#fill(bufferOf(length)), Infinity);
    const { base } = await readHeader(reader);
    reused = Buffer.allocUnsafeSlow(SNAPSHOT_CHUNK_BYTES);
    const chunks = readChunks(reader);
    if (this.#isTrial) while (!(await chunks.next()).done);
    const state = this.#isTrial ? null : await restoreState(chunks, clock, catalog, pages.store, this.#parts);
    this.#loaded = { base, state };
  }

  async #fill(target: Buffer): Promise<Buffer> {
    for (let end = 0; end < target.length;) {
      if (this.#isAbandoned) throw new SnapshotDamagedError('the transfer has ended');
      if (this.#unread.length === 0) {
        this.#writer?.resolve();
        await new Promise<void>((resolve) => (this.#wakeLoader = resolve));
        continue;
      }
      const part = this.#unread.subarray(0, target.length - end);
      target.set(part, end);
      end += part.length;
      this.#unread = this.#unread.subarray(part.length);
    }
    return target;
  }
}
