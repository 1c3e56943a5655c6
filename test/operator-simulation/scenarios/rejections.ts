import { acceptAll, rejectedKindsIn, REJECTION, rejectNew } from '../../support/admission-policy.ts';
import { field } from '../../support/model-api.ts';
import { PATHS } from '../paths.ts';
import type { Scenario } from '../scenario.ts';
import { textOf } from '../scene.ts';
import type { OperatorSimulation } from '../simulation.ts';
import { BACKUP } from './restores.ts';

/** A user creates the first two, and Kubernetes tells nobody if it can't create the others. */
const ALWAYS_ACCEPTED = ['storageclusters', 'scheduledbackups', 'events', 'controllerrevisions', 'endpoints', 'endpointslices'];
const CREATED_KINDS = [
  ...['backups', 'deployments', 'networkpolicies', 'persistentvolumeclaims', 'poddisruptionbudgets', 'pods', 'replicasets'],
  ...['secrets', 'services', 'statefulsets', 'storageshards'],
];
const SCHEDULE = PATHS.clusters.replace('storageclusters', 'scheduledbackups/nightly');
/** The operator is excused from its deadlines for this long after a policy has changed. */
const RETRY_MS = 120_000;

function reportedText(world: OperatorSimulation): string {
  const reports = [world.status('blockedBy'), world.at(SCHEDULE, 'status.conditions')].flat();
  return reports.map((report) => textOf(field(report, 'message'))).join('; ');
}

export const everyKindRejected: Scenario = {
  name: 'every kind of object is rejected',
  about: 'a policy accepts a kind only after the status has named such an object, with the reason',
  callsMost: 3_000,
  async run(world) {
    await world.pass(1_000);
    world.startOperator();
    const named: string[] = [];
    const reject = (): void => rejectNew(world.person, { plural: '*', except: [...ALWAYS_ACCEPTED, ...named] });
    reject();
    world.create({ replicas: 3, shards: 2, backup: BACKUP });
    const spec = { cluster: 'orders', schedule: '0 3 1 6 *', immediate: true };
    const schedule = { apiVersion: 'quorate.io/v1alpha1', kind: 'ScheduledBackup', metadata: { name: 'nightly' }, spec };
    world.person.apply(SCHEDULE, schedule, 'kubectl');
    world.begin();
    while (CREATED_KINDS.some((kind) => !named.includes(kind))) {
      const found = (): readonly string[] => rejectedKindsIn(reportedText(world)).filter((kind) => !named.includes(kind));
      world.disturbed(RETRY_MS);
      await world.until(`the status names another kind than ${named.join()}`, () => found().length > 0);
      named.push(...new Set(found()));
      reject();
    }
    await world.untilShards(2);
    await world.until('a Backup has completed', () => world.at(SCHEDULE, 'status.lastSuccessfulTime') !== undefined);
    await world.until('nothing is reported any more', () => !reportedText(world).includes(REJECTION));
    acceptAll(world.person);
  },
};

export const canaryRejected: Scenario = {
  name: 'rolling update whose pod is rejected, rolled back',
  about: 'Kubernetes creates no pod with the new template, so the member returns to the previous one',
  callsMost: 2_000,
  async run(world) {
    await world.bootstrapped();
    rejectNew(world.person, { plural: 'pods', unless: "object.spec.containers[0].resources.limits.memory != '1Gi'" });
    world.change({ podTemplate: { spec: { resources: { limits: { memory: '1Gi' } } } } });
    await world.until('the status has the reason', () => rejectedKindsIn(reportedText(world)).includes('pods'));
    await world.untilExpectedState(
      'rolled back',
      () => world.condition('Updated') === 'False RolledBack' && world.status('ready') === '3/3' && world.isWhole(3),
    );
  },
};
