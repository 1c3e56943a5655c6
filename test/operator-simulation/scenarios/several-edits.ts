/** Each seed draws other edits, and other moments for them. */
import { present } from '../../../src/base/assert.ts';
import type { JsonObject } from '../../../src/base/json.ts';
import { DEFAULT_CLASS, LOCAL_PROVISIONER } from '../../../src/devcluster/model/cluster.ts';
import { field } from '../../support/model-api.ts';
import { PATHS } from '../paths.ts';
import type { Scenario } from '../scenario.ts';
import type { OperatorSimulation } from '../simulation.ts';

const ZONE = 'topology.kubernetes.io/zone';
const EDITS = 3;
const SETTLE_MS_MAX = 900_000;
const LOOK_MS = 250;
/** From the middle of the first step to after a rollback. */
const PAUSES_MS = [1_000, 4_000, 9_000, 20_000, 45_000, 80_000];

/** Every mistake has the word in the spec of its pods. */
const MISTAKES: readonly JsonObject[] = [
  { sidecars: [{ name: 'exporter', image: 'exporter:typo' }] },
  { initContainers: [{ name: 'prepare', image: 'prepare:typo' }] },
  { nodeSelector: { pool: 'typo' } },
];

interface Choices {
  readonly replicas: number;
  readonly version: string;
  readonly storageClassName: string;
  readonly size: string;
  readonly strategy: string;
  readonly mistake: JsonObject;
}

/** A node has room for one member. */
function specOf({ replicas, version, storageClassName, size, strategy, mistake }: Choices): JsonObject {
  const labelSelector = { matchLabels: { 'app.kubernetes.io/component': 'storage' } };
  const topologySpreadConstraints = [{ topologyKey: ZONE, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector }];
  return {
    replicas,
    version,
    storage: { storageClassName, size },
    update: { strategy, canary: { steadySeconds: 2, deadlineSeconds: 30 } },
    podTemplate: { spec: { resources: { requests: { cpu: '3' } }, topologySpreadConstraints, ...mistake } },
  };
}

function prepare({ person }: OperatorSimulation, nodes: number): void {
  const fast = { provisioner: LOCAL_PROVISIONER, volumeBindingMode: 'WaitForFirstConsumer', allowVolumeExpansion: true };
  person.call('POST', '/apis/storage.k8s.io/v1/storageclasses', { metadata: { name: 'fast' }, ...fast });
  for (const [at, name] of person.names(PATHS.nodes).entries())
    person.merge(`${PATHS.nodes}/${name}`, {
      metadata: { labels: { [ZONE]: `zone-${at % 3}` } },
      spec: { unschedulable: at >= nodes },
    });
}

function checkMistakes(world: OperatorSimulation): void {
  const taken = world.person
    .get(PATHS.pods)
    .items.filter((pod) => pod.metadata.deletionTimestamp === undefined && JSON.stringify(field(pod, 'spec')).includes('typo'));
  if (taken.length > 1) world.failed(`S8: a bad template has reached ${taken.map(({ metadata }) => metadata.name).join(', ')}`);
}

function checkResult(world: OperatorSimulation, { replicas, storageClassName, size }: Choices): void {
  const ordinals = Array.from({ length: replicas }, (_, ordinal) => ordinal);
  const nodes = world.person.names(PATHS.nodes);
  const zones = new Set(ordinals.map((ordinal) => nodes.indexOf(world.nodeOf(ordinal)) % 3));
  if (zones.size < 3) world.failed(`the members end in ${zones.size} zones`);
  for (const ordinal of ordinals) {
    const claim = world.find(`${PATHS.claims}/data-${world.member(ordinal)}`);
    const [own, capacity] = [String(field(claim, 'spec.storageClassName')), String(field(claim, 'status.capacity.storage'))];
    if (own !== storageClassName || Number.parseInt(capacity, 10) < Number.parseInt(size, 10))
      world.failed(`${world.member(ordinal)} ends on ${capacity} of the class ${own}`);
  }
}

function knowZones(world: OperatorSimulation, replicas: number): boolean {
  const ordinals = Array.from({ length: replicas }, (_, ordinal) => ordinal);
  const zoneOf = (ordinal: number): string => `zone-${world.person.names(PATHS.nodes).indexOf(world.nodeOf(ordinal)) % 3}`;
  return ordinals.every((asked) => {
    const zones = world.members.running(world.member(asked))?.machine.process?.node?.zones;
    return ordinals.every((ordinal) => zones?.of(world.member(ordinal)) === zoneOf(ordinal));
  });
}

async function editAndRestore(world: OperatorSimulation, nodes: number): Promise<void> {
  const random = world.random.split();
  const pick = <Value>(values: readonly Value[]): Value => present(values[random.below(values.length)], 'there are values');
  let good: Choices = {
    replicas: 3,
    version: '0.1.0',
    storageClassName: DEFAULT_CLASS,
    size: '4Gi',
    strategy: 'Rolling',
    mistake: {},
  };
  const watch = (what: string, holds: () => boolean): Promise<void> =>
    world.until(
      what,
      () => {
        checkMistakes(world);
        return holds();
      },
      SETTLE_MS_MAX,
      LOOK_MS,
    );
  prepare(world, nodes);
  await world.bootstrapped(specOf(good));
  for (let edit = 0; edit < EDITS; edit += 1) {
    const isGood = edit > 0 && random.below(3) === 0;
    const choices: Choices = {
      replicas: pick(isGood && nodes < 5 ? [3] : [3, 3, 5]),
      version: pick(['0.1.0', '0.1.1']),
      storageClassName: pick([DEFAULT_CLASS, 'fast', 'fast', isGood ? 'fast' : 'fats']),
      size: pick(['4Gi', '4Gi', '2Gi', '6Gi']),
      strategy: pick(['Rolling', 'Rolling', 'Rolling', isGood ? 'Rolling' : 'Paused']),
      mistake: isGood ? {} : pick(MISTAKES),
    };
    if (isGood) good = choices;
    world.create(specOf(choices));
    const endMs = world.nowMs + pick(PAUSES_MS);
    await watch('the next edit', () => world.nowMs >= endMs);
  }
  world.create(specOf(good));
  const { replicas } = good;
  await watch('Ready with the last good spec', () => world.isReady(replicas) && world.hasReleasedVolumes());
  await world.untilReady(replicas);
  await watch('every member knows the zones', () => knowZones(world, replicas));
  checkResult(world, good);
}

export const editsInZones: Scenario = {
  name: 'several edits at once, in required zones',
  about: 'a bad template reaches one pod at most, and the last good spec ends Ready in three zones',
  callsMost: 20_000,
  run: (world) => editAndRestore(world, 6),
};

export const editsWithoutRoom: Scenario = {
  name: 'several edits at once, without room',
  about: 'the same on three nodes that have no room for a fourth pod',
  callsMost: 20_000,
  run: (world) => editAndRestore(world, 3),
};
