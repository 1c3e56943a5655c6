/** The part of the comparison script about hashes, lists, sets and sorted sets. */
import { calls, inline, pipeline } from './script-language.ts';
import type { Step } from './script-language.ts';

const hashes = calls(`
  HSET h a 1 b two c 3.5
  HSET h a 2 d 4
  HSET h a
  HSET h a 1 b
  HMSET h e 5 f 6
  HMSET h e
  HSETNX h a 9
  HSETNX h g 7
  HGET h a
  HGET h missing
  HGET nothing a
  HMGET h a missing c
  HMGET nothing a b
  HGETALL h
  HGETALL nothing
  HKEYS h
  HVALS h
  HLEN h
  HLEN nothing
  HEXISTS h a
  HEXISTS h missing
  HSTRLEN h b
  HSTRLEN h missing
  HINCRBY h a 5
  HINCRBY h a x
  HINCRBY h b 1
  HINCRBY h new -3
  HINCRBY h a 9223372036854775807
  HINCRBYFLOAT h c 0.25
  HINCRBYFLOAT h b 1
  HINCRBYFLOAT h c x
  HINCRBYFLOAT h c inf
  HINCRBYFLOAT h newfloat 1e3
  HDEL h a missing
  HDEL h a
  HDEL nothing a
  HSCAN h 0
  HSCAN h 0 COUNT 100 MATCH b*
  HSCAN h x
  HSCAN h 0 TYPE string
  HRANDFIELD single
  HSET single f v
  HRANDFIELD single
  HRANDFIELD single 5
  HRANDFIELD single 5 WITHVALUES
  HRANDFIELD single -2 WITHVALUES
  HRANDFIELD single 0
  HRANDFIELD single x
  HRANDFIELD single 1 WITHVALUE
  HRANDFIELD nothing 3
  HDEL single f
  EXISTS single
  TYPE h
  COPY h h2
  HGETALL h2
  RENAME h2 h3
  EXPIRE h3 100
  HSET h3 x y
  TTL h3
  GET h
  SET h v NX
  APPEND h x
  INCR h
  MGET h
  GETSET h v
  STRLEN h
  SETRANGE h 1 x
  GETDEL h
  GETEX h
  SET h v GET
  LPUSH h x
  SADD h x
  ZADD h 1 x
  DEL h h3
`);

const lists = calls(`
  RPUSH l a b c
  LPUSH l z y
  LRANGE l 0 -1
  LRANGE l 1 2
  LRANGE l -2 -1
  LRANGE l 5 10
  LRANGE l 3 1
  LRANGE l x 1
  LRANGE nothing 0 -1
  LPUSHX nothing a
  RPUSHX nothing a
  LPUSHX l x
  RPUSHX l d e
  LLEN l
  LLEN nothing
  LINDEX l 0
  LINDEX l -1
  LINDEX l 100
  LINDEX l x
  LSET l 0 first
  LSET l -1 last
  LSET l 100 x
  LSET l x x
  LSET nothing 0 x
  LINSERT l BEFORE a before
  LINSERT l AFTER a after
  LINSERT l AFTER missing x
  LINSERT l NEAR a x
  LINSERT nothing BEFORE a x
  RPUSH l a a b a
  LPOS l a
  LPOS l a RANK 2
  LPOS l a RANK -1
  LPOS l a COUNT 0
  LPOS l a COUNT 2 RANK -1
  LPOS l a COUNT 0 MAXLEN 5
  LPOS l a RANK 0
  LPOS l a COUNT -1
  LPOS l a MAXLEN -1
  LPOS l missing
  LPOS l missing COUNT 1
  LPOS nothing a
  LREM l 1 a
  LREM l -1 a
  LREM l 0 a
  LREM l 0 missing
  LREM l x a
  LRANGE l 0 -1
  LTRIM l 1 -2
  LRANGE l 0 -1
  LTRIM l x 1
  LTRIM nothing 0 1
  LPOP l
  RPOP l
  LPOP l 2
  RPOP l 0
  LPOP l -1
  LPOP l x
  LPOP l 1 2
  LPOP nothing
  LPOP nothing 2
  RPUSH source 1 2 3
  LMOVE source target LEFT RIGHT
  LMOVE source target RIGHT LEFT
  LMOVE source source LEFT RIGHT
  LMOVE source target UP DOWN
  LMOVE nothing target LEFT LEFT
  RPOPLPUSH target source
  RPOPLPUSH nothing source
  LRANGE source 0 -1
  LRANGE target 0 -1
  SET string v
  LMOVE source string LEFT LEFT
  LMOVE string source LEFT LEFT
  RPOPLPUSH string source
  LPUSH string x
  LPOP string
  LRANGE string 0 1
  LMPOP 1 source LEFT
  LMPOP 2 nothing target RIGHT COUNT 5
  LMPOP 1 nothing LEFT
  LMPOP 0 source LEFT
  LMPOP x source LEFT
  LMPOP 1 source UP
  LMPOP 1 source LEFT COUNT 0
  LMPOP 1 source LEFT COUNT 1 COUNT 1
  RPUSH source 1 2 3 4 5 6
  BLPOP nothing source 1
  BRPOP source 1
  BLPOP source x
  BLPOP source -1
  BLMOVE source target LEFT RIGHT 1
  BRPOPLPUSH source target 1
  BLMPOP 1 2 nothing source LEFT COUNT 1
  BLPOP string 1
  BLPOP nothing 0.01
  BLMPOP 0.01 1 nothing LEFT
  BLMOVE nothing target LEFT RIGHT 0.01
  BRPOPLPUSH nothing target 0.01
  CLIENT UNBLOCK 999999
  CLIENT UNBLOCK 999999 FOO
  CLIENT UNBLOCK x
  MULTI
  BLPOP nothing 0
  BLMOVE nothing target LEFT RIGHT 0
  BLPOP target 0
  EXEC
  DEL l source target string
`);

