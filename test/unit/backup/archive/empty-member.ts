/** The receiving side of a restore, as in a member, but without HTTP and a disk. */
import { ADMIN_PATHS } from '../../../../src/api/admin-calls.ts';
import { replayRequest } from '../../../../src/api/replay-calls.ts';
import type { ReplayBytesRequest, ReplayRequest } from '../../../../src/api/replay-calls.ts';
import { Refusal } from '../../../../src/backup/archive/member-client.ts';
import type { MemberClient } from '../../../../src/backup/archive/member-client.ts';
import type { Result } from '../../../../src/base/result.ts';
import { RestoreUpload } from '../../../../src/server/restore-upload.ts';
import type { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { RestoreScratch } from '../../../../src/server/restore-scratch.ts';
import { SMALL_CACHE_BYTES } from '../../../support/memory-pages.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';

type Calls = Pick<MemberClient, 'post' | 'restoreChunk' | 'restoreState' | 'replayBytes' | 'replayHead'>;

const refused = (code: string, message: string): Error => new Error(message, { cause: new Refusal(code, message) });

function accepted<Value>(result: Result<Value, string>): Value {
  if (!result.ok) throw refused('not-restorable', result.reason);
  return result.value;
}

export function newUpload(): RestoreUpload {
  return new RestoreUpload(new RestoreScratch(new SimulatedDisk(), 'restore', new MemoryPageFile(), SMALL_CACHE_BYTES));
}

export class EmptyMember {
  state: StateMachine | null = null;
  readonly blobs: string[] = [];
  /** What the archiver has encoded itself. */
  uploadedBytes = 0;
  /** Replace it to restart the member. */
  upload = newUpload();
  readonly #replayBytesMax: number;

  constructor(replayBytesMax = Infinity) {
    this.#replayBytesMax = replayBytesMax;
  }

  readonly client = {
    restoreChunk: async ({ blob }) => void this.blobs.push(blob),
    restoreState: async (request, bytes) => {
      this.uploadedBytes += bytes.length;
      accepted(await this.upload.receive(request, bytes, Infinity));
    },
    replayBytes: async (request, bytes) => {
      await this.#replay(request, Buffer.from(bytes));
    },
    replayHead: async (memberId) => (await this.#replay(replayRequest.parse({ type: 'head', memberId }))) as Buffer,
    post: async (path, body) => {
      if (path === ADMIN_PATHS.restoreReplay) return this.#replay(replayRequest.parse(body));
      if (path === ADMIN_PATHS.restore) this.state = accepted(this.upload.finish(body));
      return {};
    },
  } satisfies Calls as Calls as MemberClient;

  async #replay(request: ReplayRequest | ReplayBytesRequest, bytes: Buffer = Buffer.alloc(0)): Promise<object> {
    const answer = await this.upload.replay.answer(request, [bytes], this.#replayBytesMax);
    if (!answer.ok) throw refused(answer.reason.code, answer.reason.message);
    return answer.value;
  }
}
