/** Defines the rules for pods: their defaults, their initial status, and the few fields that can be updated. */
import { fieldError } from '../failure.ts';
import type { FieldError } from '../failure.ts';
import { listAt, objectAt, sameJson, valueAt, withField } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { StoredObject } from '../objects.ts';
import type { KindRules } from '../resource-type.ts';
import { mapField, mapItems, withDefaultsAt } from './defaulting.ts';
import { podSpecErrors, podSpecWithDefaults, withoutImages } from './pod-spec.ts';

const RESOURCES = ['cpu', 'memory'];

export const podRules: Omit<KindRules, 'decode'> = {
  withDefaults: (pod) => {
    const spec = podSpecWithDefaults(objectAt(pod, 'spec'));
    const whole = { ...pod, spec: withRequests(withDefaultsAt(spec, { enableServiceLinks: true })) };
    // Kubernetes shows missing times as null.
    return mapItems(whole, ['status', 'conditions'], (condition) => ({
      lastProbeTime: null,
      lastTransitionTime: null,
      ...condition,
    }));
  },
  prepareCreate: (pod) => ({ ...pod, status: { phase: 'Pending', qosClass: qosClassOf(objectAt(pod, 'spec')) } }),
  errors: (pod) => podSpecErrors(objectAt(pod, 'spec'), 'spec', false),
  updateErrors,
};

/** Sets missing requests to the limits. */
function withRequests(spec: JsonObject): JsonObject {
  return mapItems(spec, ['containers'], (container) => {
    const limits = objectAt(container, 'resources', 'limits');
    if (Object.keys(limits).length === 0) return container;
    return mapField(container, ['resources'], (resources) => ({
      ...objectAt(resources),
      requests: { ...limits, ...objectAt(resources, 'requests') },
    }));
  });
}

function qosClassOf(spec: JsonObject): string {
  const containers = listAt(spec, 'containers');
  const asks = containers.flatMap((container) => [
    ...Object.keys(objectAt(container, 'resources', 'requests')),
    ...Object.keys(objectAt(container, 'resources', 'limits')),
  ]);
  if (!asks.some((name) => RESOURCES.includes(name))) return 'BestEffort';
  const isGuaranteed = containers.every((container) =>
    RESOURCES.every((name) => {
      const limit = valueAt(container, 'resources', 'limits', name);
      return limit !== undefined && sameJson(limit, valueAt(container, 'resources', 'requests', name));
    }),
  );
  return isGuaranteed ? 'Guaranteed' : 'Burstable';
}

const IMMUTABLE_MESSAGE =
  'pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)';

function updateErrors(pod: JsonObject, before: StoredObject, subresource: string | null): readonly FieldError[] {
  const [spec, specBefore] = [objectAt(pod, 'spec'), objectAt(before, 'spec')];
  if (subresource === 'resize') {
    const message = 'Pod QOS Class may not change as a result of resizing';
    return qosClassOf(spec) === qosClassOf(specBefore)
      ? []
      : [fieldError('FieldValueInvalid', 'spec', message, qosClassOf(specBefore))];
  }
  const rest = (whole: JsonObject): JsonObject =>
    withField(withField(withoutImages(whole), 'activeDeadlineSeconds', undefined), 'tolerations', undefined);
  const kept = listAt(specBefore, 'tolerations').every((toleration) =>
    listAt(spec, 'tolerations').some((other) => sameJson(other, toleration)),
  );
  if (sameJson(rest(spec), rest(specBefore)) && kept) return [];
  return [fieldError('FieldValueForbidden', 'spec', IMMUTABLE_MESSAGE)];
}
