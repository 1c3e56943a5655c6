/** Creates replies that contain scores, and stores sorted sets that are the result of a command. */
import { doubleText } from '../../../base/double-text.ts';
import { arrayReply, bulkReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import { REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import type { Scored } from '../../../storage/keyspace/values/sorted-set.ts';

export function scoreReply(score: number): Reply {
  return { type: 'double', value: score };
}

/** For ZSCAN. Scripts can store the text, so entries of format 2 keep that of release 0.2.0 (rule S16). */
export function scoreText({ budget }: KeyspaceView, score: number): string {
  return budget.isFormat2 && Number.isFinite(score) ? String(score) : doubleText(score);
}

/** Returns REPLY_TOO_LONG if the members don't fit into the reply. */
export function scoredReply(view: KeyspaceView, members: Iterable<Scored>, withScores: boolean): Reply {
  const pairs: (readonly [Reply, Reply])[] = [];
  for (const { member, score } of members) {
    if (!view.budget.spendReplyBytes(member.length, withScores ? 2 : 1)) return REPLY_TOO_LONG;
    pairs.push([bulkReply(member), scoreReply(score)]);
  }
  return withScores ? { type: 'pairs', entries: pairs } : arrayReply(pairs.map(([member]) => member));
}
