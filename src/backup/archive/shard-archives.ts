/** The archives of the shards of one cluster. Each is listed when it is first needed. */
import { ALL_SLOTS, slotsText, slotsWithout } from '../../base/slots.ts';
import { nameOf } from '../../interfaces/s3/chunks/blocks.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { hasContentElsewhere } from '../../interfaces/s3/objects/locations.ts';
import type { Archive } from './archive.ts';
import type { Piece } from './cut.ts';
import { covers } from './periods.ts';
import type { Summary } from './shard-summary.ts';
import { readSource, sourceAfter } from './source.ts';
import type { LoadBackup, RestoreProgress, Source } from './source.ts';
import { ArchiveDamagedError } from './store.ts';
import { periodsOf, timeText } from './timeline.ts';
import type { Part } from './transfer.ts';

const NOT_ALL_SHARDS = 'the cluster had several shards at that time, but the archive lacks their summaries; set an earlier time';

export interface SourcedPiece extends Piece {
  /** Without it, the files are looked up in the timeline. */
  readonly source?: Source;
}

export interface ShardFolder {
  readonly shard: number;
  readonly folder: string;
}

export function foldersOf(summaries: readonly Summary[]): readonly ShardFolder[] {
  return summaries.flatMap(({ number, histories }) => histories.map(({ folder }) => ({ shard: number, folder })));
}

export class ShardArchives {
  readonly #whole: Archive;
  readonly #clusterId: string;
  readonly #folders: readonly ShardFolder[];
  readonly #opened = new Map<string, Promise<Archive>>();

  /**
   * @param whole already listed
   * @param folders empty if the cluster had only one shard
   */
  constructor(whole: Archive, clusterId: string, folders: readonly ShardFolder[]) {
    this.#whole = whole;
    this.#clusterId = clusterId;
    this.#folders = folders;
  }

  async sourceOf({ shard, folder, timeMs, lastIndex, source }: SourcedPiece): Promise<Source> {
    if (source) return source;
    const archive = await this.open(folder);
    const timeline = archive.timeline(folder);
    const backup = timeline.backups.findLast((manifest) => manifest.timeMs <= timeMs);
    if (!backup || !covers(periodsOf(timeline), timeMs))
      throw new Error(
        `cannot restore shard ${shard} to ${timeText(timeMs)}: files or keys are missing for ${archive.location}/${folder}`,
      );
    return sourceAfter(timeline, backup, lastIndex === null ? timeMs : null, lastIndex);
  }

  /** Returns a state that has all slots of the piece. */
  async read(piece: SourcedPiece, load: LoadBackup, progress?: RestoreProgress): Promise<Part> {
    const { shard, folder, slots, timeMs } = piece;
    const source = await this.sourceOf(piece);
    const builder = await readSource(await this.open(folder), source, load, progress);
    const { index } = builder;
    const state = await builder.finish(slots);
    const owned = state.shard?.owned ?? (shard === 0 ? [ALL_SLOTS] : []);
    if (this.#folders.length === 0 && (state.shard?.isSharded === true || hasContentElsewhere(state.spaces.view('objects'))))
      throw new Error(NOT_ALL_SHARDS);
    if (slotsWithout(slots, owned).length > 0 || index !== (source.lastIndex ?? index))
      throw new ArchiveDamagedError(folder, `shard ${shard} lacks slots ${slotsText(slots)} at ${timeText(timeMs)}`);
    return { state, index, slots };
  }

  /** @param own tried first. Chunks never change, so any timeline of the shard will do. @throws ArchiveDamagedError */
  async readChunk(shard: number, chunk: Chunk, own: Piece): Promise<Buffer> {
    for (const { folder } of [own, ...this.#folders].filter((each) => each.shard === shard)) {
      const { chunks } = await this.open(folder);
      if (chunks.has(folder, chunk)) return chunks.read(folder, chunk);
    }
    const owner = this.#folders.length === 0 ? '' : ` of shard ${shard}`;
    throw new ArchiveDamagedError(`chunk ${nameOf(chunk)}${owner}`, 'it is missing');
  }

  async open(folder: string): Promise<Archive> {
    const [clusterId = ''] = folder.split('/');
    if (clusterId === this.#clusterId) return this.#whole;
    const archive = this.#whole.shardsOf(this.#clusterId);
    const opening = this.#opened.get(clusterId) ?? archive.refresh(clusterId, () => undefined).then(() => archive);
    this.#opened.set(clusterId, opening);
    // The next attempt lists it again.
    opening.catch(() => this.#opened.delete(clusterId));
    return opening;
  }
}
