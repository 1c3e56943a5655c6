/**
 * Restores, damage and drains among edits, in an order that each seed draws, and then the loss of everything but the bucket. The manifest
 * keeps every request that was ever made, as one in Git does.
 */
import { present } from '../../../src/base/assert.ts';
import { objectAt } from '../../../src/base/json.ts';
import type { JsonObject } from '../../../src/base/json.ts';
import type { Random } from '../../../src/base/random.ts';
import { PAGE_BYTES } from '../../../src/storage/pages/layout.ts';
import { field } from '../../support/model-api.ts';
import { keysOf } from '../archive-promises.ts';
import { BUCKET } from '../companions/bucket.ts';
import { CLUSTER, PATHS } from '../paths.ts';
import type { Scenario } from '../scenario.ts';
import { textOf } from '../scene.ts';
import type { OperatorSimulation } from '../simulation.ts';
import { BACKUP, FILLER_BYTES, restoreTo, untilArchived, writeFiller } from './restores.ts';

const VERSIONS = ['0.7.0', '0.7.1'];
const MISSING_VERSION = '0.7.9';
/** Status has whole seconds. */
const ROUNDING_MS = 1000;

class Days {
  readonly #world: OperatorSimulation;
  readonly #random: Random;
  #restoreFrom: (JsonObject & { readonly time: string }) | undefined;

  constructor(world: OperatorSimulation) {
    this.#world = world;
    this.#random = world.random.split();
  }

