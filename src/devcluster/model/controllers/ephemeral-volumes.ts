/** Creates the claims of generic ephemeral volumes. Their pod owns them, so they are deleted with it. */
import { objectAt } from '../../../base/json.ts';
import type { Pod, Volume } from '../kinds.ts';
import { isTerminating, keyOfText, keyText } from '../objects.ts';
import type { StoreChange } from '../store.ts';
import type { ModelClient } from './client.ts';
import type { Controller } from './controller.ts';
import { CLAIMS, collectionAt, PODS } from './kind-places.ts';
import { controllerReference } from './pod-template.ts';

const isEphemeral = (volume: Volume): boolean => volume['ephemeral'] !== undefined;
const ephemeralName = (pod: Pod, volume: Volume): string => `${pod.metadata.name}-${volume.name}`;

/** Undefined if the volume has no claim. */
export function claimOfVolume(pod: Pod, volume: Volume): string | undefined {
  return isEphemeral(volume) ? ephemeralName(pod, volume) : volume.persistentVolumeClaim?.claimName;
}

export class EphemeralVolumeController implements Controller {
  readonly name = 'ephemeral-volume';
  readonly #client: ModelClient;

  constructor(client: ModelClient) {
    this.#client = client.asController('ephemeral-volume-controller');
  }

  readonly keysOf = ({ collection, object }: StoreChange): readonly string[] =>
    collection === collectionAt(PODS) && (object as Pod).spec.volumes?.some(isEphemeral) === true ? [keyText(object)] : [];

  readonly reconcile = (key: string): null => {
    const pod = this.#client.find(PODS, keyOfText(key));
    if (pod === null || isTerminating(pod)) return null;
    for (const volume of pod.spec.volumes?.filter(isEphemeral) ?? []) {
      const claim = { namespace: pod.metadata.namespace ?? '', name: ephemeralName(pod, volume) };
      if (this.#client.find(CLAIMS, claim) !== null) continue;
      const template = objectAt(volume, 'ephemeral', 'volumeClaimTemplate');
      const metadata = { ...objectAt(template, 'metadata'), ...claim, ownerReferences: [controllerReference(pod)] };
      this.#client.create(CLAIMS, { metadata, spec: objectAt(template, 'spec') });
    }
    return null;
  };
}