const sets = calls(`
  SADD s a b c
  SADD s a d
  SADD s
  SMEMBERS s
  SMEMBERS nothing
  SCARD s
  SCARD nothing
  SISMEMBER s a
  SISMEMBER s x
  SMISMEMBER s a x b
  SMISMEMBER nothing a
  SREM s a x
  SREM nothing a
  SADD t b c x
  SINTER s t
  SINTER s nothing
  SUNION s t nothing
  SDIFF s t
  SDIFF nothing t
  SINTERSTORE out s t
  SMEMBERS out
  SUNIONSTORE out s t
  SMEMBERS out
  SDIFFSTORE out s t
  SMEMBERS out
  SINTERSTORE out s nothing
  EXISTS out
  SINTERCARD 2 s t
  SINTERCARD 2 s t LIMIT 1
  SINTERCARD 0 s
  SINTERCARD 3 s t
  SINTERCARD 2 s t LIMIT -1
  SINTERCARD 2 s t FOO 1
  SMOVE s t d
  SMOVE s t missing
  SMOVE nothing t a
  SMOVE t t x
  SMEMBERS t
  SRANDMEMBER nothing
  SRANDMEMBER nothing 2
  SADD one only
  SRANDMEMBER one
  SRANDMEMBER one 3
  SRANDMEMBER one -3
  SRANDMEMBER one x
  SPOP one 0
  SPOP one -1
  SPOP one
  SPOP one
  SPOP one 2
  SPOP t 100
  EXISTS t
  SSCAN s 0
  SSCAN s 0 MATCH b* COUNT 10
  SSCAN nothing 0
  SET string v
  SADD string x
  SINTER s string
  SUNION s string
  SUNIONSTORE out s string
  SMOVE s string b
  DEL s string out
`);

