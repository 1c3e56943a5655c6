/**
 * The commands whose replies may differ from those of Redis 7, and why. All others must have the same bytes.
 *
 * `same bytes`: identical in both protocol versions. `same set`: the same elements, in any order. `same shape`: the same reply type, map
 * keys and errors; other values may depend on the server or the time.
 */
export type Comparison = 'same bytes' | 'same set' | 'same shape';

export interface Row {
  readonly comparison: Comparison;
  readonly reason: string;
}

function rows(comparison: Comparison, reason: string, names: string): [string, Row][] {
  return names.split(' ').map((name) => [name, { comparison, reason }]);
}

export const commandComparisons: ReadonlyMap<string, Row> = new Map([
  ...rows('same shape', 'idle times differ', 'xpending'),
  ...rows('same shape', 'times and the number of nodes differ; consumers have the fields of Redis 7.2', 'xinfo'),
  ...rows('same set', 'members have no order', 'sdiff sinter smembers sunion hscan sscan zscan'),
  ...rows('same set', 'any member may be drawn', 'hrandfield spop srandmember zrandmember'),
  ...rows('same shape', 'the remaining time to live depends on when the command runs', 'ttl pttl'),
  ...rows('same set', 'the order of keys is undefined', 'keys scan'),
  ...rows('same set', 'the key is chosen at random', 'randomkey'),
  ...rows('same shape', "the reply contains the server's name and the connection's id", 'hello info'),
  ...rows(
    'same shape',
    'ids, addresses and times differ; we return fewer fields, and also support SETINFO and NO-TOUCH from Redis 7.2',
    'client',
  ),
  ...rows('same shape', 'each server describes its own commands', 'command'),
  ...rows('same shape', 'we have other settings, and CONFIG SET changes none of them', 'config'),
  ...rows('same shape', 'the reply is the current time', 'time lastsave'),
  ...rows('same shape', 'the reply describes the server', 'slowlog memory latency role lolwut'),
  ...rows('same shape', 'the number of replicas depends on the cluster', 'wait'),
]);

/** Whether Redis 7.0, which the tests compare with, lacks the command. */
export function isNewerThanRedis({ since }: { readonly since: string }): boolean {
  return Number.parseFloat(since) > 7;
}
