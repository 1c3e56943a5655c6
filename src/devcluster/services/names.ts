/**
 * Implements Kubernetes' DNS specification (1.1). The name of a Service resolves to its address or, if it is headless, to its
 * endpoints. An endpoint with a host name also has its own name below that of the Service.
 */
import { listAt, stringAt, valueAt } from '../../base/json.ts';
import type { ModelClient } from '../model/controllers/client.ts';
import { SERVICES, SLICES } from '../model/controllers/kind-places.ts';
import { keyText } from '../model/objects.ts';
import type { StoredObject } from '../model/objects.ts';

export const SERVICE_NAME_LABEL = 'kubernetes.io/service-name';

export function clusterNames(client: ModelClient): Readonly<Record<string, string>> {
  const names: Record<string, string> = {};
  const slices = slicesByService(client);
  for (const service of client.list(SERVICES, null)) {
    const name = `${service.metadata.name}.${service.metadata.namespace ?? ''}.svc`;
    const { clusterIP = '' } = service.spec;
    if (clusterIP !== '' && clusterIP !== 'None') names[name] = clusterIP;
    else for (const slice of slices.get(keyText(service)) ?? []) Object.assign(names, namesOfEndpoints(name, slice));
  }
  return names;
}

/** Each name has only one address. For a headless Service, it is that of the first ready endpoint. */
function namesOfEndpoints(service: string, slice: StoredObject): Readonly<Record<string, string>> {
  const names: Record<string, string> = {};
  for (const endpoint of listAt(slice, 'endpoints')) {
    const address = listAt(endpoint, 'addresses')[0];
    if (typeof address !== 'string' || valueAt(endpoint, 'conditions', 'ready') === false) continue;
    names[service] ??= address;
    const host = stringAt(endpoint, 'hostname');
    if (host !== undefined) names[`${host}.${service}`] = address;
  }
  return names;
}

/** Returns the EndpointSlices by the `namespace/name` of their Service. */
export function slicesByService(client: ModelClient): ReadonlyMap<string, readonly StoredObject[]> {
  const found = new Map<string, StoredObject[]>();
  for (const slice of client.list(SLICES, null)) {
    const key = `${slice.metadata.namespace ?? ''}/${slice.metadata.labels?.[SERVICE_NAME_LABEL] ?? ''}`;
    found.set(key, [...(found.get(key) ?? []), slice]);
  }
  return found;
}
