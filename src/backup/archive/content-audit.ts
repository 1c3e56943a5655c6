/**
 * Finds the times at which shard 0 has names of objects whose content another shard has lost. The archiver of that shard can't notice
 * this, because its state has no trace of the content. A shard only loses content when it starts a new timeline, so an audit is rare.
 * Objects may be deleted before the audit, so it also restores shard 0 to the start of that timeline.
 */
import type { Clock } from '../../base/clock.ts';
import type { SpaceView } from '../../base/space.ts';
import { chunksOf } from '../../interfaces/s3/chunks/blocks.ts';
import { blobText } from '../../interfaces/s3/objects/contents.ts';
import { locatedBlobs } from '../../interfaces/s3/objects/relocation.ts';
import type { LocatedBlob } from '../../interfaces/s3/objects/relocation.ts';
import type { Archive } from './archive.ts';
import { historiesOf } from './cut.ts';
import { followBlobs, isInUse } from './past-blobs.ts';
import type { PastBlobs } from './past-blobs.ts';
import { covers, periodsWithout } from './periods.ts';
import type { Period } from './periods.ts';
import type { Replay } from './replay.ts';
import type { ShardLedger } from './shard-ledger.ts';
import type { Audit, History } from './shard-summary.ts';

/** While content is missing, the audit is repeated after this time. If only the storage had lost it, its archiver copies it again. */
export const AUDIT_AGAIN_MS = 10 * 60_000;

/** Blobs that shard 0 had at a time, and that were not archived yet. Most of them are just on their way. */
interface Suspects {
  readonly timeMs: number;
  readonly folders: readonly string[];
  readonly blobs: readonly LocatedBlob[];
}

/** The start of a timeline of another shard, and the first time from then on that has all shards. */
interface Start {
  readonly shard: number;
  readonly fromMs: number;
  readonly coveredMs: number | undefined;
}

/** The content that was lost at the starts of these timelines. */
interface Past {
  readonly folders: readonly string[];
  readonly losses: readonly (Start & PastBlobs)[];
}

const startOf = ({ periods }: History): number => periods[0]?.fromMs ?? Infinity;

export class ContentAudit {
  /** Names a lost object; null if there is none. */
  problem: string | null = null;
  readonly #parts: { readonly archive: Archive; readonly clock: Clock };
  readonly #ledger: ShardLedger;
  #suspects: Suspects | null = null;
  #past: Past | null = null;
  #lost: readonly LocatedBlob[] = [];
  /** The blob that `problem` names. Finding its object takes a pass over all names. */
  #named: LocatedBlob | undefined;
  /** Null until this process has finished an audit. */
  #auditedAtMs: number | null = null;

  constructor(parts: { readonly archive: Archive; readonly clock: Clock }, ledger: ShardLedger) {
    this.#parts = parts;
    this.#ledger = ledger;
  }

  /** The times of the cluster that can be restored with all objects. */
  get periods(): readonly Period[] {
    const unproven = this.#unaudited.map((history) => ({ fromMs: startOf(history), toMs: Infinity }));
    return periodsWithout(this.#ledger.cuts?.intactPeriods ?? [], unproven);
  }

  /** Whether `periods` may lack times that are intact. */
  get isPending(): boolean {
    return this.#unaudited.length > 0;
  }

  /** A shard that began empty has lost nothing. */
  get #unaudited(): readonly History[] {
    const { others, audit } = this.#ledger;
    return others
      .flatMap(({ histories }) => histories)
      .filter((each) => each.emptyAtMs === null && !audit.folders.includes(each.folder));
  }

