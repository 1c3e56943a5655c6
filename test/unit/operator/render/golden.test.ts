/**
 * If a spec is unchanged, its pod template must stay identical, so that an operator upgrade restarts no pods. Any difference restarts every
 * member of every cluster. If that is intended, update the files with UPDATE_GOLDEN=1 and explain why in the commit message.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../../src/api/storage-cluster.ts';
import { podTemplate } from '../../../../src/operator/render/pod-template.ts';
import { statefulSet } from '../../../../src/operator/render/stateful-set.ts';
import { clusterOf } from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const settings = { imageRepository: 'registry.example/quorate' };
const folder = new URL('golden/', import.meta.url);

const specs: Readonly<Record<string, StorageClusterSpecInput>> = {
  default: {},
  image: { version: undefined, image: 'mirror.example/quorate@sha256:0123', imagePullPolicy: 'Always' },
  open: { auth: { enabled: false }, limits: { dataBytesMax: '64Mi', clientsMax: 50 } },
  shaped: {
    podTemplate: {
      metadata: { labels: { team: 'shop' }, annotations: { 'example.com/scrape': 'true' } },
      spec: {
        resources: { requests: { cpu: '500m', memory: '1Gi', 'ephemeral-storage': '1Gi' }, limits: { cpu: '2', memory: '2Gi' } },
        affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [] } } },
        tolerations: [{ key: 'dedicated', operator: 'Equal', value: 'storage', effect: 'NoSchedule' }],
        nodeSelector: { disk: 'fast' },
        topologySpreadConstraints: [
          { maxSkew: 1, topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'DoNotSchedule' },
        ],
        priorityClassName: 'high',
        imagePullSecrets: [{ name: 'pull' }],
        securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, supplementalGroups: [2000] },
        terminationGracePeriodSeconds: 60,
      },
    },
    storage: { size: '20Gi', storageClassName: 'fast' },
  },
};

/** The value as sent to the API server: field order and undefined fields don't matter. */
function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value)) as unknown;
}

function golden(name: string, current: unknown): unknown {
  const file = new URL(`${name}.json`, folder);
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(file, `${JSON.stringify(current, null, 2)}\n`);
  return JSON.parse(readFileSync(file, 'utf8')) as unknown;
}

describe('golden pod templates: an operator upgrade restarts pods only if one of these files changes', () => {
  test.each(Object.keys(specs).map((name) => [name] as const))('%s', (name) => {
    const current = asJson(podTemplate(firstShard(clusterOf(specs[name])), settings));
    expect(current).toEqual(golden(name, current));
  });

  test('immutable fields of the StatefulSet match a golden file, because a change would always be rejected', () => {
    const { spec, metadata } = statefulSet(firstShard(clusterOf(specs['shaped'])), settings, {
      replicas: 3,
      claims: null,
      kept: null,
    });
    const { replicas: _, template: __, ...fixed } = spec;
    const current = asJson({ name: metadata.name, ...fixed });
    expect(current).toEqual(golden('stateful-set', current));
  });

  test('every golden file has a spec', () => {
    const files = readdirSync(folder).map((file) => file.replace('.json', ''));
    expect(files.sort()).toEqual([...Object.keys(specs), 'stateful-set'].sort());
  });
});

describe('placement', () => {
  const specOf = (input: StorageClusterSpecInput) =>
    (podTemplate(firstShard(clusterOf(input)), settings) as { spec: object }).spec;

  test('by default, pods prefer separate nodes and zones, but can start anywhere', () => {
    expect(specOf({})).toMatchObject({
      affinity: {
        podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100 }, { weight: 50 }, { weight: 1 }] },
      },
      topologySpreadConstraints: ['topology.kubernetes.io/zone', 'kubernetes.io/hostname'].map((topologyKey) => ({
        topologyKey,
        whenUnsatisfiable: 'ScheduleAnyway',
      })),
    });
    expect(JSON.stringify(specOf({}))).not.toContain('required');
  });

  test('placement in the resource replaces the default, even if it is empty', () => {
    const own = { podTemplate: { spec: { affinity: {}, topologySpreadConstraints: [] } } };
    expect(specOf(own)).toMatchObject({ affinity: {}, topologySpreadConstraints: [] });
    expect(JSON.stringify(specOf(own))).not.toContain('podAntiAffinity');
  });
});
