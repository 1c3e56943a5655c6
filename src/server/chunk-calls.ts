/** Gives the archiver the chunks of this member, and receives those of a restore. */
import type { ChunkRequest, RestoreChunkRequest } from '../api/admin-calls.ts';
import { VOLUME_BYTES_FIXED } from '../api/sizing.ts';
import { allBlocks, ChunkError } from '../interfaces/s3/chunks/blocks.ts';
import { ChunkStore } from '../interfaces/s3/chunks/chunk-store.ts';
import { joinBlocks, splitBlocks } from '../interfaces/s3/chunks/whole-chunk.ts';
import type { StateMachine } from '../storage/keyspace/state-machine.ts';
import { missingChunks } from '../backup/recovery/surviving-chunks.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { Semaphore } from '../base/semaphore.ts';
import { storesContent } from '../interfaces/s3/content/copies-report.ts';
import type { StorageNode } from '../member/storage-node.ts';

export const NO_S3_API = 'the archive has objects, but this member has no S3 API; set spec.interfaces.s3.enabled to true';

export class ChunkCalls {
  readonly #node: StorageNode;
  /** One at a time, so that backups leave enough I/O threads for the log and for clients. */
  readonly #turns = new Semaphore(1);
  #receiving: { readonly folder: string; readonly store: ChunkStore } | null = null;

  constructor(node: StorageNode) {
    this.#node = node;
  }

  /** Ignores the replicated state: the archiver also needs deleted chunks, and must work without a quorum. @throws DiskError */
  async read({ clusterId, ...chunk }: ChunkRequest): Promise<Result<Buffer, string>> {
    return this.#inTurn(async () => {
      const store = await ChunkStore.inspect(this.#node.ports.disk, clusterId);
      return joinBlocks(store.read(chunk, allBlocks(chunk)));
    });
  }

  /** The restore gives this member a new ID, which inherits these files. @throws DiskError */
  async receive({ clusterId, memberId, ...chunk }: RestoreChunkRequest, bytes: Buffer): Promise<Result<void, string>> {
    const { ports, config } = this.#node;
    if (!storesContent(config)) return refuse(NO_S3_API);
    return this.#inTurn(async () => {
      const folder = `${clusterId}/${memberId}`;
      if (this.#receiving?.folder !== folder) {
        const reserveBytes = (): number => VOLUME_BYTES_FIXED;
        this.#receiving = { folder, store: await ChunkStore.open({ disk: ports.disk, clusterId, memberId, reserveBytes }) };
      }
      await this.#receiving.store.write(chunk, splitBlocks(chunk, bytes));
    });
  }

  /** Whether every chunk of the state has been received. @throws DiskError */
  async hasAllOf(state: StateMachine, clusterId: string): Promise<boolean> {
    return (await missingChunks(this.#node.ports.disk, clusterId, state).next()).done === true;
  }

  async #inTurn<Value>(act: () => Promise<Value>): Promise<Result<Value, string>> {
    try {
      return succeed(await this.#turns.run(act));
    } catch (error) {
      if (!(error instanceof ChunkError)) throw error;
      return refuse(error.code === 'disk-full' ? `the volume has no room for the objects: ${error.message}` : error.message);
    }
  }
}