const sortedSets = calls(`
  ZADD z 1 a 2 b 3 c
  ZADD z 1 a 5 b
  ZADD z NX 9 a 4 d
  ZADD z XX 7 a 8 new
  ZADD z XX CH 6 a 8 new
  ZADD z GT CH 1 a 9 b
  ZADD z LT CH 1 a 99 b
  ZADD z INCR 2 a
  ZADD z NX INCR 2 a
  ZADD z INCR 1 a 2 b
  ZADD z NX XX 1 a
  ZADD z GT LT 1 a
  ZADD z x a
  ZADD z 1
  ZADD z inf top -inf bottom
  ZADD z INCR -inf top
  ZINCRBY z 1.5 a
  ZINCRBY z x a
  ZINCRBY z 2 fresh
  ZSCORE z a
  ZSCORE z missing
  ZSCORE z top
  ZMSCORE z a missing bottom
  ZCARD z
  ZCARD nothing
  ZCOUNT z 2 5
  ZCOUNT z (2 +inf
  ZCOUNT z x 5
  ZRANGE z 0 -1
  ZRANGE z 0 -1 WITHSCORES
  ZRANGE z 1 2 REV
  ZRANGE z (1 5 BYSCORE
  ZRANGE z 5 (1 BYSCORE REV WITHSCORES
  ZRANGE z -inf +inf BYSCORE LIMIT 1 2
  ZRANGE z -inf +inf BYSCORE LIMIT 1 -1
  ZRANGE z 0 1 LIMIT 0 1
  ZRANGE z [a [b BYLEX WITHSCORES
  ZRANGE z x 1
  ZRANGE nothing 0 -1
  ZREVRANGE z 0 1 WITHSCORES
  ZREVRANGE z 0 1 REV
  ZRANGEBYSCORE z -inf 3 WITHSCORES
  ZRANGEBYSCORE z 1 3 LIMIT 0 1
  ZREVRANGEBYSCORE z 3 -inf
  ZREVRANGEBYSCORE z 3 -inf LIMIT 1 1 WITHSCORES
  ZADD lex 0 a 0 b 0 c 0 d
  ZRANGEBYLEX lex - +
  ZRANGEBYLEX lex [b (d
  ZRANGEBYLEX lex - + LIMIT 1 2
  ZRANGEBYLEX lex b d
  ZREVRANGEBYLEX lex + [b
  ZLEXCOUNT lex - [c
  ZRANGE lex [b + BYLEX
  ZRANGE lex + [b BYLEX REV LIMIT 0 2
  ZRANK z a
  ZRANK z missing
  ZREVRANK z a
  ZREM z bottom missing
  ZREM nothing a
  ZRANGESTORE out z 0 1
  ZRANGE out 0 -1 WITHSCORES
  ZRANGESTORE out z 2 5 BYSCORE
  ZRANGESTORE out nothing 0 -1
  EXISTS out
  ZREMRANGEBYRANK lex 0 0
  ZREMRANGEBYLEX lex [b [b
  ZREMRANGEBYSCORE lex 0 0
  EXISTS lex
  ZPOPMIN z
  ZPOPMAX z
  ZPOPMIN z 2
  ZPOPMIN z -1
  ZPOPMIN nothing
  ZPOPMIN nothing 2
  ZADD z 1 a 2 b 3 c 4 d 5 e 6 f
  ZADD y 10 b 20 c 30 x
  SADD plain b x
  ZUNION 2 z y WITHSCORES
  ZUNION 2 z y WEIGHTS 2 1 AGGREGATE MAX WITHSCORES
  ZINTER 2 z y WITHSCORES
  ZINTER 3 z y plain AGGREGATE MIN WITHSCORES
  ZDIFF 2 z y WITHSCORES
  ZDIFF 2 z y
  ZUNION 0 z
  ZUNION x z
  ZINTERCARD 0 z
  ZINTERCARD x z
  ZADD extremes 1e400 a
  ZADD extremes 1e-400 a
  ZADD extremes 0e-400 b 5e-324 c 100000000000000000000.000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000 c
  ZRANGE extremes 0 -1 WITHSCORES
  ZUNION 2 z
  ZUNION 2 z y WEIGHTS 1
  ZUNION 2 z y WEIGHTS a b
  ZUNION 1 z AGGREGATE AVG
  ZUNIONSTORE out 2 z y
  ZRANGE out 0 -1 WITHSCORES
  ZINTERSTORE out 2 z plain WEIGHTS 1 0
  ZRANGE out 0 -1 WITHSCORES
  ZDIFFSTORE out 2 z y
  ZINTERCARD 2 z y
  ZINTERCARD 2 z y LIMIT 1
  ZMPOP 1 z MIN
  ZMPOP 2 nothing z MAX COUNT 2
  ZMPOP 1 nothing MIN
  BZPOPMIN nothing z 1
  BZPOPMAX z 1
  BZMPOP 1 1 z MIN
  BZPOPMIN nothing 0.01
  BZMPOP 0.01 1 nothing MIN
  ZADD single 1.25 only
  ZRANDMEMBER single
  ZRANDMEMBER single 2 WITHSCORES
  ZRANDMEMBER single -2
  ZRANDMEMBER nothing
  ZRANDMEMBER nothing 1
  ZSCAN single 0
  ZSCAN y 0 MATCH b
  SET string v
  ZADD string 1 a
  ZRANGE string 0 -1
  ZUNION 2 z string
  ZPOPMIN string
  BZPOPMIN string 1
  ZSCORE string a
  DEL z y plain out single string lex
`);

