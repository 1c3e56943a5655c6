/** Applies a child object, also after an edit that an apply alone cannot undo. */
import type { KubernetesApi, KubernetesObject } from '../../kubernetes/api.ts';
import { isKubernetesApiError } from '../../kubernetes/errors.ts';
import { DISRUPTION_BUDGETS, SERVICES } from '../../kubernetes/resources.ts';
import { resourceOfChild } from '../observe/children.ts';
import type { RenderedObject } from '../render/applied.ts';
import { portNumberOf } from '../render/services.ts';

export async function applyChild(api: KubernetesApi, wanted: RenderedObject, signal: AbortSignal): Promise<KubernetesObject> {
  const resource = resourceOfChild(wanted.kind);
  try {
    return await api.apply(resource, wanted, { signal });
  } catch (error) {
    const repair = isKubernetesApiError(error, 'invalid') ? await repairOf(api, wanted, signal) : null;
    if (repair === null) throw error;
    await api.mergePatch(resource, wanted.metadata, repair, { signal });
    return api.apply(resource, wanted, { signal });
  }
}

/** An apply keeps what others have added. That is invalid for a second port with the same name, and for `minAvailable`. */
async function repairOf(api: KubernetesApi, { kind, metadata }: RenderedObject, signal: AbortSignal): Promise<object | null> {
  if (kind === DISRUPTION_BUDGETS.kind) return { spec: { minAvailable: null } };
  const stored = kind === SERVICES.kind ? await api.find(SERVICES, metadata, { signal }) : null;
  const before = stored?.spec?.ports ?? [];
  const ports = before.map((port) => ({ ...port, port: portNumberOf(port.name) ?? port.port }));
  if (stored === null || ports.every(({ port }, at) => port === before[at]?.port)) return null;
  return { metadata: { resourceVersion: stored.metadata.resourceVersion }, spec: { ports } };
}
