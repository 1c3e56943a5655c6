/** The rollback annotation and the template that a rollback restores. Invalid contents must never be applied. */
import { describe, expect, test } from '@jest/globals';
import type { StatefulSet } from '../../../../src/system/kubernetes/objects.ts';
import { CONTROLLER_REVISIONS } from '../../../../src/system/kubernetes/resources.ts';
import {
  keptTemplateOf,
  lastKeptTemplateOf,
  noteOf,
  rolledBackOf,
  templateOfRevision,
} from '../../../../src/operator/execute/rolled-back.ts';
import { clusterOf } from '../../../support/operator-observation.ts';
import { ModelObjects } from '../../../support/model-objects.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const rolledBack = { generation: 2, member: 'orders-shard-0-2', reason: 'crashing: exit 1' };
const wanted = { spec: { containers: [{ name: 'node', image: 'wanted' }] } };
const set = (note?: string): StatefulSet => ({
  metadata: {
    name: 'orders-shard-0',
    uid: 'set',
    resourceVersion: '1',
    ...(note === undefined ? {} : { annotations: { 'quorate.io/rolled-back': note } }),
  },
  spec: { selector: {}, template: { spec: { containers: [{ name: 'node', image: 'before' }] } } },
});

describe('the annotation', () => {
  test('can be read as it was written, and keeps the current template', () => {
    expect(rolledBackOf(set(noteOf(rolledBack, wanted)), wanted)).toEqual(rolledBack);
    expect(keptTemplateOf(set(noteOf(rolledBack, wanted)), wanted)).toEqual({
      note: noteOf(rolledBack, wanted),
      template: { spec: { containers: [{ name: 'node', image: 'before' }] } },
    });
  });

  test.each<[string, string | undefined]>([
    ['none', undefined],
    ['for another template', noteOf(rolledBack, { spec: {} })],
    ['with invalid contents', 'oops {'],
    ['without required fields', '{"generation":2}'],
  ])('an annotation %s does not keep the current template', (_name, note) => {
    expect(rolledBackOf(set(note), wanted)).toBeNull();
    expect(keptTemplateOf(set(note), wanted)).toBeNull();
  });

  test('status replaces it if the StatefulSet is lost, but not for another template', () => {
    const note = noteOf(rolledBack, wanted);
    const lost = clusterOf({}, { rolledBack: { note, template: '{"spec":{}}' } });
    expect(lastKeptTemplateOf(firstShard(lost), wanted)).toEqual({ note, template: { spec: {} } });
    expect(lastKeptTemplateOf(firstShard(lost), { spec: {} })).toBeNull();
    expect(lastKeptTemplateOf(firstShard(clusterOf()), wanted)).toBeNull();
  });

  test('truncates a long reason', () => {
    expect(noteOf({ ...rolledBack, reason: 'x'.repeat(10_000) }, wanted).length).toBeLessThan(1000);
  });
});

describe('the template of a revision', () => {
  const key = { namespace: 'shop', name: 'orders-shard-0-1' };
  const read = async (data: unknown) => {
    const objects = new ModelObjects();
    objects.put(CONTROLLER_REVISIONS, { metadata: key, ...{ data } });
    return templateOfRevision(objects.api(), key, new AbortController().signal);
  };

  test("contains none of the revision's additions", async () => {
    const metadata = { creationTimestamp: null, labels: { a: 'b' } };
    const template = { $patch: 'replace', metadata, spec: { containers: [] } };
    expect(await read({ spec: { template } })).toEqual({ metadata: { labels: { a: 'b' } }, spec: { containers: [] } });
  });

  test.each([[{}], [{ spec: {} }], [{ spec: { template: 'text' } }]])(
    'a revision with %j has no template, so nothing is applied',
    async (data) => {
      await expect(read(data)).rejects.toMatchObject({ code: 'KUBERNETES_OTHER', message: expect.stringContaining(key.name) });
    },
  );

  test('fails with not-found if the revision was deleted', async () => {
    const none = templateOfRevision(new ModelObjects().api(), key, new AbortController().signal);
    await expect(none).rejects.toMatchObject({ kind: 'not-found' });
  });
});
