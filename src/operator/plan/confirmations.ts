/**
 * Annotations that accept a loss. Each applies to one incident: if the member or shard that it names is healthy again, it expires, and
 * status remembers that for as long as the annotation has it. A suffix `@<anything>` after the name makes a new one.
 */
import { CONFIRMATION_UNUSED_MS_MAX } from '../../api/constants.ts';
import { CONFIRMATION_CHARACTERS_MAX, CONFIRMATION_WORDS_MAX } from '../../api/confirmation-fields.ts';
import type { ConfirmationStatus } from '../../api/confirmation-fields.ts';
import { ANNOTATIONS } from '../../api/storage-cluster.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { ordinalOf } from '../render/names.ts';
import { wordsOf } from './annotations.ts';
import type { Facts } from './facts.ts';
import type { Shard } from '../shard.ts';

/** `elsewhere`: the subject isn't in this shard, or no longer exists. `over`: there provably is no loss to accept. */
type Incident = 'elsewhere' | 'possible' | 'over';

const INCIDENTS: Readonly<Record<string, (facts: Facts, subject: string) => Incident>> = {
  [ANNOTATIONS.acceptObjectLoss]: removalOf,
  [ANNOTATIONS.lostShards]: (facts, subject) => unlessLed(facts, subject === shardSubjectOf(facts)),
  [ANNOTATIONS.retryBootstrap]: bootstrapOf,
};

function removalOf({ shard, configuration, caughtUp, replaceRequested, target }: Facts, subject: string): Incident {
  const listed = configuration?.members.find(({ id }) => id === subject);
  if (!listed) return 'elsewhere';
  const stays = (ordinalOf(shard, listed.name) ?? target) < target && !replaceRequested.has(listed.id);
  return stays && caughtUp.has(listed.id) ? 'over' : 'possible';
}

function bootstrapOf(facts: Facts, subject: string): Incident {
  return unlessLed(facts, subject === String(facts.shard.status.bootstrap?.epoch));
}

function unlessLed({ leader }: Facts, isMeant: boolean): Incident {
  if (!isMeant) return 'elsewhere';
  return leader === null ? 'possible' : 'over';
}

/** How `quorate.io/lost-shards` names the shard. */
export function shardSubjectOf({ identity, newestGeneration }: Facts): string {
  return `${identity?.clusterId}/${newestGeneration}`;
}

/** What a word is about: `3` in `3`, `3@2` and `3@2=restore`. */
function subjectIn(word: string): string {
  return word.split(/[@=]/)[0] ?? '';
}

function wordsIn({ cluster, holder }: Shard, annotation: string): readonly string[] {
  // Each shard has its own epochs, so these are on the object that has its status.
  const { annotations } = INCIDENTS[annotation] === bootstrapOf ? holder : cluster.metadata;
  const words = [...new Set(wordsOf(annotations?.[annotation]))].slice(0, CONFIRMATION_WORDS_MAX);
  return words.filter(({ length }) => length <= CONFIRMATION_CHARACTERS_MAX);
}

export function recordedConfirmations(shard: Shard, annotation: string): readonly ConfirmationStatus[] {
  const all = shard.status.confirmations ?? [];
  return all.filter((each) => each.annotation === annotation && each.shard === shard.number);
}

function expiredWords(shard: Shard, annotation: string): readonly string[] {
  return recordedConfirmations(shard, annotation).flatMap(({ state, value }) => (state === 'Expired' ? value : []));
}

/** The word of the annotation that names the subject, unless it has expired. */
export function confirmationFor(shard: Shard, annotation: string, subject: string): string | undefined {
  const expired = expiredWords(shard, annotation);
  return wordsIn(shard, annotation).find((word) => subjectIn(word) === subject && !expired.includes(word));
}

/** How a person has to name the subject now. */
export function unusedName(shard: Shard, annotation: string, subject: string): string {
  const used = new Set(expiredWords(shard, annotation).map((word) => word.split('=')[0]));
  let name = subject;
  for (let count = 2; used.has(name); count += 1) name = `${subject}@${count}`;
  return name;
}

/** Those of this shard, for status. */
export function confirmationsOf(facts: Facts, nowMs: number): readonly ConfirmationStatus[] {
  const { shard } = facts;
  return Object.entries(INCIDENTS).flatMap(([annotation, incidentOf]) =>
    wordsIn(shard, annotation).flatMap((value) => {
      const before = recordedConfirmations(shard, annotation).find((each) => each.value === value);
      const incident = incidentOf(facts, subjectIn(value));
      if (incident === 'elsewhere' && !before) return [];
      // A person may confirm first, and scale in a moment later.
      const isUnused =
        incident === 'over' && before !== undefined && nowMs - Date.parse(before.since) >= CONFIRMATION_UNUSED_MS_MAX;
      const isExpired = before?.state === 'Expired' || incident === 'elsewhere' || isUnused;
      return inState({ annotation, value, shard: shard.number }, isExpired ? 'Expired' : 'Armed', before, nowMs);
    }),
  );
}

export function inState(
  confirmation: Omit<ConfirmationStatus, 'state' | 'since'>,
  state: ConfirmationStatus['state'],
  before: ConfirmationStatus | undefined,
  nowMs: number,
): ConfirmationStatus {
  return { ...confirmation, state, since: before?.state === state ? before.since : timestampOf(nowMs) };
}