  pick<Value>(values: readonly Value[]): Value {
    return present(values[this.#random.below(values.length)], 'there are values');
  }

  get #replicas(): number {
    return Number(this.#world.at(PATHS.orders, 'spec.replicas'));
  }

  /** What follows may begin in the middle of its rollout. */
  async edit(): Promise<void> {
    this.#world.change({ version: this.pick(VERSIONS), storage: { size: this.pick(['4Gi', '6Gi']) } });
    await this.#world.pass(this.pick([1_000, 4_000, 9_000]));
  }

  /** Its next pod finds no node for a while, which may last until after the loss. */
  async drainArchiver(): Promise<void> {
    const world = this.#world;
    const nodes = world.person.names(PATHS.nodes);
    for (const node of nodes) this.#cordon(node, true);
    for (const pod of world.companions.pods) world.evict(pod);
    await writeFiller(world, 4);
    await world.pass(this.pick([2_000, 12_000]));
    for (const node of nodes) this.#cordon(node, false);
  }

  /** The repair of member 0 waits for a drained node, while the cluster is scaled in to that member. */
  async damageAndScaleIn(): Promise<void> {
    const world = this.#world;
    await world.untilReady(3);
    await writeFiller(world, 4);
    const volume = world.volumeOf(0);
    const pages = (): number =>
      volume.machine.disk?.durableFiles('current').find(({ name }) => name === 'pages')?.bytes.length ?? 0;
    await world.until('member 0 has saved the filler', () => pages() > FILLER_BYTES);
    const node = world.nodeOf(2);
    this.#cordon(node, true);
    await world.until('member 2 is evicted', () => world.evict(world.member(2)), undefined, 1_000);
    await world.until('it has stopped', () => world.members.running(world.member(2)) === null);
    for (let at = PAGE_BYTES / 2; at < pages(); at += PAGE_BYTES) volume.machine.disk?.flipBit('current/pages', at, 0);
    world.members.kill(volume);
    await world.until('the damage is known', () => volume.machine.node?.serving?.damageKeeper.isDamaged === true);
    world.change({ replicas: 1 });
    const endMs = world.nowMs + this.pick([8_000, 15_000]);
    await world.until('the drain ends', () => world.nowMs >= endMs);
    const voters = world.truth.committed?.members.length ?? 0;
    if (voters < 3) world.failed(`S32: only ${voters} members are left, so that the damaged one can't be repaired`);
    this.#cordon(node, false);
    await world.untilReady(1);
    this.#checkWrites('the scale-in');
  }

  /** Meanwhile, the claims are larger than the spec says, and an update to a version that doesn't exist is paused. */
  async restoreInPlace(): Promise<void> {
    const world = this.#world;
    await world.untilReady(this.#replicas);
    const [time, version] = [await untilArchived(world), textOf(world.at(PATHS.orders, 'spec.version'))];
    const claims = Array.from({ length: this.#replicas }, (_, ordinal) => `${PATHS.claims}/data-${world.member(ordinal)}`);
    const areLarge = (): boolean => claims.every((claim) => world.at(claim, 'status.capacity.storage') === '8Gi');
    for (const claim of claims) world.person.merge(claim, { spec: { resources: { requests: { storage: '8Gi' } } } });
    await world.until('the claims have grown', areLarge);
    world.change({ version: MISSING_VERSION, update: { strategy: 'Paused' } });
    await world.pass(this.pick([0, 3_000]));
    await restoreTo(world, time, () => {
      const images = world.person.get(PATHS.pods).items.map((pod) => textOf(field(pod, 'spec.containers.0.image')));
      if (images.some((image) => image.endsWith(MISSING_VERSION)))
        world.failed('S29: a restore in place has started a member with the paused update');
    });
    await world.until('all members have the data', () => world.isWhole(this.#replicas));
    if (!areLarge()) world.failed(`S29: a restore in place has shrunk the volumes to ${world.volumeSizes().join(', ')}`);
    world.change({ version, update: { strategy: 'Rolling' } });
    await world.untilReady(this.#replicas);
    this.#checkWrites('the restore in place');
  }

  /** The user deletes the cluster, and creates it again as of an earlier time. */
  async restoreToTime(): Promise<void> {
    this.#restoreFrom = { storage: BUCKET, cluster: CLUSTER, time: await untilArchived(this.#world) };
    await this.#world.pass(2_500);
    const spec = await this.#loseEverything();
    this.#giveUpWritesFrom(this.#restoreFrom.time);
    this.#world.create({ ...spec, restoreFrom: this.#restoreFrom });
    await this.#world.untilReady(this.#replicas);
    this.#checkWrites('the restore');
  }

  /** Nobody has named a time for this rebuild, unless the user does so when the operator asks. */
  async rebuild(): Promise<void> {
    const world = this.#world;
    world.create({ ...(await this.#loseEverything()), restoreFrom: this.#restoreFrom });
    const isRefused = (): boolean => world.status('restore.state') === 'Refused';
    await world.until('a cluster or a question', () => isRefused() || world.isReady(this.#replicas));
    if (isRefused()) this.#answer(present(this.#restoreFrom, 'only spec.restoreFrom is refused'));
    await world.untilReady(this.#replicas);
    this.#checkWrites('the rebuild');
  }

  #answer(restoreFrom: JsonObject & { readonly time: string }): void {
    const world = this.#world;
    // The field is removed with kubectl, so the next rebuild finds it in Git again.
    if (this.pick([true, true, false])) {
      world.change({ restoreFrom: null });
      return;
    }
    this.#restoreFrom = { ...restoreFrom, replaces: textOf(world.status('restore.message')).split(' ').at(-1) };
    this.#giveUpWritesFrom(restoreFrom.time);
    world.change({ restoreFrom: this.#restoreFrom });
  }

  /** Returns the spec. Only writes that the status didn't report as archived may be lost. */
  async #loseEverything(): Promise<JsonObject> {
    const world = this.#world;
    const spec = objectAt(world.find(PATHS.orders), 'spec');
    world.companions.bucket.isDown = true;
    world.person.call('DELETE', PATHS.orders);
    await world.until('no pod is left', () => {
      for (const path of [PATHS.claims, PATHS.pods])
        for (const { metadata } of world.person.get(path).items)
          if (metadata.deletionTimestamp === undefined) world.person.answer('DELETE', `${path}/${metadata.name}`);
      return [PATHS.sets, PATHS.pods, PATHS.claims].every((path) => world.person.names(path).length === 0);
    });
    world.companions.bucket.isDown = false;
    world.truth.forgetCluster();
    const { archivedThroughMs } = world.copies;
    world.writer.forget(({ acknowledgedAtMs = Infinity }) => acknowledgedAtMs >= archivedThroughMs - ROUNDING_MS);
    return spec;
  }

  #giveUpWritesFrom(time: string): void {
    this.#world.writer.forget(({ acknowledgedAtMs = Infinity }) => acknowledgedAtMs >= Date.parse(time));
  }

  #checkWrites(event: string): void {
    const { truth, writer } = this.#world;
    const keys = keysOf(present(truth.state(), 'a member runs'));
    const lost = [...writer.acknowledged].filter((key) => !keys.has(key));
    if (lost.length > 0)
      this.#world.failed(`S29: after ${event}, ${lost.length} writes are lost that nobody gave up, first ${lost[0]}`);
  }

  #cordon(node: string, unschedulable: boolean): void {
    this.#world.person.merge(`${PATHS.nodes}/${node}`, { spec: { unschedulable } });
  }
}

/** Faults last only a while, and each write is a crash point. So both begin after `past`, closer to the rebuild. */
function begin(world: OperatorSimulation, past: () => Promise<void>): Promise<void> {
  const storage = { size: '4Gi', retention: { whenDeleted: 'Delete' } };
  return world.bootstrapped({ version: VERSIONS[0], backup: BACKUP, storage }, 3, async () => {
    await past();
    await untilArchived(world);
  });
}

export const staleManifest: Scenario = {
  name: 'rebuilds from a stale manifest',
  about:
    'after a restore to a time, edits and drains, each rebuild has all archived writes, unless the user has confirmed the old time',
  callsMost: 4_000,
  async run(world) {
    const days = new Days(world);
    await begin(world, () => days.restoreToTime());
    do {
      await days[days.pick(['edit', 'drainArchiver'] as const)]();
      await days.rebuild();
      await untilArchived(world);
    } while (days.pick([true, false, false]));
  },
};

export const damageAndRestore: Scenario = {
  name: 'damage, a restore in place and a rebuild',
  about:
    'a scale-in keeps an intact copy, the restore keeps template and size, and its request does nothing to the rebuilt cluster',
  callsMost: 4_000,
  async run(world) {
    const days = new Days(world);
    const [first, second] = days.pick([
      ['damageAndScaleIn', 'restoreInPlace'],
      ['restoreInPlace', 'damageAndScaleIn'],
    ] as const);
    await begin(world, () => days[first]());
    await days[second]();
    await untilArchived(world);
    await days[days.pick(['edit', 'drainArchiver'] as const)]();
    await days.rebuild();
    if (field(world.status('restoreInPlace'), 'state') !== 'Refused') world.failed('S29: a stale request was not refused');
    await untilArchived(world);
  },
};
