/** SLOWLOG, MONITOR and COMMAND DOCS. */
import { expect, test } from '@jest/globals';
import { catalogue } from '../../../../../src/interfaces/redis/server-commands/local-commands.ts';
import { helpReply } from '../../../../../src/interfaces/redis/command-row.ts';
import { XGROUP_SUBCOMMANDS } from '../../../../../src/interfaces/redis/commands/stream-groups.ts';
import { argumentsOf } from '../../../../../src/interfaces/redis/server-commands/command-syntax.ts';
import { documentation } from '../../../../../src/interfaces/redis/server-commands/command-documentation.ts';
import { quotedCommand } from '../../../../../src/interfaces/redis/sessions/shown-command.ts';
import { summaryOf } from '../../../../../src/interfaces/redis/server-commands/slow-log.ts';
import { arrayReply, OK } from '../../../../../src/base/reply.ts';
import { Conversation } from '../sessions/scripted-service.ts';

const words = (text: string): Buffer[] => text.split(' ').map((word) => Buffer.from(word));

test.each([
  ['AUTH secret', '"AUTH" "(redacted)"'],
  ['auth user secret', '"auth" "(redacted)" "(redacted)"'],
  ['HELLO 3 AUTH user secret SETNAME me', '"HELLO" "3" "AUTH" "(redacted)" "(redacted)" "SETNAME" "me"'],
  ['HELLO 3 SETNAME auth AUTH user secret', '"HELLO" "3" "SETNAME" "auth" "AUTH" "(redacted)" "(redacted)"'],
  ['CONFIG SET requirepass secret', '"CONFIG" "SET" "requirepass" "(redacted)"'],
  ['SET key a"b\\\n\u0001', '"SET" "key" "a\\"b\\\\\\n\\x01"'],
])('%s: neither MONITOR nor SLOWLOG shows passwords', (given, shown) => {
  expect(quotedCommand(words(given))).toBe(shown);
  expect(summaryOf(words(given)).join(' ')).not.toContain('secret');
});

test('the slow log shortens long commands as Redis does', () => {
  const many = summaryOf(Array.from({ length: 40 }, (_, at) => Buffer.from(String(at))));
  expect(many).toHaveLength(32);
  expect(String(many.at(-1))).toBe('... (9 more arguments)');
  expect(String(summaryOf([Buffer.alloc(130, 'x')])[0])).toBe(`${'x'.repeat(128)}... (2 more bytes)`);
});

test('MONITOR shows the commands of other clients of this member, but no administrative ones', () => {
  const monitor = new Conversation();
  const other = new Conversation({ registry: monitor.registry });
  expect(monitor.say('MONITOR').heard()).toEqual(['+OK']);
  other.say('PING one', 'CONFIG GET port', 'GET a').heard();
  other.service.end('read GET a');
  const seen = monitor.heard();
  expect(seen).toHaveLength(2);
  expect(seen[0]).toMatch(/^\+[0-9]+\.[0-9]{6} \[0 10\.0\.0\.1:1234\] "PING" "one"$/);
  expect(seen[1]).toMatch(/ "GET" "a"$/);
  monitor.say('RESET').heard();
  other.say('PING two').heard();
  expect(monitor.heard()).toEqual([]);
});

test('MONITOR shows a blocked command once, when it begins to wait', () => {
  const monitor = new Conversation();
  const other = new Conversation({ registry: monitor.registry });
  monitor.say('MONITOR').heard();
  other.say('BLPOP queue 0');
  expect(monitor.heard()).toEqual([expect.stringMatching(/ "BLPOP" "queue" "0"$/)]);
  for (const { text } of [...other.service.open]) other.service.end(text);
  expect(monitor.heard()).toEqual([]);
});

test('commands about channels wait for EXEC, so that it has one reply for each queued command', () => {
  const client = new Conversation();
  expect(client.say('MULTI', 'SUBSCRIBE a', 'PUBSUB NUMPAT').heard()).toEqual(['+OK', '+QUEUED', '+QUEUED']);
  expect(client.say('EXEC').heard().join()).toMatch(/^\*2,\*3,\$9,subscribe,\$1,a,:1,-ERR /);
});

test.each([
  ['PUBSUB NUMPAT', 1],
  ['PUBSUB CHANNELS', 1],
  ['PUBLISH news hello', 2],
])('of two pipelined %s, %d run at once, because lists of names can be long', (line, count) => {
  expect(new Conversation().say(line, line).service.submitted).toHaveLength(count);
});

test.each(['PUBSUB NUMPAT', 'PUBSUB CHANNELS'])('of %s from many connections, one runs at a time', (line) => {
  const { registry } = new Conversation();
  const clients = Array.from({ length: 20 }, () => new Conversation({ registry }).say(line));
  expect(clients.flatMap(({ service }) => service.submitted)).toHaveLength(1);
});

