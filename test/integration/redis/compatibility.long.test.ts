/** Our replies match those of Redis 7 as closely as command-table.ts requires for each command. */
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { StateMachine } from '../../../src/storage/keyspace/state-machine.ts';
import { catalogue } from '../../../src/interfaces/redis/server-commands/local-commands.ts';
import { restore, snapshotOf } from '../../unit/storage/keyspace/driver.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import type { RedisServer } from '../../support/redis-server.ts';
import { commandComparisons, isNewerThanRedis } from './command-table.ts';
import { canonical, difference } from './comparison.ts';
import { startClientServer } from './local-client-server.ts';
import type { LocalClientServer } from './local-client-server.ts';
import { RespConnection } from './resp-connection.ts';
import { runScript } from './script.ts';
import type { TranscriptLine } from './script.ts';
import type { RawReply, Value } from './resp-connection.ts';
import { CATALOG } from '../../../src/catalog.ts';
import { memoryPages } from '../../support/memory-pages.ts';

let redis: RedisServer;
let ours: LocalClientServer;
/** Applies the same entries, but answers no client, and often starts again from a snapshot. */
let follower = StateMachine.empty(CATALOG, memoryPages());
const ENTRIES_PER_SNAPSHOT = 7;
/** Commands after which the follower had different data. */
const diverged: string[] = [];

beforeAll(async () => {
  redis = await startRedisServer();
  ours = await startClientServer();
  let isEqual = true;
  ours.service.onApplied = (index, payload) => {
    follower.apply(index, payload);
    const wasEqual = isEqual;
    isEqual = snapshotOf(follower).equals(snapshotOf(ours.service.state));
    if (index % ENTRIES_PER_SNAPSHOT === 0) follower = restore(snapshotOf(follower));
    if (wasEqual && !isEqual) diverged.push(payload.toString('latin1').replaceAll(/[^ -~]+/g, ' '));
  };
});

afterAll(async () => {
  await redis.stop();
  await ours.stop();
});

/** The tests run Redis 7.0. Replaces the replies that Redis 7.2 has changed. */
function asIn72(reply: RawReply, protocol: 2 | 3): RawReply {
  const text = reply.raw.toString('latin1');
  const script = createHash('sha1').update("return redis.call('blpop', 'nothing', 0)").digest('hex');
  const changed = text.includes(script)
    ? protocol === 2
      ? '$-1\r\n'
      : '_\r\n'
    : text.replace('Unbalanced XREAD', "Unbalanced 'xread'");
  return { ...reply, raw: Buffer.from(changed, 'latin1') };
}

describe.each([2, 3] as const)('the script with RESP%i', (protocol) => {
  let theirs: readonly TranscriptLine[];
  let answered: readonly TranscriptLine[];

  beforeAll(async () => {
    theirs = await runScript(() => RespConnection.open(redis.port), protocol);
    answered = await runScript(() => RespConnection.open(ours.port), protocol);
  });

  test('has several hundred lines, and is the same for both servers', () => {
    expect(theirs.length).toBeGreaterThan(500);
    expect(answered.map(({ label }) => label)).toEqual(theirs.map(({ label }) => label));
  });

  test('gets the same replies as from Redis', () => {
    const differences = answered.flatMap((line, position) => {
      const comparison = commandComparisons.get(line.command)?.comparison ?? 'same bytes';
      const found = difference(comparison, line.reply, asIn72(theirs[position]!.reply, protocol));
      return found === null ? [] : [`${position}: ${line.label} (${comparison}): ${found}`];
    });
    expect(differences).toEqual([]);
  });

  test('leaves the same data on a follower', () => {
    expect(diverged).toEqual([]);
  });

  test('calls every supported command', () => {
    const called = new Set(answered.map(({ command }) => command));
    // Redis 7.0 lacks most commands of later feature levels.
    const compared = [...catalogue.values()].filter((each) => each.sinceFeatureLevel === 1 && !isNewerThanRedis(each));
    expect(compared.map(({ name }) => name).filter((name) => !called.has(name))).toEqual([]);
  });
});

