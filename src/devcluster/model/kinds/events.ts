/** Events are stored once, but served in two formats: `v1`, and `events.k8s.io/v1`, which has different field names. */
import { withField } from '../../../base/json.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { View } from '../resource-type.ts';

/** Pairs of field names: first in `events.k8s.io/v1`, then in `v1`. */
const names: readonly (readonly [string, string])[] = [
  ['regarding', 'involvedObject'],
  ['note', 'message'],
  ['reportingController', 'reportingComponent'],
  ['deprecatedSource', 'source'],
  ['deprecatedFirstTimestamp', 'firstTimestamp'],
  ['deprecatedLastTimestamp', 'lastTimestamp'],
  ['deprecatedCount', 'count'],
];

function renamed(object: JsonObject, pairs: readonly (readonly [string, string])[]): JsonObject {
  return pairs.reduce<JsonObject>((result, [from, to]) => {
    const value = result[from];
    return value === undefined ? result : withField(withField(result, from, undefined), to, value);
  }, object);
}

export const eventView: View = {
  collection: '/events',
  toStored: (object) => {
    const stored = renamed(object, names);
    const { source = {}, firstTimestamp = null, lastTimestamp = null } = stored;
    return { ...stored, apiVersion: 'v1', source, firstTimestamp, lastTimestamp };
  },
  fromStored: (object) => ({
    ...renamed(
      object,
      names.map(([newName, coreName]) => [coreName, newName] as const),
    ),
    apiVersion: 'events.k8s.io/v1',
  }),
};
