/** Passes backups and their logs on to the member that is restored, without decoding them (api/replay-calls.ts). */
import { ADMIN_PATHS } from '../../api/admin-calls.ts';
import { REPLAY_BYTES_MAX, REPLAY_DAMAGED, REPLAY_TOO_LARGE } from '../../api/replay-calls.ts';
import type { ReplayBytesRequest, ReplayRequest } from '../../api/replay-calls.ts';
import { ByteWriter } from '../../base/bytes.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { MemberId } from '../../base/ids.ts';
import type { SlotRange } from '../../base/slots.ts';
import { CATALOG } from '../../catalog.ts';
import { StateMachineRestorer } from '../../storage/keyspace/state-machine.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { manifestName } from './archive.ts';
import type { Archive, ArchivedEntry } from './archive.ts';
import { ByteSender } from './byte-sender.ts';
import { copyingCallMs, refusalCodeOf } from './member-client.ts';
import type { MemberClient } from './member-client.ts';
import { Playback, reportingDamage, stateChunksOf } from './playback.ts';
import type { LoadBackup, StateBuilder } from './source.ts';
import { checkFeatureLevel } from './state-checks.ts';
import { ArchiveDamagedError } from './store.ts';
import { folderOf } from './timeline.ts';
import type { Manifest } from './timeline.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';

/** The member has no room for a replay. The archiver then has to build the state. */
export class CannotReplayError extends Error {
  override readonly name = 'CannotReplayError';
}

/** A call to the member has failed. `refusalCodeOf` works for it. */
export class RelayError extends Error {
  override readonly name = 'RelayError';
}

/** The replays for one new shard. */
export class Relay {
  /** Identifies the keys that the member has kept so far; null before the first replay has ended. */
  checksum: number | null = null;
  /** Of the replays that have ended. */
  endedBytes = 0;
  /** The most bytes that one attempt has sent. */
  furthestBytes = 0;
  readonly member: MemberClient;
  readonly memberId: MemberId;
  /** Only shard 0 has the keys of etcd. */
  readonly isShard0: boolean;

  constructor(member: MemberClient, memberId: MemberId, shard: number) {
    this.member = member;
    this.memberId = memberId;
    this.isShard0 = shard === 0;
  }

  /** The next replay is the first one. */
  startOver(): void {
    this.checksum = null;
    this.endedBytes = 0;
  }

  readonly load: LoadBackup = (archive, backup) => new MemberReplay(this, archive, backup).sendBackup(archive);
}

class MemberReplay extends Playback implements StateBuilder {
  readonly #relay: Relay;
  readonly #sender: ByteSender;
  #sentBytes = 0;
  #type: ReplayBytesRequest['type'] = 'backup';
  /** What is damaged if the member says so. It only names the entry, because a request spans several segments. */
  #subject: string;

  constructor(relay: Relay, archive: Archive, backup: Manifest) {
    super(archive, backup);
    this.#relay = relay;
    this.#subject = manifestName(backup);
    this.#sender = new ByteSender(REPLAY_BYTES_MAX, (...request) => this.#send(...request), relay.checksum ?? 0);
  }

  async sendBackup(archive: Archive): Promise<this> {
    const { memberId, checksum } = this.#relay;
    const { index, stateHash, bytes } = this.backup;
    await this.#ask({ type: 'begin', memberId, after: checksum, index, stateHash, bytes });
    try {
      await reportingDamage(this.#subject, async () => {
        for await (const chunk of await stateChunksOf(archive, this.backup)) await this.#sender.add([chunk]);
      });
    } catch (error) {
      // A request that is still on its way would disturb the next backup.
      await this.#sender.settled();
      throw error;
    }
    await this.#sender.flush();
    // An empty log makes the member check the backup now, while an earlier one can still replace it.
    this.#type = 'log';
    await this.#sender.flush();
    this.#subject = `${folderOf(this.backup)}/log`;
    return this;
  }

  async finish(slots: readonly SlotRange[]): Promise<StateMachine> {
    const relay = this.#relay;
    const { member, memberId } = relay;
    await this.#sender.flush();
    const { crc32 } = this.#sender;
    const keepsEtcd = relay.isShard0 && relay.checksum === null;
    const timeoutMs = copyingCallMs(this.#sentBytes);
    await this.#ask({ type: 'end', memberId, crc32, slots, keepsEtcd }, timeoutMs);
    relay.checksum = crc32;
    relay.endedBytes += this.#sentBytes;
    const head = new StateMachineRestorer(CATALOG, scratchPages());
    const next = (): Promise<Buffer> => this.#explained(member.replayHead(memberId));
    for (let bytes = await next(); bytes.length > 0; bytes = await next()) head.push(bytes);
    const state = head.finish();
    checkFeatureLevel(state);
    return state;
  }

  protected async applyEntries(entries: readonly ArchivedEntry[]): Promise<void> {
    this.index += entries.length;
    await this.#sender.add(encoded(entries));
  }

  #send(bytes: Buffer, offset: number, onWritten: () => void): Promise<void> {
    const relay = this.#relay;
    this.#sentBytes = offset + bytes.length;
    relay.furthestBytes = Math.max(relay.furthestBytes, relay.endedBytes + this.#sentBytes);
    return this.#explained(relay.member.replayBytes({ memberId: relay.memberId, type: this.#type, offset }, bytes, onWritten));
  }

  #ask(request: ReplayRequest, timeoutMs?: number): Promise<unknown> {
    return this.#explained(this.#relay.member.post(ADMIN_PATHS.restoreReplay, request, timeoutMs));
  }

  async #explained<Value>(call: Promise<Value>): Promise<Value> {
    try {
      return await call;
    } catch (error) {
      const [code, message] = [refusalCodeOf(error), errorMessage(error)];
      if (code === REPLAY_TOO_LARGE) throw new CannotReplayError(message, { cause: error });
      if (code === REPLAY_DAMAGED) throw new ArchiveDamagedError(this.#subject, message, { cause: error });
      throw new RelayError(message, { cause: error instanceof Error ? error.cause : error });
    }
  }
}

function* encoded(entries: readonly ArchivedEntry[]): Generator<Buffer, void, undefined> {
  for (const { stateHash, payload } of entries) {
    const start = new ByteWriter(32).uint32(0).text(stateHash).view();
    start.writeUInt32LE(start.length - 4 + payload.length);
    yield start;
    yield payload;
  }
}