const databases = calls(`
  SET here 0
  SELECT 3
  GET here
  SET there 3
  DBSIZE
  SELECT 0
  COPY here other DB 3
  MULTI
  SELECT 3
  GET other
  SELECT 0
  GET here
  EXEC
  SELECT 3
  FLUSHDB
  SELECT 0
  GET here
  MOVE here 0
  MOVE here 16
  MOVE here x
  MOVE here 5
  MOVE here 5
  MOVE missing 5
  SWAPDB 0 5
  GET here
  SWAPDB 0 x
  SWAPDB 0 16
  SWAPDB 0 0
  DEL here
  SET number 12
  SET short text
  OBJECT ENCODING number
  OBJECT ENCODING short
  OBJECT ENCODING missing
  OBJECT REFCOUNT short
  OBJECT REFCOUNT
  OBJECT FREQ short
  OBJECT NOTHING short
  DEL number short
`);

const bits = calls(`
  SET b foobar
  BITCOUNT b
  BITCOUNT b 0 0
  BITCOUNT b 1 -2
  BITCOUNT b 5 30 BIT
  BITCOUNT b 5 30 BYTE
  BITCOUNT b 1 2 FOO
  BITCOUNT b x 1
  BITCOUNT missing
  BITPOS b 1
  BITPOS b 0
  BITPOS b 1 2
  BITPOS b 0 1 3
  BITPOS b 1 7 15 BIT
  BITPOS b 2
  BITPOS missing 1
  BITPOS missing 0
  SETBIT ones 0 1
  BITPOS ones 1 1
  SET c abcdef
  BITOP AND out b c
  GET out
  BITOP OR out b c missing
  GET out
  BITOP XOR out b c
  GET out
  BITOP NOT out b
  GET out
  BITOP NOT out b c
  BITOP NAND out b
  BITOP AND out missing missing2
  EXISTS out
  BITFIELD f SET u8 0 255 GET i8 0 INCRBY u8 0 10
  BITFIELD f OVERFLOW SAT INCRBY u8 0 250 OVERFLOW FAIL INCRBY u8 0 10 GET u4 4
  BITFIELD f SET i5 #3 -7 GET i5 #3 GET u63 1
  BITFIELD f INCRBY i64 64 -1 GET i64 64
  BITFIELD f SET u64 0 1
  BITFIELD f SET x8 0 1
  BITFIELD f SET u8 -1 1
  BITFIELD f SET u8 0 x
  BITFIELD f OVERFLOW NEVER
  BITFIELD f GET u8
  BITFIELD f
  BITFIELD_RO f GET u8 0 GET u8 8
  BITFIELD_RO f SET u8 0 1
  BITFIELD_RO missing GET u8 0
  GET f
  DEL b c f ones
`);

const sorting = calls(`
  RPUSH numbers 3 1 10 2
  SORT numbers
  SORT numbers DESC
  SORT numbers ALPHA
  SORT numbers LIMIT 1 2
  SORT numbers LIMIT 1 -1 DESC
  MSET weight_1 9 weight_2 8 weight_3 7 weight_10 6
  SORT numbers BY weight_*
  SORT numbers BY nosort
  SORT numbers BY weight_* GET # GET weight_*
  HSET data_1 name one
  HSET data_2 name two
  SORT numbers GET data_*->name
  SORT numbers BY data_*->name ALPHA
  SORT numbers STORE sorted
  LRANGE sorted 0 -1
  SORT missing STORE sorted
  SORT numbers STORE sorted STORE sorted2
  EXISTS sorted sorted2
  SORT numbers BY STORE STORE sorted3
  EXISTS sorted
  SORT_RO numbers DESC
  SORT_RO numbers STORE x
  SORT missing
  SORT numbers LIMIT 1
  SORT numbers FOO
  RPUSH words b a c
  SORT words
  SORT words ALPHA DESC
  SADD numberset 5 4
  SORT numberset
  ZADD numberzset 1 9 2 8
  SORT numberzset
  SET string x
  SORT string
  DEL numbers words numberset numberzset string data_1 data_2 weight_1 weight_2 weight_3 weight_10
`);

