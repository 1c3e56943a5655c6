import { describe, expect, test } from '@jest/globals';
import type { CompanionPod } from '../../../../src/api/companion-resources.ts';
import type { Deployment, PodTemplateSpec } from '../../../../src/system/kubernetes/objects.ts';
import { archiverDeployment } from '../../../../src/operator/render/archiver.ts';
import { linkDeployment } from '../../../../src/operator/render/link.ts';
import { podTemplate } from '../../../../src/operator/render/pod-template.ts';
import { firstShard } from '../../../../src/operator/shard.ts';
import { field } from '../../../support/model-api.ts';
import { formedStatus, healthy, voters } from '../../../support/operator-observation.ts';

interface Choices {
  readonly version?: string;
  readonly members?: number;
  readonly memberPod?: object;
  readonly own?: CompanionPod;
}

const sized = (memory: string, cpu = '1'): Choices => ({ memberPod: { resources: { limits: { memory, cpu } } } });

describe.each([
  ['an archiver', archiverDeployment],
  ['a link', linkDeployment],
])('%s', (_noun, deploymentOf) => {
  function rendered({ version = '0.6.0', members = 3, memberPod = {}, own }: Choices, current: unknown = null): unknown {
    const { cluster } = healthy(3, {
      version,
      backup: { storage: { s3: { bucket: 'backups', credentialsSecret: 's3' } }, ...(own as object) },
      sites: { self: 'east', primary: 'east', peer: { address: 'west:7948' }, keySecret: 'key', ...(own as object) },
      podTemplate: { spec: memberPod },
    }).shard;
    const template: PodTemplateSpec = podTemplate(firstShard(cluster), { imageRepository: 'quorate' });
    return deploymentOf(
      { ...cluster, status: { ...formedStatus(voters(members)), version } },
      template,
      current as Deployment | null,
    );
  }
  const podOf = (choices: Choices, current?: unknown): unknown => field(rendered(choices, current), 'spec.template.spec');

  test.each([4, 5, 8])('stays as it is with %i members, and can reach them all', (members) => {
    expect(rendered({ members })).toEqual(rendered({}));
    expect(JSON.stringify(rendered({}))).toContain(`--address=orders-shard-0-${members - 1}.`);
  });

  test.each([
    [sized('4Gi'), sized('6Gi')],
    [sized('2Gi'), sized('1Gi')],
    [sized('1Gi'), sized('1Gi', '2')],
  ])('stays as it is when the members are resized: %#', (before, after) => {
    expect(rendered(after, rendered(before))).toEqual(rendered(before));
  });

  test('follows a resize if the members accept longer values, or with a new image', () => {
    const limit = 'containers.0.resources.limits.memory';
    expect(field(podOf(sized('2Gi'), rendered(sized('1Gi'))), limit)).toBe('2Gi');
    expect(field(podOf({ ...sized('6Gi'), version: '0.6.1' }, rendered(sized('4Gi'))), limit)).toBe('6Gi');
  });

  test('has a claim instead of an emptyDir if it is given a size', () => {
    const pod = podOf({ own: { scratch: { size: '40Gi', storageClassName: 'ssd' } } });
    const spec = { accessModes: ['ReadWriteOnce'], storageClassName: 'ssd', resources: { requests: { storage: '40Gi' } } };
    expect(field(pod, 'volumes')).toContainEqual({ name: 'data', ephemeral: { volumeClaimTemplate: { spec } } });
    expect(JSON.stringify(pod)).not.toContain('emptyDir');
  });

  test('lets the cluster-autoscaler discard its emptyDir', () => {
    expect(field(rendered({}), 'spec.template.metadata.annotations')).toMatchObject({
      'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes': 'data',
    });
  });

  test('has nothing of the placement of the members if it has its own', () => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: 'databases', operator: 'Exists' }] }];
    const memberPod = {
      nodeSelector: { pool: 'databases' },
      tolerations: [{ key: 'databases' }],
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
    };
    expect(podOf({ memberPod })).toMatchObject(memberPod);
    expect(podOf({ own: { placement: memberPod } })).toMatchObject(memberPod);
    expect(JSON.stringify(podOf({ memberPod, own: { placement: { nodeSelector: { pool: 'batch' } } } }))).not.toContain(
      'databases',
    );
  });
});