test.each(['SUBSCRIBE %', 'SSUBSCRIBE %', 'PUBLISH % hello'])('%s rejects a name over 8 KiB', (line) => {
  const client = new Conversation();
  const words = line.replace('%', 'c'.repeat(8193)).split(' ');
  client.say(`*${words.length}`, ...words.flatMap((word) => [`$${word.length}`, word]));
  expect(client.heard()).toEqual(['-ERR name of a channel exceeds the limit of 8192 bytes']);
});

test('a transaction that finishes after its connection has closed subscribes to nothing', () => {
  const client = new Conversation().say('MULTI', 'SET a 1', 'SUBSCRIBE news', 'EXEC');
  client.session.disconnect();
  expect(client.service.open).toHaveLength(1);
  for (const { text } of [...client.service.open]) client.service.end(text, { type: 'replied', reply: arrayReply([OK]) });
  expect(client.service.subscriptions.names('channel')).toEqual([]);
});

test('a pattern that a command repeats takes memory only once', () => {
  const heard = new Conversation().say(`PSUBSCRIBE${' a*'.repeat(15_000)}`).heard();
  expect(heard.slice(-2)).toEqual(['a*', ':1']);
});

test('S17: subscriptions are rejected while they take too much memory', () => {
  const client = new Conversation();
  const subscribe = (at: number): string =>
    client
      .say(`PSUBSCRIBE ${String(at).padEnd(1000, '?')}`)
      .heard()
      .join();
  const replies = Array.from({ length: 1000 }, (_, at) => subscribe(at));
  const accepted = replies.findIndex((reply) => reply.startsWith('-ERR this member has no memory for further subscriptions'));
  expect(accepted).toBeGreaterThan(800);
  expect(subscribe(0)).toContain('psubscribe');
  client.say('PUNSUBSCRIBE').heard();
  expect(Array.from({ length: 1000 }, (_, at) => subscribe(at))).toEqual(replies);
});

test('INFO counts the keys that clients wait for', () => {
  const client = new Conversation();
  for (const line of ['BLPOP a b 0', 'BLPOP a 0', 'XREADGROUP GROUP g c BLOCK 0 STREAMS s >'])
    new Conversation({ registry: client.registry }).say(line);
  expect(client.say('INFO clients').heard().join()).toMatch(/total_blocking_keys:3,total_blocking_keys_on_nokey:1,/);
});

test('INFO counts commands and transactions whose keys are in several hash slots', () => {
  const client = new Conversation();
  client.say('GET a', 'MGET a b', 'MGET {a}1 {a}2', 'MULTI', 'SET a 1', 'SET b 1', 'EXEC');
  expect(client.registry.commands.crossSlot).toBe(1);
  for (const { text } of [...client.service.open]) client.service.end(text);
  expect(client.registry.commands.crossSlot).toBe(2);
});

test('COMMAND DOCS describes every command, so the syntax of each is valid', () => {
  const reply = documentation([...catalogue.values()]);
  const documented = reply.type === 'map' ? reply.entries.map(([name]) => name.type === 'bulk' && String(name.bytes)) : [];
  expect(documented).toEqual([...catalogue.keys()]);
});

test('the syntax of a command becomes the arguments from which clients make their hints', () => {
  const keyword = (token: string) => ({ name: token.toLowerCase(), type: 'pure-token', token });
  const [field, value] = ['field', 'value'].map((name) => ({ name, type: 'string' }));
  expect(argumentsOf('key to:key [NX | ~] [EX:seconds:int] (field value)... [GET:field]+')).toEqual([
    { name: 'key', type: 'key', key_spec_index: 0 },
    { name: 'to', type: 'key', key_spec_index: 1 },
    { name: 'nx_~', type: 'oneof', flags: ['optional'], arguments: [keyword('NX'), keyword('~')] },
    { name: 'seconds', type: 'integer', token: 'EX', flags: ['optional'] },
    { name: 'field_value', type: 'block', flags: ['multiple'], arguments: [field, value] },
    { ...field, token: 'GET', flags: ['optional', 'multiple', 'multiple_token'] },
  ]);
});

test('HELP shows the syntax and the purpose of each subcommand', () => {
  const reply = helpReply('XGROUP', XGROUP_SUBCOMMANDS);
  const lines = reply.type === 'array' ? reply.items.map((item) => item.type === 'simple' && item.text) : [];
  expect(lines.slice(0, 3)).toEqual([
    expect.stringMatching(/^XGROUP <subcommand> /),
    'CREATE key groupname (id | $) [MKSTREAM] [ENTRIESREAD entries_read]',
    '    Adds a consumer group to a stream.',
  ]);
  expect(lines).toHaveLength(13);
});