/** Scripts as words, because they contain spaces and quotes. */
const scripts = pipeline('scripting', [
  ['EVAL', 'return 1', '0'],
  ['EVAL', 'return {KEYS[1], ARGV[1], ARGV[2]}', '1', 'key', 'first', 'second'],
  ['EVAL', "return redis.call('set', KEYS[1], ARGV[1])", '1', 'scripted', 'value'],
  ['EVAL', "return redis.call('get', KEYS[1])", '1', 'scripted'],
  ['EVAL', "redis.call('hset', KEYS[1], 'f', 1); return redis.call('hgetall', KEYS[1])", '1', 'scripthash'],
  ['EVAL', "return {1, 2.9, 'three', false, true, {4, {5}}, nil, 6}", '0'],
  ['EVAL', "return redis.call('incr', KEYS[1])", '1', 'scripted'],
  ['EVAL', "return redis.pcall('incr', KEYS[1])", '1', 'scripted'],
  ['EVAL', "local r = redis.pcall('incr', KEYS[1]); return type(r) .. ' ' .. r.err", '1', 'scripted'],
  ['EVAL', "return redis.error_reply('MY error')", '0'],
  ['EVAL', "return redis.status_reply('FINE')", '0'],
  ['EVAL', "error('broken')", '0'],
  ['EVAL', 'return missing', '0'],
  ['EVAL', 'created = 1', '0'],
  ['EVAL', 'return 1 +', '0'],
  ['EVAL', "return redis.call('nothing')", '0'],
  ['EVAL', "return redis.call('get')", '0'],
  ['EVAL', "return redis.call('multi')", '0'],
  ['EVAL', "return redis.call('blpop', 'nothing', 0)", '0'],
  ['EVAL', "return redis.pcall('xread', 'block', 0, 'streams', 'nothing', '$')", '0'],
  ['SADD', 'unordered', 'z', 'aaa', 'b'],
  ['EVAL', "return redis.call('sort', KEYS[1], 'by', 'nosort')", '1', 'unordered'],
  ['EVAL', "return redis.call('ping')", '0'],
  ['EVAL', "return redis.call('echo', 'hello')", '0'],
  ['EVAL', "redis.call('select', 5); redis.call('set', 'five', 5); return redis.call('dbsize')", '0'],
  ['GET', 'five'],
  ['EVAL', 'return 1', 'x'],
  ['EVAL', 'return 1', '3'],
  ['EVAL', 'return 1', '-1'],
  ['EVAL', 'return cjson.encode({1, 2, {a = 3}})', '0'],
  ['EVAL', 'return cjson.decode(ARGV[1]).a[2]', '0', '{"a": [1, "two"]}'],
  ['EVAL', 'return cmsgpack.unpack(cmsgpack.pack({1, 2, 3}))', '0'],
  ['EVAL', "return struct.pack('>I2', 258)", '0'],
  ['EVAL', 'return bit.band(12, 10)', '0'],
  ['EVAL', "return redis.sha1hex('')", '0'],
  ['EVAL', "return #redis.call('time')", '0'],
  ['EVAL_RO', "return redis.call('get', KEYS[1])", '1', 'scripted'],
  ['EVAL_RO', "return redis.call('set', KEYS[1], 1)", '1', 'scripted'],
  ['EVAL', "#!lua flags=no-writes\nreturn redis.call('set', KEYS[1], 1)", '1', 'scripted'],
  ['SCRIPT', 'LOAD', 'return ARGV[1]'],
  ['EVALSHA', '098e0f0d1448c0a81dafe820f66d460eb09263da', '0', 'x'],
  ['EVALSHA_RO', '098e0f0d1448c0a81dafe820f66d460eb09263da', '0', 'x'],
  ['EVALSHA', 'ffffffffffffffffffffffffffffffffffffffff', '0'],
  ['EVALSHA', 'short', '0'],
  ['SCRIPT', 'EXISTS', '098e0f0d1448c0a81dafe820f66d460eb09263da', 'ffffffffffffffffffffffffffffffffffffffff'],
  ['SCRIPT', 'LOAD', 'return 1 +'],
  ['SCRIPT', 'KILL'],
  ['SCRIPT', 'NOTHING'],
  ['SCRIPT', 'FLUSH', 'NOW'],
  ['FUNCTION', 'LOAD', "#!lua name=mylib\nredis.register_function('add', function(keys, args) return args[1] + args[2] end)"],
  ['FUNCTION', 'LOAD', "#!lua name=mylib\nredis.register_function('add', function(keys, args) return 1 end)"],
  ['FUNCTION', 'LOAD', "#!lua name=other\nredis.register_function('add', function(keys, args) return 1 end)"],
  [
    'FUNCTION',
    'LOAD',
    'REPLACE',
    "#!lua name=mylib\nredis.register_function{function_name='add', callback=function(keys, args) return args[1] + args[2] end, flags={'no-writes'}, description='adds'}",
  ],
  ['FCALL', 'add', '0', '3', '4'],
  ['FCALL_RO', 'add', '0', '3', '4'],
  ['FCALL', 'missing', '0'],
  ['FCALL', 'ADD', '0', '3', '4'],
  ['FCALL', 'add', 'x', '3'],
  ['FUNCTION', 'LOAD', "#!lua name=upper\nredis.register_function('ADD', function(keys, args) return 1 end)"],
  ['FUNCTION', 'LOAD', '#!lua name="quoted"\nredis.register_function(\'quoted\', function(keys, args) return 1 end)'],
  ['FUNCTION', 'LOAD', "#!lua name=\"open\nredis.register_function('open', function(keys, args) return 1 end)"],
  ['FUNCTION', 'DELETE', 'quoted'],
  ['FUNCTION', 'LOAD', 'REPLACE', 'NOW', 'code'],
  ['FUNCTION', 'LIST', 'LIBRARYNAME'],
  ['FUNCTION', 'LIST', 'LIBRARYNAME', 'a', 'LIBRARYNAME', 'b'],
  ['FUNCTION', 'LIST', 'LIBRARYNAME', 'MY*'],
  ['FUNCTION', 'FLUSH', 'SYNC', 'ASYNC'],
  ['FUNCTION', 'LIST', 'WITHCODE'],
  ['FUNCTION', 'LIST', 'LIBRARYNAME', 'none*'],
  ['FUNCTION', 'STATS'],
  ['FUNCTION', 'RESTORE', 'damaged'],
  ['FUNCTION', 'RESTORE', 'damaged', 'NOW'],
  ['FUNCTION', 'RESTORE', 'damaged', 'FLUSH', 'NOW'],
  ['FUNCTION', 'DELETE', 'missing'],
  ['FUNCTION', 'LOAD', 'return 1'],
  ['FUNCTION', 'FLUSH'],
  ['FCALL', 'add', '0'],
  ['FLUSHALL'],
]);

