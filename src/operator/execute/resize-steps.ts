/** Resizes a running pod (plan/resizing.ts). */
import { ANNOTATIONS } from '../../api/constants.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import { PODS } from '../../system/kubernetes/resources.ts';
import type { Step } from '../plan/step.ts';
import { REVISION_LABEL } from '../render/inheritance.ts';
import { CONTAINER } from '../render/pod-template.ts';
import type { Clock } from '../../base/clock.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { RESIZED_AT_ANNOTATION } from '../render/names.ts';

/** For example, the class of service would change, a quota is used up, or the API server has no such subresource. */
const REFUSALS = ['invalid', 'forbidden', 'not-found'] as const;

export async function carryOutResize(
  { api, clock }: { readonly api: Pick<KubernetesApi, 'resize' | 'mergePatch'>; readonly clock: Clock },
  namespace: string,
  step: Extract<Step, { type: 'resize-pod' | 'mark-pod-updated' }>,
  signal: AbortSignal,
): Promise<void> {
  const key = { namespace, name: step.member };
  const note = async (metadata: object): Promise<void> => {
    await api.mergePatch(PODS, key, { metadata: { uid: step.uid, ...metadata } }, { signal });
  };
  if (step.type === 'mark-pod-updated')
    return note({
      labels: { [REVISION_LABEL]: step.revision },
      annotations: { [RESIZED_AT_ANNOTATION]: timestampOf(clock.wallMs()) },
    });
  const { resourceVersion, resources } = step;
  try {
    await api.resize(key, { metadata: { resourceVersion }, spec: { containers: [{ name: CONTAINER, resources }] } }, { signal });
    if (!step.isTakenBack) return;
  } catch (error) {
    if (!REFUSALS.some((kind) => isKubernetesApiError(error, kind))) throw error;
  }
  await note({ annotations: { [ANNOTATIONS.resizeRefused]: step.revision } });
}
