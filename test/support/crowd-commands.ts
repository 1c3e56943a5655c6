/** A call of every command, with the longest reply that it can give on the data of `CROWD_DATA`. */
import { createHash } from 'node:crypto';
import type { Words } from './soak/load-client.ts';

/** Each key has just less than the 1 MiB from which replies are streamed, in elements that are short enough to be copied. */
const NAMES = Array.from({ length: 1000 }, (_, at) => String(at).padStart(900, '0'));
const FIELDS = NAMES.map((_, at) => `f${at}`);
const IDS = NAMES.map((_, at) => `1-${at}`);
const TEXT = Buffer.from(NAMES.join(''));
const PAIRS = NAMES.flatMap((name, at) => [`f${at}`, name]);
const SCRIPT = "return redis.call('LRANGE', KEYS[1], 0, -1)";
const LIBRARY = `#!lua name=crowd
redis.register_function{function_name='range', flags={'no-writes'}, callback=function(KEYS) ${SCRIPT} end} --${TEXT.toString()}`;

/** The commands that fill each key with these 1,000 elements. */
export function dataWith(names: readonly string[]): Readonly<Record<string, readonly Words[]>> {
  return {
    text: [['SET', 'text', names.join('')]],
    hash: [['HSET', 'hash', ...names.flatMap((name, at) => [`f${at}`, name])]],
    wide: [['HSET', 'wide', ...names.flatMap((name) => [name, 1])]],
    list: [['RPUSH', 'list', ...names]],
    item: [['RPUSH', 'item', TEXT]],
    set: [['SADD', 'set', ...names]],
    zset: [['ZADD', 'zset', ...names.flatMap((name) => [0, name])]],
    geo: [['GEOADD', 'geo', 1, 1, 'a', ...names.flatMap((name) => [1, 1, name])]],
    json: [['JSON.SET', 'json', '$', JSON.stringify({ a: names, n: 1, s: '', b: true })]],
    object: [['JSON.SET', 'object', '$', JSON.stringify(Object.fromEntries(names.map((name) => [name, 1])))]],
    stream: [
      ...names.map((name, at) => ['XADD', 'stream', `1-${at}`, 'f', name]),
      ['XGROUP', 'CREATE', 'stream', 'g', 0],
      ['XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'stream', '>'],
    ],
    new: [],
  };
}

export const CROWD_DATA = dataWith(NAMES);

/** What no call changes, except the last ones. */
export const CROWD_SETUP: readonly Words[] = [
  ['MSET', ...PAIRS, ...NAMES.flatMap((name) => [name, 1])],
  ['SCRIPT', 'LOAD', SCRIPT],
  ['FUNCTION', 'LOAD', 'REPLACE', LIBRARY],
];

const EXPANSIONS: Readonly<Record<string, Words>> = {
  '<fields>': FIELDS,
  '<ids>': IDS,
  '<text>': [TEXT],
  '<script>': [SCRIPT],
  '<sha>': [createHash('sha1').update(SCRIPT).digest('hex')],
};

/** Commands with the same arguments are joined by `|`, and those of one client by `&`. */
const CALLS = `
get|getex|getdel|strlen|digest|bitcount|dump|delex|del|unlink|exists|touch|type|persist|ttl|pttl|expiretime|pexpiretime|watch text
getrange|substr text 0 -1; getrange text 0 250000; append|setnx|delifeq|getbit|bitpos|move text 1; getset text <text>; set text a NX GET
mget <fields>; mget text f1; mset|msetnx|incrby|decrby|incrbyfloat|pfadd new 1; msetex 1 new a; setex|psetex|setrange|setbit text 100000 1
incr|decr|increx|pfcount|pfmerge new; bitop NOT new text; bitfield|bitfield_ro text GET u8 0; copy|rename|renamenx hash new; lcs f1 f2
expire|pexpire|expireat|pexpireat text 9000000000000; object ENCODING hash; memory USAGE hash; swapdb 2 3; keys *; scan 0 COUNT 5000
publish|spublish news <text>; eval|eval_ro <script> 1 list; evalsha|evalsha_ro <sha> 1 list; fcall|fcall_ro range 1 list
script EXISTS <sha>; function LIST WITHCODE; function DUMP
hgetall|hvals|hlen hash; hkeys wide; hset|hmset|hsetnx|hincrby|hincrbyfloat hash a 1; hget|hexists|hstrlen hash f1; hmget|hdel hash <fields>
hrandfield hash -1000 WITHVALUES; hscan hash 0 COUNT 1000; hexpire|hpexpire|hexpireat|hpexpireat hash 9000000000 FIELDS 1000 <fields>
httl|hpttl|hexpiretime|hpexpiretime|hpersist|hgetdel|hgetex hash FIELDS 1000 <fields>; hsetex hash FIELDS 1 a 1
lpush|rpush|lpushx|rpushx|lpos|lpop|rpop list 1000; llen list; lindex item 0; lset|lrem|lrange|ltrim list 0 -1; linsert list AFTER a b
lmove item item LEFT RIGHT; blmove item item LEFT RIGHT 1; rpoplpush item item; brpoplpush item item 1; blpop|brpop item 0.1
lmpop 1 list LEFT COUNT 1000; blmpop 0.1 1 list LEFT COUNT 1000; sort|sort_ro list BY nosort
sadd|srem|sismember|smismember|spop|srandmember set 1000; scard|smembers|sunion|sinter|sdiff set; smove set new a
sunionstore|sinterstore|sdiffstore new set; sintercard 1 set; sscan set 0 COUNT 1000
zadd|zincrby zset 1 a; zrem|zscore|zmscore|zrank|zrevrank|zpopmin|zpopmax|zrandmember zset 1000; zcard zset; bzpopmin|bzpopmax zset 0.1
zmpop 1 zset MIN COUNT 1000; bzmpop 0.1 1 zset MIN COUNT 1000; zscan zset 0 COUNT 1000; zrange|zrevrange|zremrangebyrank zset 0 -1
zcount|zrangebyscore|zrevrangebyscore|zremrangebyscore zset 0 0; zlexcount|zrangebylex|zremrangebylex zset - +; zrevrangebylex zset + -
zrangestore new zset 0 -1; zunion|zinter|zdiff|zintercard 1 zset; zunionstore|zinterstore|zdiffstore new 1 zset
geoadd geo 2 2 b; geopos|geohash|geodist geo a a; geosearch geo FROMMEMBER a BYRADIUS 1 km; geosearchstore new geo FROMMEMBER a BYRADIUS 1 km
georadius|georadius_ro geo 1 1 1 km; georadiusbymember|georadiusbymember_ro geo a 1 km
xadd stream * f a; xlen stream; xdel stream <ids>; xtrim stream MAXLEN 0; xrange stream - +; xrevrange stream + -; xsetid stream 2-0
xread STREAMS stream 0; xread BLOCK 1 STREAMS stream 0; xreadgroup GROUP g c STREAMS stream 0; xgroup DELCONSUMER stream g c
xack stream g <ids>; xpending stream g - + 1000; xclaim stream g c 0 <ids>; xautoclaim stream g c 0 0 COUNT 1000
xdelex stream IDS 1000 <ids>; xackdel stream g IDS 1000 <ids>; xnack stream g FAIL IDS 1000 <ids>; xinfo STREAM stream FULL COUNT 0
json.get|json.mget|json.resp|json.del|json.forget|json.clear|json.type|json.arrlen|json.arrpop json $.a; json.toggle json $.b
json.set|json.mset|json.merge|json.numincrby|json.nummultby|json.numpowby json $.n 1; json.strappend json $.s "a"; json.strlen json $.s
json.arrappend|json.arrindex json $.a 1; json.arrinsert|json.arrtrim json $.a 0 1; json.objkeys|json.objlen object; json.debug MEMORY json
ping|echo <text>; select 1; acl CAT; client LIST; command DOCS; info everything; config GET *; slowlog GET -1; commandlog GET -1 slow
module LIST; latency HISTOGRAM; replconf capa eof; pubsub CHANNELS; wait 0 1; waitaof 0 0 1
dbsize|randomkey|hello|role|lolwut|time|save|bgsave|bgrewriteaof|lastsave|unwatch|reset|monitor|quit
subscribe|unsubscribe|psubscribe|punsubscribe|ssubscribe|sunsubscribe news
multi & lrange list 0 -1 & exec; multi & incr new & lrange list 0 -1 & exec; multi & discard; incr new & lrange list 0 -1
flushdb|flushall`;

/** Commands that this crowd can't call, with what limits their replies. */
export const UNCALLED: Readonly<Record<string, readonly string[]>> = {
  'a status': ['auth', 'restore', 'restore-asking', 'migrate', 'asking', 'readonly', 'readwrite'],
  'eight copies per member, which wait on disk': ['sync', 'psync'],
  'only on the port for cluster clients, where they read like SCAN': ['cluster', 'clusterscan'],
};

export const CROWD_CALLS: readonly string[] = CALLS.trim()
  .split(/; |\n/)
  .flatMap((line) => {
    const [names = '', ...rest] = line.split(' ');
    return names.split('|').map((name) => [name, ...rest].join(' '));
  });

export function commandsOf(call: string): readonly Words[] {
  return call.split(' & ').map((command) => command.split(' ').flatMap((word) => EXPANSIONS[word] ?? [word]));
}