  get #folders(): readonly string[] {
    return this.#ledger.others.flatMap(({ histories }) => histories.map(({ folder }) => folder));
  }

  /** The starts that were not audited yet. Once a timeline expires, that is all of them: it may have had the only copy of content. */
  get #starts(): readonly Start[] {
    const [{ others, audit, cuts }, folders] = [this.#ledger, this.#folders];
    const hasExpired = audit.folders.some((folder) => !folders.includes(folder));
    const starts = others.flatMap(({ number: shard, histories }) =>
      histories
        .filter(({ emptyAtMs, folder }) => emptyAtMs === null && (hasExpired || !audit.folders.includes(folder)))
        .map((history): Start => {
          const fromMs = startOf(history);
          const period = cuts?.periods.find(({ toMs }) => toMs >= fromMs);
          return { shard, fromMs, coveredMs: period && Math.max(period.fromMs, fromMs) };
        }),
    );
    return starts.filter(({ fromMs, coveredMs }) => cuts?.hasContentAt(coveredMs ?? fromMs));
  }

  get #knowsPast(): boolean {
    return this.#past?.folders.join() === this.#folders.join() || this.#starts.length === 0;
  }

  /** Whether `step` waits for `searchPast`. */
  get isSearchDue(): boolean {
    return this.#suspects === null && !this.#knowsPast && this.#starts.every(({ coveredMs }) => coveredMs !== undefined);
  }

  /** Needs the memory of the verified state. */
  async searchPast(clusterId: string): Promise<void> {
    const [folders, losses] = [this.#folders, [] as (Start & PastBlobs)[]];
    for (const start of this.#starts) {
      const lostOf = (blobs: readonly LocatedBlob[]): Promise<readonly LocatedBlob[]> =>
        this.#missing(
          clusterId,
          blobs.filter(({ shard }) => shard === start.shard),
        );
      const found = await followBlobs(this.#parts.archive, start.coveredMs ?? start.fromMs, lostOf);
      if (found) losses.push({ ...start, ...found });
    }
    this.#past = { folders, losses };
  }

  /** Call this after the summaries were read. @param replay the verified state of shard 0 */
  async step({ objects, throughMs, backup }: Replay): Promise<void> {
    const [ledger, folders] = [this.#ledger, this.#folders];
    if (this.#suspects === null && this.#isDue(folders) && this.#knowsPast) {
      const elsewhere = locatedBlobs(objects).filter(({ shard }) => shard > 0);
      this.#suspects = { timeMs: throughMs, folders, blobs: await this.#missing(backup.clusterId, elsewhere) };
    }
    const [suspects, periods] = [this.#suspects, ledger.cuts?.periods ?? []];
    if (suspects && (suspects.blobs.length === 0 || (periods.at(-1)?.toMs ?? 0) >= suspects.timeMs)) {
      // A gap in the archive may hide the whole life of a blob.
      const needed = suspects.blobs.filter((blob) => covers(periods, suspects.timeMs) || isInUse(objects, blob));
      this.#record(await this.#missing(backup.clusterId, needed), suspects.folders, objects);
      this.#recordPast(objects, throughMs);
    }
    if (this.#auditedAtMs !== null) this.#followDeletions(objects, throughMs);
    await ledger.write();
  }

  #isDue(folders: readonly string[]): boolean {
    if (this.#auditedAtMs === null || folders.join() !== this.#ledger.audit.folders.join()) return true;
    return this.#lost.length > 0 && this.#parts.clock.monotonicMs() - this.#auditedAtMs >= AUDIT_AGAIN_MS;
  }

  /** As in a restore, any timeline of the shard will do. One shard at a time, because a listing needs memory for all its chunks. */
  async #missing(clusterId: string, blobs: readonly LocatedBlob[]): Promise<readonly LocatedBlob[]> {
    let missing = blobs;
    for (const { number, clusterId: shardId, histories } of this.#ledger.others) {
      if (!missing.some(({ shard }) => shard === number)) continue;
      const archive = this.#parts.archive.shardsOf(clusterId);
      await archive.refresh(shardId, () => undefined);
      const isArchived = ({ copy, size }: LocatedBlob): boolean =>
        chunksOf({ id: copy, size }).every((chunk) => histories.some(({ folder }) => archive.chunks.has(folder, chunk)));
      missing = missing.filter((blob) => blob.shard !== number || !isArchived(blob));
    }
    return missing;
  }

  #record(lost: readonly LocatedBlob[], folders: readonly string[], objects: SpaceView): void {
    const { audit, others } = this.#ledger;
    const shards = new Set(lost.map(({ shard }) => shard));
    const isRepaired = (shard: number): boolean => {
      const before = this.#lost.filter((blob) => blob.shard === shard);
      return !shards.has(shard) && before.length > 0 && before.every((blob) => isInUse(objects, blob));
    };
    const kept = audit.losses.filter(({ shard, toMs }) => toMs !== null || !isRepaired(shard));
    const added = [...shards]
      .filter((shard) => !kept.some((loss) => loss.shard === shard && loss.toMs === null))
      .map((shard) => {
        const audited = historiesOf(others, shard).filter(({ folder }) => folders.includes(folder));
        return { shard, fromMs: Math.max(0, ...audited.map(startOf)), toMs: null };
      });
    this.#ledger.audit = { folders, losses: [...kept, ...added] };
    [this.#lost, this.#suspects, this.#auditedAtMs] = [lost, null, this.#parts.clock.monotonicMs()];
  }

  /** Adds the times that `#record` can't see: those of objects that are deleted by now, and those before a second loss. */
  #recordPast(objects: SpaceView, nowMs: number): void {
    const { audit } = this.#ledger;
    const added = (this.#past?.losses ?? []).flatMap(({ shard, fromMs, throughMs, left }): Audit['losses'] => {
      const open = audit.losses.find((loss) => loss.shard === shard && loss.toMs === null);
      const isRepaired = !open && left.length > 0 && left.every((blob) => isInUse(objects, blob));
      const toMs = open ? open.fromMs - 1 : left.length === 0 ? throughMs : nowMs - 1;
      const isKnown = audit.losses.some(
        (loss) => loss.shard === shard && loss.fromMs <= fromMs && (loss.toMs ?? Infinity) >= toMs,
      );
      return isRepaired || isKnown || toMs < fromMs ? [] : [{ shard, fromMs, toMs }];
    });
    this.#ledger.audit = { ...audit, losses: [...audit.losses, ...added] };
    this.#past = null;
  }

  /** A loss ends when the last of its objects is deleted or overwritten. */
  #followDeletions(objects: SpaceView, throughMs: number): void {
    const { audit } = this.#ledger;
    const firstInUse = (shard: number): LocatedBlob | undefined =>
      this.#lost.find((blob) => blob.shard === shard && isInUse(objects, blob));
    const losses = audit.losses.map((loss) =>
      loss.toMs === null && !firstInUse(loss.shard) ? { ...loss, toMs: throughMs - 1 } : loss,
    );
    this.#ledger.audit = { ...audit, losses };
    const open = losses.find(({ toMs }) => toMs === null);
    const blob = open && firstInUse(open.shard);
    if (!blob) [this.#lost, this.problem] = [[], null];
    else if (blob !== this.#named)
      this.problem = `cannot archive ${blobText(objects, blob.copy)}: shard ${blob.shard} has lost its content; delete all objects with the storage class LOST, or upload them again`;
    this.#named = blob;
  }
}
