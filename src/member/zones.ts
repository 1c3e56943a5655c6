/**
 * Which member is in which availability zone. A pod can't read the labels of its node, so the operator tells each member the zones of its
 * shard, and shards pass them on to each other. Without an operator, they are part of the setting `peers`.
 */
import { isDeepStrictEqual } from 'node:util';
import { zoneList } from '../api/zones.ts';
import type { ZoneList } from '../api/zones.ts';
import type { Disk } from '../replication/log/disk.ts';
import { NoteFile } from './integrity/note-file.ts';
import type { NodeConfig } from './settings/node-config.ts';
import type { Log } from './status/log.ts';

export class Zones {
  /** Of this member's shard; undefined until it is told. */
  ofShard: ZoneList | undefined;
  readonly #ofOtherShards = new Map<number, ZoneList>();
  readonly #config: Pick<NodeConfig, 'name' | 'shard' | 'peers'>;
  /** Clients ask for the zone only when they connect, which can be before the operator has seen a restart. */
  readonly #file: NoteFile<ZoneList>;

  constructor(config: Pick<NodeConfig, 'name' | 'shard' | 'peers'>, disk: Disk, log: Log) {
    this.#config = config;
    this.#file = new NoteFile<ZoneList>(disk, 'zones.json', zoneList, log, 'zones-not-kept');
  }

  get own(): string | null {
    return this.of(this.#config.name);
  }

  /** Null if it has none, or if that isn't known yet. The zones of another shard arrive with the first connection to it. */
  of(member: string, shard = this.#config.shard): string | null {
    const { peers } = this.#config;
    const told = shard === this.#config.shard ? this.ofShard : this.#ofOtherShards.get(shard);
    const isMember = ({ name }: { readonly name: string }): boolean => name === member;
    return (told?.find(isMember) ?? (typeof peers === 'string' ? undefined : peers.findLast(isMember)))?.zone ?? null;
  }

  learn(shard: number, zones: ZoneList): void {
    this.#ofOtherShards.set(shard, zones);
  }

  async load(): Promise<void> {
    const saved = await this.#file.read();
    this.ofShard ??= saved ?? undefined;
  }

  async save(): Promise<void> {
    if (this.ofShard && !isDeepStrictEqual(await this.#file.read(), this.ofShard)) await this.#file.write(this.ofShard);
  }
}
