/** The only client of a cluster. It knows every value, and checks that each write is answered, and takes effect whole or not at all. */
import { present } from '../../../src/base/assert.ts';
import type { Random } from '../../../src/base/random.ts';
import { FORWARD_TIMEOUT_MS } from '../../../src/member/settings/limits.ts';
import { describeOutcome, describeReply } from '../../support/resp-client.ts';
import type { CallOutcome, RespReply } from '../../support/resp-client.ts';
import { insist, REPLY_MS_MAX } from './target.ts';
import type { Command, Target } from './target.ts';
import { EXPIRY_MS, groupsOf } from './writes.ts';
import type { Change, Write } from './writes.ts';

const KEYS_PER_READ = 50;
const READS_AT_ONCE = 20;
const REFUSAL = /^(OOM|LOADING|EXECABORT) |nothing was changed/;

export class CheckedClient {
  readonly values = new Map<string, Buffer>();
  readonly #target: Target;
  readonly #random: Random;
  readonly #down = new Set<string>();
  #lastDownMs = -Infinity;

  constructor(target: Target, random: Random) {
    this.#target = target;
    this.#random = random;
  }

  /** A kill excuses a lost connection. */
  async kill(name: string, downMs: number): Promise<void> {
    this.#down.add(name);
    await this.#target.kill(name, downMs);
    this.#down.delete(name);
    this.#lastDownMs = this.#target.nowMs;
  }

  /** Returns why the last write without an effect had none; null if all have taken effect. No two of them may have the same key. */
  async write(writes: readonly Write[], name = this.#anyMember()): Promise<string | null> {
    const outcomes = await this.#send(
      name,
      writes.flatMap(({ commands }) => commands),
    );
    if (outcomes.some(isUnknown)) await this.#awaitEarlierWrites();
    const refused: Write[] = [];
    let reason: string | null = null;
    let end = 0;
    for (const write of writes) {
      end += write.commands.length;
      const outcome = present(outcomes[end - 1], 'each command has an outcome');
      const isDone = isUnknown(outcome) ? (await this.#differing(write.changes)).length === 0 : isAcknowledged(outcome);
      if (isUnknown(outcome)) this.#target.count('writes with an unknown outcome');
      else this.#target.count(isDone ? 'acknowledged writes' : 'refused writes');
      if (isDone) this.#apply(write);
      else {
        refused.push(write);
        reason = `${name}: ${describeOutcome(outcome).slice(0, 200)}`;
      }
    }
    const before = refused.flatMap(({ changes }) => changes.map(([key]): Change => [key, this.values.get(key) ?? null]));
    const changed = await this.#differing(before);
    if (changed.length > 0)
      throw new Error(
        `a failed write must have no effect, but ${changed.length} of ${before.length} keys differ, such as ${changed[0]}, after ${reason}`,
      );
    return reason;
  }

  /** Compares all keys with those of this member, or of any that answers. */
  verify(name?: string): Promise<void> {
    return this.#verify([...this.values], name);
  }

  /** Compares the keys that were written or deleted since `values` was copied, and returns their number. */
  async verifyChanges(before: ReadonlyMap<string, Buffer>): Promise<number> {
    const written = [...this.values].filter(([key, value]) => before.get(key) !== value);
    const deleted = [...before.keys()].filter((key) => !this.values.has(key));
    await this.#verify([...written, ...deleted.map((key): Change => [key, null])]);
    return written.length + deleted.length;
  }

  async #verify(expected: readonly Change[], name?: string): Promise<void> {
    const wrong = await this.#differing(expected, name);
    if (wrong.length > 0)
      throw new Error(
        `acknowledged writes must hold, but ${wrong.length} keys differ on ${name ?? 'a member'}, such as ${wrong[0]}`,
      );
  }

  /** Every member must have exactly the known keys. */
  async verifyAll(): Promise<void> {
    for (const name of this.#target.names) {
      await this.verify(name);
      await insist(this.#target, `${name} must have ${this.values.size} keys`, async () => {
        const size = (await this.#send(name, [['DBSIZE']])).map(describeOutcome).join();
        return size === String(this.values.size) ? null : size;
      });
    }
  }

  #apply({ changes }: Write): void {
    for (const [key, value] of changes) {
      if (value) this.values.set(key, value);
      else this.values.delete(key);
    }
  }

  #anyMember(): string {
    const { names } = this.#target;
    const choices = names.filter((name) => !this.#down.has(name) || this.#down.size === names.length);
    return present(choices[this.#random.below(choices.length)], 'a cluster has members');
  }

  async #send(name: string, commands: readonly Command[]): Promise<readonly CallOutcome[]> {
    const startMs = this.#target.nowMs;
    const outcomes = await this.#target.send(name, commands);
    const at = outcomes.findIndex(({ type }) => type === 'lost');
    const lost = outcomes[at];
    const isExcused = (this.#down.has(name) || this.#lastDownMs >= startMs) && this.#target.nowMs - startMs < 0.9 * REPLY_MS_MAX;
    if (lost && !isExcused && !this.#target.hasReopened?.(name, startMs))
      throw new Error(
        `every command must get an answer, but ${String(commands[at]?.[0])} on ${name} was ${describeOutcome(lost)}`,
      );
    return outcomes;
  }

  /** A forwarded write can still run after its member has died. Once that time is over, any later write comes after it. */
  async #awaitEarlierWrites(): Promise<void> {
    await this.#target.sleep(FORWARD_TIMEOUT_MS);
    await this.#ask('a delete must get through', [['DEL', 'missing']]);
    await this.#target.sleep(2 * EXPIRY_MS);
  }

  async #ask(rule: string, commands: readonly Command[], name?: string): Promise<readonly RespReply[]> {
    let outcomes: readonly CallOutcome[] = [];
    await insist(this.#target, rule, async () => {
      const asked = name ?? this.#anyMember();
      outcomes = await this.#send(asked, commands);
      const failed = outcomes.find((outcome) => outcome.type !== 'replied' || outcome.reply.type === 'error');
      return failed ? `${asked}: ${describeOutcome(failed)}` : null;
    });
    return outcomes.flatMap((outcome) => (outcome.type === 'replied' ? [outcome.reply] : []));
  }

  async #differing(expected: readonly Change[], name?: string): Promise<readonly string[]> {
    const keys: string[] = [];
    for (const part of groupsOf(expected, KEYS_PER_READ * READS_AT_ONCE)) {
      const reads = groupsOf(part, KEYS_PER_READ).map((group) => ['MGET', ...group.map(([key]) => key)]);
      const items = (await this.#ask('reads must work', reads, name)).flatMap(itemsOf);
      for (const [at, [key, value]] of part.entries()) {
        const item = items[at];
        if (value ? item?.type !== 'bulk' || !item.bytes.equals(value) : item?.type !== 'null') keys.push(key);
      }
    }
    return keys;
  }
}

function itemsOf(reply: RespReply): readonly RespReply[] {
  return reply.type === 'array' ? reply.items : [reply];
}

function isUnknown(outcome: CallOutcome): boolean {
  if (outcome.type !== 'replied') return outcome.type === 'lost';
  return outcome.reply.type === 'error' && outcome.reply.message.startsWith('UNKNOWNOUTCOME');
}

/** A transaction with an error among its replies counts as refused, so none of its commands may have an effect. */
function isAcknowledged(outcome: CallOutcome): boolean {
  if (outcome.type !== 'replied') return false;
  const error = itemsOf(outcome.reply).find((item) => item.type === 'error');
  if (error && !REFUSAL.test(error.message)) throw new Error(`a refusal must name its cause (got ${describeReply(error)})`);
  return !error;
}
