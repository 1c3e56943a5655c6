/** The preference of the main Service for the client's zone, also on API servers that lack the field. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { isJsonObject, valueAt } from '../../../src/base/json.ts';
import type { KubernetesRequest, KubernetesTransport } from '../../../src/system/kubernetes/api.ts';
import { errorOfResponse } from '../../../src/system/kubernetes/errors.ts';
import { GitOpsModel } from '../../support/gitops-model.ts';

const SERVICE = '/api/v1/namespaces/shop/services/orders';

let model: GitOpsModel;
beforeEach(() => {
  model = new GitOpsModel();
});
afterEach(() => model.stop());

const distributionOf = (path: string): unknown => model.get(path).spec['trafficDistribution'];

test('only the main Service prefers the zone, and the spec changes or removes that', async () => {
  model.run('operator');
  await model.deploy();
  const services = [SERVICE, `${SERVICE}-leader`, `${SERVICE}-members`];
  expect(services.map(distributionOf)).toEqual(['PreferClose', undefined, undefined]);
  for (const [trafficDistribution, stored] of [
    ['PreferSameNode', 'PreferSameNode'],
    ['PreferSameZone', 'PreferClose'],
    ['None', undefined],
    ['PreferClose', 'PreferClose'],
  ] as const) {
    await model.deploy({ service: { trafficDistribution } });
    expect(distributionOf(SERVICE)).toBe(stored);
  }
});

function rejecting(): never {
  const message =
    'failed to create typed patch object (shop/orders; /v1, Kind=Service): .spec.trafficDistribution: field not declared in schema';
  throw errorOfResponse('apply', 500, { kind: 'Status', message }, null);
}

function dropping(request: KubernetesRequest): KubernetesRequest {
  const [{ body }, spec] = [request, valueAt(request.body, 'spec')];
  if (!isJsonObject(body) || !isJsonObject(spec)) return request;
  const { trafficDistribution: _, ...known } = spec;
  return { ...request, body: { ...body, spec: known } };
}

test.each([
  ['rejects the field, as 1.29 does', rejecting],
  ['drops the field, as 1.30 does', dropping],
])('if Kubernetes %s, the Service is applied once, and gets it after an upgrade', async (_, treat) => {
  let applies = 0;
  const old = (transport: KubernetesTransport): KubernetesTransport => ({
    watch: (request) => transport.watch(request),
    request: async (request) => {
      if (valueAt(request.body, 'spec', 'trafficDistribution') === undefined) return transport.request(request);
      applies += 1;
      return transport.request(treat(request));
    },
  });
  const operator = model.run('old', old);
  await model.deploy();
  await model.clock.advance(120_000);
  expect([applies, distributionOf(SERVICE), model.status.phase]).toEqual([1, undefined, 'Ready']);
  await operator.stop();
  model.run('restarted');
  await model.until('the Service has the field', () => distributionOf(SERVICE) === 'PreferClose');
});