const channels = [
  ...calls(`
    PUBLISH nobody message
    SPUBLISH nobody message
    PUBSUB CHANNELS
    PUBSUB NUMSUB
    PUBSUB NUMSUB news
    PUBSUB NUMPAT
    PUBSUB NUMPAT x
    PUBSUB SHARDCHANNELS
    PUBSUB SHARDNUMSUB news
    PUBSUB NOTHING
    CONFIG SET notify-keyspace-events KEA
    CONFIG GET notify-keyspace-events
    CONFIG SET notify-keyspace-events K$
    CONFIG SET notify-keyspace-events ?
    CONFIG SET notify-keyspace-events ""
  `),
  ...calls(
    `
    UNSUBSCRIBE
    PUNSUBSCRIBE
    SUNSUBSCRIBE
    SUBSCRIBE news
    PING
    PING hello
    PSUBSCRIBE n*
    SSUBSCRIBE shard
    UNSUBSCRIBE other
    UNSUBSCRIBE
    PUNSUBSCRIBE n*
    SUNSUBSCRIBE shard
    GET missing
  `,
    'subscriber',
  ),
  inline('silenced', 'CLIENT REPLY OFF\r\nSUBSCRIBE news\r\nGET missing\r\n', ['subscribe']),
  ...calls('PUBLISH news hello'),
];

export const collectionSteps: readonly Step[] = [
  ...hashes,
  ...lists,
  ...sets,
  ...sortedSets,
  ...databases,
  ...bits,
  ...sorting,
  scripts,
  ...channels,
];
