/** Random operations on all types of values. */
import { mayWait } from '../../../../src/storage/keyspace/commands/command.ts';
import type { Command } from '../../../../src/storage/keyspace/commands/command.ts';
import { prepareCommand } from '../../../../src/interfaces/redis/command-table.ts';
import type { Operation } from '../../../../src/storage/keyspace/commands/operation.ts';
import type { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { EVICTION_POLICIES } from '../../../../src/base/eviction-policy.ts';
import type { SeededRandom } from '../../../../src/base/random.ts';
import { wordsOf } from '../../../support/commands.ts';

const MEMBER = '00000000000000aa';
export const DATA_BYTES_MAX = 64 * 1024 * 1024;

/** Each word in capitals after a colon stands for a random value. */
const COMMANDS = `
  SET s:KEY :VALUE | SET s:KEY :VALUE PX :MS | APPEND s:KEY :VALUE | SETRANGE s:KEY :OFFSET :VALUE | SETBIT s:KEY :OFFSET 1 | GETDEL s:KEY |
  INCR n:KEY | BITFIELD s:KEY INCRBY u8 :OFFSET 3 SET u16 :OFFSET 9 | BITOP OR s:KEY s:KEY s:KEY | GETEX s:KEY PX :MS | MSET s:KEY a n:KEY 1 |
  PFADD p:KEY :MANY | PFADD p:KEY :NAME | PFMERGE p:KEY p:KEY | DEL :ANY | PEXPIRE :ANY :MS | PERSIST :ANY | RENAME :ANY :ANY |
  COPY :ANY :ANY REPLACE | MOVE :ANY 1 | HSET h:KEY :NAME :VALUE | HSET h:KEY :MANY | HDEL h:KEY :NAME :NAME | HINCRBY h:KEY count 1 |
  RPUSH l:KEY :VALUE | LPUSH l:KEY :MANY | LPOP l:KEY :SMALL | LSET l:KEY :SMALL :VALUE | LTRIM l:KEY :SMALL -2 | LTRIM l:KEY 0 :SMALL |
  LREM l:KEY 0 :NAME | LMOVE l:KEY l:KEY LEFT RIGHT | BLPOP l:KEY 1 | BLMOVE l:KEY l:KEY LEFT LEFT 0 | SORT l:KEY ALPHA STORE l:KEY |
  SADD t:KEY :NAME | SADD t:KEY :MANY | SPOP t:KEY :SMALL | SMOVE t:KEY t:KEY :NAME | SUNIONSTORE t:KEY t:KEY t:KEY |
  ZADD z:KEY :SMALL :NAME | ZUNIONSTORE z:KEY 2 z:KEY t:KEY | ZINCRBY z:KEY 1 :NAME | ZPOPMIN z:KEY :SMALL | ZREMRANGEBYRANK z:KEY :SMALL -3 |
  ZREMRANGEBYRANK z:KEY 0 :SMALL | ZRANGESTORE z:KEY z:KEY 0 -2 | BZPOPMAX z:KEY 1 | XADD x:KEY * f :VALUE | XADD x:KEY * :MANY |
  XADD x:KEY MAXLEN :SMALL * f v | XTRIM x:KEY MAXLEN ~ :SMALL | XGROUP CREATE x:KEY g 0 MKSTREAM | XGROUP DELCONSUMER x:KEY g c |
  XREADGROUP GROUP g c COUNT 2 STREAMS x:KEY > | XREADGROUP GROUP g d BLOCK 500 STREAMS x:KEY > | XREADGROUP GROUP g c STREAMS x:KEY 0 |
  XAUTOCLAIM x:KEY g e 0 0 COUNT 3 | XSETID x:KEY 99999999999999 | PUBLISH news :NAME | SCRIPT LOAD :SCRIPT | EVAL :SCRIPT 0 |
  FUNCTION LOAD REPLACE :LIBRARY | FUNCTION DELETE :LIBRARYNAME`
  .split('|')
  .map((line) => line.trim().split(' '));
const NEWER_COMMANDS = `HSETEX h:KEY PX :MS FIELDS 1 :NAME :VALUE | HSETEX h:KEY PX :MS FIELDS 2 a 1 count 2 |
  HPEXPIRE h:KEY :MS FIELDS 3 :NAME :NAME a | HPERSIST h:KEY FIELDS 2 a :NAME | HGETDEL h:KEY FIELDS 2 a :NAME |
  XTRIM x:KEY MAXLEN :SMALL ACKED | XADD x:KEY DELREF MAXLEN :SMALL * f v | XREADGROUP GROUP g d CLAIM :MS BLOCK 900 STREAMS x:KEY > |
  JSON.SET j:KEY $ :JSON | JSON.SET j:KEY $ :JSON NX | JSON.SET j:KEY $.o :JSON | JSON.MERGE j:KEY $ :JSON | JSON.DEL j:KEY $..a[1] |
  JSON.ARRINSERT j:KEY $..a 1 :JSON | JSON.ARRAPPEND j:KEY $.a :SMALL | JSON.ARRPOP j:KEY $.a 0 | JSON.ARRTRIM j:KEY $.a 1 -2 |
  JSON.NUMINCRBY j:KEY $..n 1 | JSON.STRAPPEND j:KEY $.s "x" | JSON.TOGGLE j:KEY $..b | JSON.CLEAR j:KEY $.o |
  JSON.MSET j:KEY $.n 1 j:KEY $.o :JSON`
  .split('|')
  .map((line) => line.trim().split(' '));
const RARE_COMMANDS = [['FLUSHDB'], ['SWAPDB', '0', '1'], ['SCRIPT', 'FLUSH'], ['FUNCTION', 'FLUSH']];

/** Runs the commands in its arguments, each after its number of words. With `forever` at the end, it has to be stopped. */
const RUNNER = `local at = 1
  while ARGV[at] and ARGV[at] ~= 'forever' do redis.pcall(unpack(ARGV, at + 1, at + ARGV[at])) at = at + ARGV[at] + 1 end
  while ARGV[at] do end`;

export class Operations {
  readonly #random: SeededRandom;
  readonly #level: number;
  #requests = 0;

  constructor(random: SeededRandom, level: number) {
    this.#random = random;
    this.#level = level;
  }

  next(): Operation {
    const kind = this.#random.below(40);
    if (kind === 0) return { type: 'notify-events', flags: this.#pick(['', 'KEAn']) };
    if (kind === 39) {
      const change = { policy: this.#pick(EVICTION_POLICIES), bytesMax: this.#pick([0, 0, 60_000, 300_000]) };
      return { type: 'eviction', text: JSON.stringify(change) };
    }
    if (kind === 1) return { type: 'forget-waiters', member: MEMBER, currentProcess: this.#random.below(2) };
    if (kind < 5) return { type: 'transaction', watches: [], commands: [this.#command(), this.#script(), this.#command()] };
    const command = kind < 10 ? this.#script() : this.#command();
    const waiter = { member: MEMBER, process: this.#random.below(2), request: (this.#requests += 1) };
    return mayWait(command) ? { type: 'blocking', waiter, command } : command;
  }

  #script(): Command {
    const calls = [this.#words(), this.#words(), this.#words()].flatMap((words) => [String(words.length), ...words]);
    return this.#prepare(['EVAL', RUNNER, '0', ...calls, ...(this.#random.below(2) === 0 ? ['forever'] : [])]);
  }

  #command(): Command {
    return this.#prepare(this.#words());
  }

  #prepare(words: readonly string[]): Command {
    const command = prepareCommand(wordsOf(words), this.#level);
    // COPY may name the same key twice.
    if (command.type !== 'command' && words[0] === 'COPY') return this.#command();
    if (command.type !== 'command') throw new Error(`${words[0]} is invalid`);
    return command;
  }

  #words(): string[] {
    const usual = this.#random.below(4) === 0 ? NEWER_COMMANDS : COMMANDS;
    return this.#pick(this.#random.below(150) === 0 ? RARE_COMMANDS : usual).flatMap((word) => this.#fill(word));
  }

  #fill(word: string): string | string[] {
    const below = (bound: number): number => this.#random.below(bound);
    const name = (): string => `name-of-a-member-${below(3000)}`;
    const fillers: Record<string, () => string | string[]> = {
      ':VALUE': () => String(below(10)).repeat(this.#pick([1, 30, 900, 3000, 20_000])),
      ':NAME': name,
      ':MANY': () => Array.from({ length: this.#pick([6, 80, 1200]) }, name),
      ':JSON': () => JSON.stringify({ n: 1, b: true, s: name(), a: Array.from({ length: this.#pick([3, 60, 500]) }, name) }),
      ':MS': () => String(1 + below(3000)),
      ':OFFSET': () => String(below(30_000)),
      ':SMALL': () => String(1 + below(9)),
      ':ANY': () => `${this.#pick('sshltzxpj'.split(''))}:${below(3)}`,
      ':SCRIPT': () => `return ${below(20)}`,
      ':LIBRARYNAME': () => `l${below(3)}`,
      ':LIBRARY': () => `#!lua name=l${below(3)}\nredis.register_function('f${below(5)}', function() return 1 end)`,
    };
    return fillers[word]?.() ?? word.replace('KEY', String(below(3)));
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }
}

export function supervised(state: StateMachine): StateMachine {
  let questions = 0;
  const idle = {
    onWork: () => undefined,
    shouldScriptPause: () => false,
    monotonicMs: () => 0,
    commandBytes: () => Infinity,
    isCongested: () => false,
    subscribersOf: () => 0,
  };
  state.superviseBy({ ...idle, mayScriptContinue: () => (questions += 1) % 6 !== 0 }, DATA_BYTES_MAX);
  return state;
}
