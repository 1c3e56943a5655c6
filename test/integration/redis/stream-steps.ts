/** The part of the comparison script about streams. */
import { calls } from './script-language.ts';

/** Redis removes whole nodes, which end after 100 entries or 4 KiB. */
const nodes = [10, 100, 1500].flatMap((bytes) =>
  Array.from(
    { length: 120 },
    (_, at) => `XADD nodes${bytes} MAXLEN ~ 10 ${at + 1}-0 event ${'v'.repeat(bytes)} job ${at}`,
  ).concat(`XLEN nodes${bytes}`, `XTRIM nodes${bytes} MAXLEN ~ 5`, `DEL nodes${bytes}`),
);

/** Exact trimming and XDEL don't move the boundaries of nodes. */
const shortenedNodes = Array.from({ length: 300 }, (_, at) => [
  `XADD shortened ${at + 1}-0 ${at % 7 === 0 ? 'other' : 'event'} ${'v'.repeat(1 + ((at * 37) % 500))}`,
  ...(at % 5 === 4 ? [`XDEL shortened ${at - (at % 3)}-0`] : []),
  ...(at % 41 === 40 ? ['XTRIM shortened MAXLEN 45'] : []),
  ...(at % 23 === 22 ? ['XTRIM shortened MAXLEN ~ 30'] : []),
]).flat();

