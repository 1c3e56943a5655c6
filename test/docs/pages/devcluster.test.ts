/** Runs the pages that need a Kubernetes cluster and kubectl on a devcluster, and tries some other commands that readers may use. */
import { expect, test } from '@jest/globals';
import { customResourceDefinition } from '../../../src/api/custom-resource-definition.ts';
import {
  readCopies,
  readDeletedNamespace,
  readOperations,
  readPasswordChange,
  readRecovery,
  readShards,
  readUsers,
  readInspectPage,
  readArchive,
  readRestores,
} from '../cluster-pages.ts';
import { field } from '../../support/model-api.ts';
import { readerWithOrders } from './world.ts';

const inOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');

test('the guides on monitoring, scaling, upgrades, maintenance and failed members work as written', async () => {
  const reader = await readerWithOrders('docs-operations');
  await readInspectPage(reader);
  await readOperations(reader);
});

test('docs/guides/maintain.md: the volumes of a deleted namespace are taken back', async () => {
  await readDeletedNamespace(await readerWithOrders('shop'));
});

test('the guide on shards works as written', async () => {
  await readShards(await readerWithOrders('docs-shards'));
});

test('the guides on users and passwords work as written', async () => {
  const reader = await readerWithOrders('docs-users');
  await readUsers(reader);
  await readPasswordChange(reader);
});

test('docs/guides/recover.md: two of three volumes are lost', async () => {
  await readRecovery(await readerWithOrders('docs-recovery'));
});

test('docs/guides/back-up.md: a backup is restored into a new cluster', async () => {
  const reader = await readerWithOrders('docs-copies');
  await readArchive(reader);
  await readRestores(reader);
  await readCopies(reader);
});

test('kubectl describe, events, explain, patch and edit work with a StorageCluster', async () => {
  const { shell } = await readerWithOrders('docs-verbs');
  const note = await shell.ask(
    `kubectl get events.events.k8s.io --field-selector regarding.name=orders -o jsonpath='{.items[0].note}'`,
  );
  expect(note).not.toBe('');
  expect(await shell.ask('kubectl describe stc orders')).toContain(note);
  expect(await shell.ask('kubectl events --for stc/orders')).toContain(note);

  const replicas = field(
    customResourceDefinition(),
    'spec.versions.0.schema.openAPIV3Schema.properties.spec.properties.replicas',
  );
  const explained = inOneLine(await shell.ask('kubectl explain stc.spec.replicas'));
  expect(explained).toContain('GROUP: quorate.io KIND: StorageCluster VERSION: v1alpha1 FIELD: replicas <integer>');
  expect(explained).toContain(inOneLine(String(field(replicas, 'description'))));

  const steady = () => shell.ask(`kubectl get stc orders -o jsonpath='{.spec.update.canary.steadySeconds}'`);
  const patch = (words: string) => shell.ask(`kubectl patch stc orders ${words} 2>&1 || :`);
  expect(await patch(`--type merge -p '{"spec":{"update":{"canary":{"steadySeconds":7}}}}'`)).toContain('orders patched');
  expect(await steady()).toBe('7');
  const path = '/spec/update/canary/steadySeconds';
  expect(await patch(`--type json -p '[{"op":"replace","path":"${path}","value":8}]'`)).toContain('orders patched');
  expect(await steady()).toBe('8');
  expect(await patch(`--type merge -p '{"spec":{"replicas":2}}'`)).toMatch(
    /The StorageCluster "orders" is invalid: .*spec\.replicas/s,
  );
  // As on any Kubernetes, custom resources don't support strategic merge patches, which kubectl sends by default.
  expect(await patch(`-p '{"spec":{"replicas":5}}'`)).toMatch(/415|not supported|UnsupportedMediaType/i);

  const edit = (editor: string) => shell.ask(`KUBE_EDITOR="${editor}" kubectl edit stc orders 2>&1`);
  expect(await edit(`sed -i 's/steadySeconds: 8/steadySeconds: 9/'`)).toContain('storagecluster.quorate.io/orders edited');
  expect(await steady()).toBe('9');
  expect(await edit('true')).toContain('Edit cancelled, no changes made');
});
