/**
 * Adjusts stored objects after a restart of the machine. Pods are still bound to their nodes, but none of them is running.
 * Services keep their addresses, unless another cluster has taken the network in the meantime.
 */
import { isJsonObject, listAt, objectAt, stringAt, withFieldAt } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import type { StoredObject } from '../model/objects.ts';
import type { StoredEntry } from '../model/store.ts';

const PODS = '/pods';
const SERVICES = '/services';

export function afterPowerCut({ collection, object }: StoredEntry, networkBefore: string | null, network: string): StoredObject {
  if (collection === PODS) return markPodStopped(object);
  if (collection === SERVICES && networkBefore !== null && networkBefore !== network)
    return moveService(object, networkBefore, network);
  return object;
}

function markPodStopped(pod: StoredObject): StoredObject {
  const { podIP: _address, podIPs: _addresses, ...status } = objectAt(pod, 'status');
  const conditions = listAt(status, 'conditions').map((condition) => {
    const type = stringAt(condition, 'type') ?? '';
    const isOver = type === 'Ready' || type === 'ContainersReady' || type === 'PodReadyToStartContainers';
    return isOver && isJsonObject(condition) ? { ...condition, status: 'False' } : condition;
  });
  const containerStatuses = listAt(status, 'containerStatuses').map((container) =>
    isJsonObject(container) ? { ...container, ready: false, started: false } : container,
  );
  return { ...pod, status: { ...status, conditions, containerStatuses } };
}

function moveService(service: StoredObject, before: string, now: string): StoredObject {
  const address = stringAt(service, 'spec', 'clusterIP') ?? '';
  if (!address.startsWith(`${before}.`)) return service;
  const clusterIP = `${now}${address.slice(before.length)}`;
  const changed: JsonObject = withFieldAt(
    withFieldAt(service, ['spec', 'clusterIP'], clusterIP),
    ['spec', 'clusterIPs'],
    [clusterIP],
  );
  return { ...service, ...changed };
}