export const streamSteps = calls(`
  ${shortenedNodes.join('\n')}
  DEL shortened
  ${nodes.join('\n')}
  XADD s 1-1 a 1
  XADD s 1-1 a 2
  XADD s 1-* a 2
  XADD s 0-5 a 2
  XADD s 2 b 3 c 4
  XADD s 3-0 b
  XADD s x-0 b 1
  XADD s 0-0 b 1
  XADD s
  XADD s NOMKSTREAM 3-0 b ""
  XADD missing NOMKSTREAM 3-0 b 1
  XADD s MAXLEN 3 4-0 d 1
  XADD s MAXLEN = 3 5-0 d 1
  XADD s MAXLEN ~ 3 6-0 d 1
  XADD s MAXLEN ~ 3 LIMIT 2 7-0 d 1
  XADD s MAXLEN 3 LIMIT 2 8-0 d 1
  XADD s LIMIT 2 8-0 d 1
  XADD s MAXLEN -1 8-0 d 1
  XADD s MAXLEN x 8-0 d 1
  XADD s MAXLEN 2 MINID 3 8-0 d 1
  XADD s MINID 4 8-0 d 1
  XADD s MINID x 8-0 d 1
  XADD s MAXLEN ~ 3 LIMIT -1 8-0 d 1
  XADD s MAXLEN 0
  XADD s 08-+9 d 1
  XADD s 9- d 1
  XLEN s
  XLEN missing
  TYPE s
  OBJECT ENCODING s
  XRANGE s - +
  XRANGE s - + COUNT 2
  XRANGE s - + COUNT 0
  XRANGE s - + COUNT -1
  XRANGE s - + COUNT x
  XRANGE s - + COUNT
  XRANGE s - + LIMIT 1
  XRANGE s 5 6
  XRANGE s (5 (8
  XRANGE s (5-0 +
  XRANGE s (- +
  XRANGE s (18446744073709551615-18446744073709551615 +
  XRANGE s - (0-0
  XRANGE s x +
  XRANGE s 8 2
  XRANGE missing - +
  XREVRANGE s + -
  XREVRANGE s + - COUNT 2
  XREVRANGE s 7 5
  XREVRANGE s (7 5
  XREVRANGE missing + - COUNT 0
  XDEL s 5-0 5-0 99-1
  XDEL s 5-x
  XDEL missing 5-x
  XTRIM s MAXLEN 3
  XTRIM s MAXLEN 3 LIMIT 2
  XTRIM s MINID 7
  XTRIM s
  XTRIM s LIMIT 2
  XTRIM s MAXLEN
  XTRIM s FOO 1
  XTRIM s MAXLEN ~ 0 LIMIT 0
  XTRIM missing MAXLEN 0
  XLEN s
  EXISTS s
  XINFO STREAM s
  XADD s 10-0 a 1
  XADD s 11-0 a 2
  XADD s 12-0 a 3
  XSETID s 20-0
  XSETID s 11-0
  XSETID s x
  XSETID missing 1-0
  XSETID s 21-0 ENTRIESADDED 100 MAXDELETEDID 5-0
  XSETID s 21-0 ENTRIESADDED 1
  XSETID s 21-0 ENTRIESADDED -1
  XSETID s 21-0 ENTRIESADDED
  XSETID s 21-0 MAXDELETEDID 22-0
  XSETID s 21-0 MAXDELETEDID x
  XADD s 20-5 a 4
  XREAD STREAMS s 0
  XREAD COUNT 1 STREAMS s missing 10 0
  XREAD STREAMS s $
  XREAD STREAMS s 12
  XREAD BLOCK 10 STREAMS s $
  XREAD BLOCK 10 STREAMS s 11-0
  XREAD BLOCK -1 STREAMS s $
  XREAD BLOCK x STREAMS s $
  XREAD COUNT x STREAMS s $
  XREAD COUNT 1 s 0
  XREAD STREAMS s t 0
  XREAD STREAMS s >
  XREAD STREAMS s x
  XREAD NOACK STREAMS s 0
  XREAD GROUP a b STREAMS s 0
  XREAD FOO STREAMS s 0
  MULTI
  XREAD BLOCK 0 STREAMS s $
  XADD s 22-0 a 5
  XREAD BLOCK 0 STREAMS s 21
  EXEC
  XGROUP CREATE s g 11-0
  XGROUP CREATE s g 0
  XGROUP CREATE missing g 0
  XGROUP CREATE made g $ MKSTREAM
  XGROUP CREATE s end $ ENTRIESREAD 5
  XGROUP CREATE s bad x
  XGROUP CREATE s bad 0 ENTRIESREAD -2
  XGROUP CREATE s bad 0 ENTRIESREAD x
  XGROUP CREATE s bad 0 FOO
  XGROUP create s bad
  XGROUP NOTHING s
  XGROUP
  XGROUP HELP x
  XINFO GROUPS made
  XINFO GROUPS s
  XREADGROUP GROUP g alice COUNT 1 STREAMS s >
  XREADGROUP GROUP g bob STREAMS s >
  XREADGROUP GROUP g bob STREAMS s >
  XREADGROUP GROUP g bob BLOCK 10 STREAMS s >
  XREADGROUP GROUP g alice STREAMS s 0
  XREADGROUP GROUP g nobody STREAMS s 0
  XREADGROUP GROUP nogroup bob STREAMS s >
  XREADGROUP GROUP g bob STREAMS missing >
  XREADGROUP GROUP g bob STREAMS s $
  XREADGROUP GROUP g bob NOACK STREAMS s x
  XREADGROUP COUNT 1 BLOCK 10 STREAMS s >
  XPENDING s g
  XPENDING s end
  XPENDING s g - + 10
  XPENDING s g - + 10 bob
  XPENDING s g - + 10 nobody2
  XPENDING s g - + 1
  XPENDING s g - + 0
  XPENDING s g IDLE 100000 - + 10
  XPENDING s g IDLE x - + 10
  XPENDING s g IDLE 10 - +
  XPENDING s g - +
  XPENDING s g (12-0 (22-0 10
  XPENDING s g x + 10
  XPENDING s g - + x
  XPENDING s nogroup
  XPENDING missing g
  XACK s g 12-0 12-0 99-0
  XACK s g x
  XACK s nogroup x
  XACK missing g 1
  XCLAIM s g carol 0 22-0
  XCLAIM s g carol 0 22-0 JUSTID
  XCLAIM s g carol 100000 22-0
  XCLAIM s g carol 0 10-0
  XCLAIM s g carol 0 10-0 FORCE RETRYCOUNT 5 IDLE 1000 LASTID 5-0
  XCLAIM s g carol 0 99-0 FORCE
  XCLAIM s g carol x 22-0
  XCLAIM s g carol 0 22-0 FOO
  XCLAIM s g carol 0 22-0 IDLE x
  XCLAIM s g carol 0 22-0 TIME x
  XCLAIM s g carol 0 22-0 RETRYCOUNT x
  XCLAIM s g carol 0 22-0 LASTID x
  XCLAIM s nogroup carol 0 22-0
  XPENDING s g - + 10
  XDEL s 22-0
  XREADGROUP GROUP g carol STREAMS s 0
  XAUTOCLAIM s g dave 0 0 COUNT 1
  XAUTOCLAIM s g dave 0 0
  XAUTOCLAIM s g dave 0 0 JUSTID
  XAUTOCLAIM s g dave 100000 - COUNT 5
  XAUTOCLAIM s g dave 0 (10-0
  XAUTOCLAIM s g dave x 0
  XAUTOCLAIM s g dave 0 x
  XAUTOCLAIM s g dave 0 0 COUNT 0
  XAUTOCLAIM s g dave 0 0 FOO
  XAUTOCLAIM s nogroup dave 0 0
  XINFO CONSUMERS s g
  XINFO CONSUMERS s nogroup
  XINFO GROUPS s
  XINFO STREAM s FULL
  XINFO STREAM s FULL COUNT 1
  XINFO STREAM s FULL COUNT x
  XINFO STREAM s FOO
  XINFO STREAM missing
  XINFO STREAM
  XINFO NOTHING s
  XINFO
  XGROUP CREATECONSUMER s g eve
  XGROUP CREATECONSUMER s g eve
  XGROUP CREATECONSUMER s nogroup eve
  XGROUP DELCONSUMER s g eve
  XGROUP DELCONSUMER s g eve
  XGROUP DELCONSUMER s g dave
  XGROUP SETID s g 0
  XGROUP SETID s g 0 ENTRIESREAD 1
  XGROUP SETID s nogroup 0
  XREADGROUP GROUP g alice NOACK STREAMS s >
  XPENDING s g
  XGROUP SETID s g $
  XGROUP DESTROY s g
  XGROUP DESTROY s g
  XGROUP DESTROY missing g
  COPY s copied
  XRANGE copied - +
  RENAME copied renamed
  XLEN renamed
  LPUSH s x
  GET s
  SET string v
  XADD string 1-0 a 1
  XREAD STREAMS string 0
  XREADGROUP GROUP g a STREAMS string >
  XINFO STREAM string
  XLEN string
  DEL string renamed made
  XADD s 18446744073709551615-18446744073709551614 a 1
  XADD s 18446744073709551615-* a 1
  XADD s * a 1
  XRANGE s 18446744073709551615 +
  DEL s
`);
