/** Restores an archive into the first member of a new cluster or shard, and retries until that succeeds. */
import type { ArchiverReport } from '../../api/archiver-calls.ts';
import { ownerText } from '../../interfaces/s3/objects/contents.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import type { Archive } from './archive.ts';
import { FAILING_AFTER_MS } from './archiver.ts';
import { EmptyArchiveError } from './choose-backup.ts';
import type { RestoreTarget } from './choose-backup.ts';
import { findCut } from './find-cut.ts';
import { lostShardData } from './lost-shard.ts';
import type { LostShard } from './lost-shard.ts';
import type { ArchiveLog } from './log.ts';
import { refusalCodeOf } from './member-client.ts';
import type { MemberClient } from './member-client.ts';
import { CannotReplayError, Relay, RelayError } from './relay.ts';
import { replayHere } from './replay.ts';
import { ONLY_SHARD, shardDataOf } from './restore.ts';
import type { NewShard } from './restore.ts';
import type { RestoreProgress } from './source.ts';
import { ArchiveDamagedError } from './store.ts';
import { timeText } from './timeline.ts';
import { sendContent, StateUpload } from './transfer.ts';
import type { NewCluster, ShardData } from './transfer.ts';

/**
 * The pause doubles from `firstMs` to `shortMs`. An attempt may read the archive again, so after a slow attempt the pause may grow to
 * `perAttempt` times its duration, but never beyond `maxMs`.
 */
const RETRY = { firstMs: 1000, shortMs: 5000, maxMs: 60_000, perAttempt: 10 } as const;

export interface RestorerParts {
  readonly archive: Archive;
  readonly target: RestoreTarget;
  readonly member: MemberClient;
  readonly cluster: NewCluster;
  /** The one that the member starts; by default, the only one. */
  readonly shard?: NewShard | undefined;
  /** Instead of `target` and `shard`: the member replaces a lost shard of a running cluster. */
  readonly lost?: LostShard | undefined;
  /** Leave out objects whose content is missing or damaged, instead of failing. */
  readonly skipsDamaged: boolean;
  readonly clock: Clock;
  readonly log: ArchiveLog;
}

interface Failure {
  readonly sinceMs: number;
  readonly reason: string;
  readonly code: string | undefined;
  readonly sent: number;
}

export class Restorer {
  readonly #parts: RestorerParts;
  #failure: Failure | null = null;
  /** The last failure may only mean that the member has not started yet. */
  #mayPass = false;
  /** Null if the member cannot replay the archive. */
  #relay: Relay | null;
  #restoredTime: string | undefined;
  #restoredClusterId: ArchiverReport['restoredClusterId'];
  readonly #sent = new Set<string>();
  readonly #progress: RestoreProgress = { unfinished: null };
  /** Kept while chunks are sent, so that a failure of the storage doesn't cost what was read before. */
  #restored: ShardData | null = null;

  constructor(parts: RestorerParts) {
    this.#parts = parts;
    this.#relay = new Relay(parts.member, parts.cluster.memberId, (parts.lost ?? parts.shard ?? ONLY_SHARD).number);
  }

  report(): ArchiverReport {
    // The name of a new member may not resolve yet.
    const graceMs = this.#mayPass ? 4 * FAILING_AFTER_MS : 0;
    // A retry can take hours, so stop reporting the failure once it makes progress.
    if (this.#failure && this.#sentSoFar > this.#failure.sent) this.#failure = null;
    const failure = this.#failure && this.#parts.clock.monotonicMs() - this.#failure.sinceMs >= graceMs ? this.#failure : null;
    const restored = { restoredTime: this.#restoredTime, restoredClusterId: this.#restoredClusterId };
    return { task: 'restore', problem: failure?.reason ?? null, problemCode: failure?.code, ...restored };
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#parts;
    for (let delayMs: number = RETRY.firstMs; ; delayMs = Math.min(2 * delayMs, RETRY.maxMs)) {
      const startedMs = clock.monotonicMs();
      if (await this.#attempt()) return;
      const limitMs = Math.max(RETRY.shortMs, RETRY.perAttempt * (clock.monotonicMs() - startedMs));
      if (!(await pause(clock, Math.min(delayMs, limitMs), signal))) return;
    }
  }

  /** Grows whenever an attempt gets further than all before it. */
  get #sentSoFar(): number {
    return this.#sent.size + (this.#relay?.furthestBytes ?? 0);
  }

  async #read(): Promise<ShardData> {
    const { archive, target, lost, shard = ONLY_SHARD } = this.#parts;
    this.#relay?.startOver();
    const load = this.#relay?.load ?? replayHere;
    if (lost) return lostShardData(archive, lost, load);
    const cut = await findCut(archive, target);
    this.#restoredClusterId = cut.backup.clusterId;
    return shardDataOf(cut, shard, load, this.#progress);
  }

  /** Sends the content and the first part, and lets go of its memory. */
  async #sendFirst(upload: StateUpload): Promise<Pick<ShardData, 'further'> & { readonly sending: Promise<void> }> {
    const data = (this.#restored ??= await this.#read());
    this.#restoredTime = timeText(data.timeMs);
    for (const skipped of await sendContent(data, { ...this.#parts, sent: this.#sent }))
      this.#parts.log.warn({ event: 'object-skipped', object: ownerText(skipped) }, 'skipped an object whose content is damaged');
    this.#restored = null;
    return { further: data.further, sending: upload.add(data.first) };
  }

  async #attempt(): Promise<boolean> {
    const { member, cluster, clock, log } = this.#parts;
    try {
      const upload = new StateUpload(member, cluster);
      const { further, sending } = await this.#sendFirst(upload);
      await sending;
      for (const read of further) await read().then((part) => upload.add(part));
      await upload.finish(this.#relay?.checksum ?? undefined, this.#relay?.endedBytes);
      this.#failure = null;
      log.info({ event: 'restored', restoredTime: this.#restoredTime }, 'restored the archive');
      return true;
    } catch (error) {
      if (error instanceof CannotReplayError) {
        log.info(
          { event: 'replaying-in-archiver', reason: error.message },
          'the member cannot replay the archive; replaying it here',
        );
        this.#relay = this.#restored = this.#failure = null;
        return this.#attempt();
      }
      const isRejected = refusalCodeOf(error) !== undefined;
      this.#mayPass = !isRejected && (this.#restoredTime !== undefined || error instanceof RelayError);
      // These need a person, and the archive may be another one by then.
      if (isRejected || (error instanceof Error && error.cause instanceof ArchiveDamagedError)) this.#restored = null;
      this.#failure = {
        sinceMs: this.#failure?.sinceMs ?? clock.monotonicMs(),
        reason: errorMessage(error),
        code: error instanceof EmptyArchiveError ? error.code : undefined,
        sent: this.#sentSoFar,
      };
      log.error({ event: 'restore-failed', reason: this.#failure.reason }, 'failed to restore; retrying');
      return false;
    }
  }
}
