/** The rules for archives and two sites: who may take writes, and when the only copy of a write may be deleted (S28, S29). */
import { field } from '../support/model-api.ts';
import { ArchivePromises, keysOf, offeredTimes } from './archive-promises.ts';
import { CLUSTER, PATHS, SPARE } from './paths.ts';
import { clusterOf, textOf } from './scene.ts';
import type { OperatorSimulation } from './simulation.ts';
import type { Write } from './writer.ts';

const COUNT_EVERY_MS = 500;
/** A write may be acknowledged before the member that is asked has applied it. */
const APPLIED_WITHIN_MS = 5000;

export class WriteChecker {
  readonly archive = new ArchivePromises();
  /** How many shards each site has at most; 0 until there are two sites. */
  shardsOfSites = 0;
  /** A user has confirmed a promotion, and the old primary can't know yet. */
  allowsTwoPrimaries = false;
  finishedArchives = 0;
  /** The latest time that a status has ever offered. */
  archivedThroughMs = 0;
  readonly #world: OperatorSimulation;
  readonly #teardowns = new Set<string>();
  #countedAtMs = 0;

  constructor(world: OperatorSimulation) {
    this.#world = world;
  }

  /** Call this after each event. */
  look(): void {
    if (this.shardsOfSites === 0) return;
    const world = this.#world;
    const isWritable = (cluster: string): boolean =>
      this.#statesOf(cluster).some((state) => state !== null && state.primarySite !== null && !state.isStandby);
    if (!this.allowsTwoPrimaries && isWritable(CLUSTER) && isWritable(SPARE))
      world.failed('S28: both sites take writes, although nobody has confirmed a promotion');
    if (world.nowMs - this.#countedAtMs < COUNT_EVERY_MS) return;
    this.#countedAtMs = world.nowMs;
    this.#checkSomeSiteHasEachWrite();
  }

  #statesOf(cluster: string) {
    return Array.from({ length: this.shardsOfSites }, (_, shard) => this.#world.truthOf(shard, cluster).state());
  }

  #checkSomeSiteHasEachWrite(): void {
    const { writer, wallMs } = this.#world;
    const states = [CLUSTER, SPARE].map((cluster) => this.#statesOf(cluster));
    // The data of a site that is down can't be read.
    if (states.some(([first]) => !first)) return;
    const keys = new Set(states.flat().flatMap((state) => (state ? [...keysOf(state)] : [])));
    const isLost = ({ key, acknowledgedAtMs = Infinity, droppedAtMs }: Write): boolean =>
      acknowledgedAtMs < wallMs - APPLIED_WITHIN_MS && droppedAtMs === undefined && !keys.has(key);
    const lost = writer.writes.find(isLost);
    if (lost) this.#world.failed(`S28: neither site has ${lost.key} any more, although nobody has given it up`);
  }

  statusWritten(cluster: string): void {
    const resource = this.#resourceOf(cluster);
    // The archive of a standby has the writes of another site.
    if (field(resource, 'spec.backup') === undefined || field(resource, 'spec.sites') !== undefined) return;
    this.archivedThroughMs = Math.max(this.archivedThroughMs, ...offeredTimes(field(resource, 'status.backup')));
    this.archive.offered(field(resource, 'status'), this.#archiveOf(cluster));
  }

  isBeingRestored(cluster: string): boolean {
    return ['Deleting', 'Restoring'].includes(textOf(field(this.#resourceOf(cluster), 'status.restoreInPlace.state')));
  }

  /** Whether a deletion of members belongs to a restore in place. The first one needs a confirmation, and all writes in the archive. */
  isTeardown(cluster: string): boolean {
    const resource = this.#resourceOf(cluster);
    if (field(resource, 'status.restoreInPlace.state') !== 'Deleting') return false;
    const meant = `${textOf(field(resource, 'metadata.uid'))}/${String(field(resource, 'status.generation.number'))}`;
    if (this.#teardowns.has(meant)) return true;
    this.#teardowns.add(meant);
    const request = field(resource, 'spec.restoreInPlace');
    if (field(request, 'confirm') !== meant)
      this.#world.failed(`S29: members are deleted, although nobody has confirmed ${meant}`);
    if (field(request, 'finalBackup') !== false)
      this.archive.finished(
        'S29: the members are deleted',
        textOf(field(resource, 'status.clusterId')),
        this.#archiveOf(cluster),
      );
    const timeMs = Date.parse(textOf(field(request, 'time')));
    this.#world.writer.forget(({ acknowledgedAtMs = Infinity }) => acknowledgedAtMs >= timeMs);
    return true;
  }

  /** Call this once all pods have stopped. The archive needs all writes, unless the status says otherwise. */
  hibernated(): void {
    const world = this.#world;
    if (world.status('hibernation.state') === 'Incomplete') return;
    this.finishedArchives += 1;
    this.archive.finished('S20: the members have stopped', textOf(world.status('clusterId')), this.#archiveOf(CLUSTER));
  }

  async finish(): Promise<void> {
    const breach = await this.archive.check();
    if (breach !== null) this.#world.failed(breach);
  }

  #resourceOf(cluster: string): object | null {
    return this.#world.find(`${PATHS.clusters}/${clusterOf(cluster)}`);
  }

  #archiveOf(cluster: string) {
    const { companions, writer } = this.#world;
    return { bucket: companions.bucket, location: `s3://backups/shop/${cluster}`, writes: writer.writes };
  }
}
