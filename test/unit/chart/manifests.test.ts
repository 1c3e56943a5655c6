/** `quorate-dev` installs the same objects as the chart. The e2e tests, which have Helm, compare the objects themselves. */
import { expect, test } from '@jest/globals';
import { operatorManifests } from '../../../src/devcluster/session/manifests.ts';
import chart from '../../../src/devcluster/session/chart-manifests.json' with { type: 'json' };
import { chartHash } from '../../../scripts/chart-manifests.mjs';

test('the manifests match the chart; `make generate` updates them', () => {
  expect(chart.chart).toBe(chartHash());
});

test('the namespace and the CRD come first, and nothing that Helm would install is missing', () => {
  expect(operatorManifests().map(({ object }) => `${object.kind} ${object.metadata.name}`)).toEqual([
    'Namespace quorate-system',
    'CustomResourceDefinition storageclusters.quorate.io',
    'CustomResourceDefinition backups.quorate.io',
    'CustomResourceDefinition scheduledbackups.quorate.io',
    'CustomResourceDefinition storageshards.quorate.io',
    'ServiceAccount quorate',
    'ClusterRole quorate-system-quorate',
    'ClusterRole quorate-system-quorate-view',
    'ClusterRole quorate-system-quorate-edit',
    'ClusterRoleBinding quorate-system-quorate',
    'Role quorate-lease',
    'RoleBinding quorate-lease',
    'Service quorate',
    'Deployment quorate',
    'ValidatingAdmissionPolicy quorate-system-quorate-deletion-protection',
    'ValidatingAdmissionPolicyBinding quorate-system-quorate-deletion-protection',
  ]);
});