describe('information about the server', () => {
  const both = async (...words: string[]): Promise<readonly [ours: Value, theirs: Value]> => {
    const ask = async (port: number): Promise<Value> => {
      const connection = await RespConnection.open(port);
      const { value } = await connection.call(...words);
      await connection.close();
      return value;
    };
    return [await ask(ours.port), await ask(redis.port)];
  };
  const itemsOf = (value: Value | undefined): readonly Value[] =>
    value?.type === 'array' || value?.type === 'set' ? value.items : [];
  const textOf = (value: Value): string => ('text' in value ? value.text : '');

  test('COMMAND INFO: arity, flags, keys and categories of all commands and subcommands match Redis', async () => {
    const commands = [...catalogue.values()].flatMap((command) => [command, ...command.subcommands]);
    const names = commands.map(({ name }) => name);
    const [described, expected] = await both('COMMAND', 'INFO', ...names);
    const summary = (value: Value): string =>
      itemsOf(value)
        .slice(0, 7)
        .map((item) =>
          item.type === 'array' || item.type === 'set' ? itemsOf(item).map(textOf).sort().join(' ') : canonical(item),
        )
        .join(' | ');
    // Redis gives the position of the key only for the subcommands.
    const withoutKeys = (text: string): string => text.replace(/integer [0-9-]+ \| integer [0-9-]+ \| integer [0-9-]+/, 'keys');
    for (const [at, name] of names.entries()) {
      if (isNewerThanRedis(commands[at]!)) expect(itemsOf(itemsOf(expected)[at])).toEqual([]);
      else {
        const [ours, theirs] = [summary(itemsOf(described)[at]!), summary(itemsOf(expected)[at]!)];
        if (['object', 'xgroup', 'xinfo'].includes(name)) expect(withoutKeys(ours)).toBe(withoutKeys(theirs));
        // Redis 7.2 added WITHSCORE.
        else if (name === 'zrank' || name === 'zrevrank') expect(ours.replace('-3', '3')).toBe(theirs);
        // Redis 7.2 allows these in scripts.
        else if (/^(b[lr]pop|brpoplpush|blmove|bzpopm..|wait)$/.test(name))
          expect(ours).toBe(theirs.replace(/ noscript(?= write)|noscript/, ''));
        else expect(ours).toBe(theirs);
      }
    }
  });

  test('CLIENT LIST: the fields and their order match Redis, followed by those of the client library', async () => {
    const [listed, expected] = await both('CLIENT', 'INFO');
    const namesIn = (value: Value): string[] => [...textOf(value).matchAll(/([a-z-]+)=/g)].map(([, name = '']) => name);
    expect(namesIn(listed)).toEqual([...namesIn(expected), 'lib-name', 'lib-ver']);
  });

  test('INFO: fields have the same names as in Redis, except for our own section and the memory budget', async () => {
    const [told, expected] = await both('INFO', 'everything');
    const known = new Set(textOf(expected).match(/^[a-z_]+(?=:)/gm));
    const [shared = ''] = textOf(told).split('# Quorate');
    const others = (shared.match(/^[a-z_]+(?=:)/gm) ?? []).filter(
      (name) => !known.has(name) && !name.startsWith('latency_percentiles_usec_'),
    );
    const since72 = ['total_blocking_keys', 'total_blocking_keys_on_nokey', 'client_output_buffer_limit_disconnections'];
    const ofValkey = ['availability_zone', 'pubsub_clients', 'watching_clients', 'paused_actions', 'paused_timeout_milliseconds'];
    expect(others.filter((name) => !name.startsWith('mem_budget_'))).toEqual(['quorate_version', ...ofValkey, ...since72]);
    expect(others).toContain('mem_budget_free');
  });
});

test('only supported commands are exempt from having the same bytes, each with a reason', () => {
  expect([...commandComparisons.keys()].filter((name) => !catalogue.has(name))).toEqual([]);
  for (const { reason } of commandComparisons.values()) expect(reason).not.toBe('');
});
