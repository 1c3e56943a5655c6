/** Defines the rules for Services, including the allocation of their addresses. */
import { fieldError, notSupported } from '../failure.ts';
import type { FieldError } from '../failure.ts';
import { listAt, numberAt, stringAt, valueAt, withFieldAt } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { KindRules } from '../resource-type.ts';
import { mapItems, withDefaultsAt } from './defaulting.ts';

const types = ['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName'];

export const serviceRules: Omit<KindRules, 'decode'> = {
  withDefaults: (service) => {
    const result = withDefaultsAt(service, { 'spec.type': 'ClusterIP', 'spec.sessionAffinity': 'None' });
    if (stringAt(result, 'spec', 'type') === 'ExternalName') return result;
    return mapItems(withDefaultsAt(result, { 'spec.internalTrafficPolicy': 'Cluster' }), ['spec', 'ports'], (port) =>
      withDefaultsAt(port, { protocol: 'TCP', targetPort: port['port'] }),
    );
  },
  prepareCreate: (service, world) => ({ ...allocateAddresses(service, world), status: { loadBalancer: {} } }),
  // If an update omits the addresses, they stay the same.
  prepareUpdate: (service, before, world) => {
    let result = service;
    for (const path of [
      ['spec', 'clusterIP'],
      ['spec', 'clusterIPs'],
      ['spec', 'ipFamilies'],
      ['spec', 'ipFamilyPolicy'],
    ]) {
      if (valueAt(result, ...path) === undefined) result = withFieldAt(result, path, valueAt(before, ...path));
    }
    return allocateAddresses(withoutUnusedFields(result, before), world);
  },
  errors,
  updateErrors: (service, before) => {
    const [address, addressBefore] = [stringAt(service, 'spec', 'clusterIP') ?? '', stringAt(before, 'spec', 'clusterIP') ?? ''];
    if (address === addressBefore || addressBefore === '') return [];
    const clusterIPs = valueAt(service, 'spec', 'clusterIPs') ?? [address];
    return [fieldError('FieldValueInvalid', 'spec.clusterIPs[0]', 'may not change once set', clusterIPs)];
  },
};

type World = Parameters<NonNullable<KindRules['prepareCreate']>>[1];

function hasNodePorts(service: JsonObject): boolean {
  return ['NodePort', 'LoadBalancer'].includes(stringAt(service, 'spec', 'type') ?? '');
}

/** When the type changes, the API server drops the fields that only the previous type had. */
function withoutUnusedFields(service: JsonObject, before: JsonObject): JsonObject {
  const isBalanced = stringAt(service, 'spec', 'type') === 'LoadBalancer';
  const result = isBalanced ? service : withFieldAt(service, ['spec', 'allocateLoadBalancerNodePorts'], undefined);
  if (hasNodePorts(service) || !hasNodePorts(before)) return result;
  return mapItems(withFieldAt(result, ['spec', 'externalTrafficPolicy'], undefined), ['spec', 'ports'], (port) =>
    withFieldAt(port, ['nodePort'], undefined),
  );
}

function allocateAddresses(service: JsonObject, world: World): JsonObject {
  const type = stringAt(service, 'spec', 'type');
  if (type === 'ExternalName') return service;
  let result = withDefaultsAt(service, { 'spec.ipFamilies': ['IPv4'], 'spec.ipFamilyPolicy': 'SingleStack' });
  if ((stringAt(result, 'spec', 'clusterIP') ?? '') === '')
    result = withFieldAt(result, ['spec', 'clusterIP'], world.allocateClusterIp());
  result = withDefaultsAt(result, { 'spec.clusterIPs': [stringAt(result, 'spec', 'clusterIP')] });
  if (!hasNodePorts(service)) return result;
  if (type === 'LoadBalancer') result = withDefaultsAt(result, { 'spec.allocateLoadBalancerNodePorts': true });
  result = withDefaultsAt(result, { 'spec.externalTrafficPolicy': 'Cluster' });
  const own = listAt(result, 'spec', 'ports').map((port) => numberAt(port, 'nodePort') ?? 0);
  return mapItems(result, ['spec', 'ports'], (port) => {
    if ((numberAt(port, 'nodePort') ?? 0) > 0) return port;
    const nodePort = world.allocateNodePort(own);
    own.push(nodePort);
    return { ...port, nodePort };
  });
}

function errors(service: JsonObject): readonly FieldError[] {
  const found: FieldError[] = [];
  const type = stringAt(service, 'spec', 'type') ?? '';
  if (!types.includes(type)) found.push(notSupported('spec.type', type, types));
  const ports = listAt(service, 'spec', 'ports');
  const isHeadless = stringAt(service, 'spec', 'clusterIP') === 'None';
  if (ports.length === 0 && !isHeadless && type !== 'ExternalName')
    found.push(fieldError('FieldValueRequired', 'spec.ports', ''));
  for (const [index, port] of ports.entries()) {
    const number = numberAt(port, 'port') ?? 0;
    if (number < 1 || number > 65_535) {
      found.push(fieldError('FieldValueInvalid', `spec.ports[${index}].port`, 'must be between 1 and 65535, inclusive', number));
    }
    const target = valueAt(port, 'targetPort');
    if (typeof target === 'number' && (target < 1 || target > 65_535)) {
      const field = `spec.ports[${index}].targetPort`;
      found.push(fieldError('FieldValueInvalid', field, 'must be between 1 and 65535, inclusive', target));
    }
    if (ports.length > 1 && (stringAt(port, 'name') ?? '') === '')
      found.push(fieldError('FieldValueRequired', `spec.ports[${index}].name`, ''));
    const name = stringAt(port, 'name') ?? '';
    if (name !== '' && ports.slice(0, index).some((earlier) => stringAt(earlier, 'name') === name))
      found.push(fieldError('FieldValueDuplicate', `spec.ports[${index}].name`, '', name));
  }
  return found;
}
