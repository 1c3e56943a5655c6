/**
 * How closely our reply to each command must match Redis 7, and why. A supported command that is missing here fails a test.
 *
 * `same bytes`: identical in both protocol versions. `same set`: the same elements, in any order. `same shape`: the same reply type, map
 * keys and errors; other values may depend on the server or the time.
 */
export type Comparison = 'same bytes' | 'same set' | 'same shape';

export interface Row {
  readonly comparison: Comparison;
  readonly reason: string;
}

const DATA = 'the reply depends only on the data';
const SESSION = 'the reply depends only on earlier commands of the connection';

function rows(comparison: Comparison, reason: string, names: string): [string, Row][] {
  return names.split(' ').map((name) => [name, { comparison, reason }]);
}

export const commandComparisons: ReadonlyMap<string, Row> = new Map([
  ...rows(
    'same bytes',
    DATA,
    'append decr decrby del exists get getdel getex getrange getset incr incrby incrbyfloat mget mset msetnx',
  ),
  ...rows('same bytes', DATA, 'psetex set setex setnx setrange strlen substr getbit setbit'),
  ...rows('same bytes', DATA, 'move object swapdb sort sort_ro'),
  ...rows('same bytes', DATA, 'eval evalsha eval_ro evalsha_ro script fcall fcall_ro function'),
  ...rows('same bytes', DATA, 'bitcount bitfield bitfield_ro bitop bitpos'),
  ...rows('same bytes', DATA, 'copy dbsize flushall flushdb persist rename renamenx touch type unlink'),
  ...rows('same bytes', DATA, 'expire expireat pexpire pexpireat expiretime pexpiretime'),
  ...rows('same bytes', DATA, 'hdel hexists hget hgetall hincrby hincrbyfloat hkeys hlen hmget hmset hset hsetnx hstrlen hvals'),
  ...rows('same bytes', DATA, 'blmove blmpop blpop brpop brpoplpush lindex linsert llen lmove lmpop lpop lpos lpush lpushx'),
  ...rows('same bytes', DATA, 'lrange lrem lset ltrim rpop rpoplpush rpush rpushx'),
  ...rows('same bytes', DATA, 'sadd scard sdiffstore sintercard sinterstore sismember smismember smove srem sunionstore'),
  ...rows('same bytes', DATA, 'bzmpop bzpopmax bzpopmin zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard'),
  ...rows('same bytes', DATA, 'zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrange zrangebylex zrangebyscore'),
  ...rows('same bytes', DATA, 'zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange'),
  ...rows('same bytes', DATA, 'zrevrangebylex zrevrangebyscore zrevrank zscore zunion zunionstore'),
  ...rows('same bytes', DATA, 'xack xadd xautoclaim xclaim xdel xgroup xlen xrange xread xreadgroup xrevrange xsetid xtrim'),
  ...rows('same shape', 'idle times differ', 'xpending'),
  ...rows('same shape', 'times and the number of nodes differ; consumers have the fields of Redis 7.2', 'xinfo'),
  ...rows('same bytes', DATA, 'geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro'),
  ...rows('same bytes', DATA, 'geosearch geosearchstore lcs pfadd pfcount pfmerge'),
  ...rows('same set', 'members have no order', 'sdiff sinter smembers sunion hscan sscan zscan'),
  ...rows('same set', 'any member may be drawn', 'hrandfield spop srandmember zrandmember'),
  ...rows('same bytes', SESSION, 'subscribe unsubscribe psubscribe punsubscribe ssubscribe sunsubscribe'),
  ...rows('same bytes', SESSION, 'publish spublish pubsub'),
  ...rows('same bytes', SESSION, 'auth echo ping select multi exec discard watch unwatch reset quit readonly readwrite'),
  ...rows('same bytes', 'cluster support is disabled for plain clients', 'asking cluster'),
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
  ...rows('same shape', 'the reply is the current time', 'time'),
  ...rows('same shape', 'the reply describes the server', 'slowlog memory latency'),
  ...rows('same bytes', SESSION, 'monitor'),
  ...rows('same bytes', 'users.long.test.ts compares the replies about other users', 'acl'),
  ...rows('same shape', 'the number of replicas depends on the cluster', 'wait'),
]);
