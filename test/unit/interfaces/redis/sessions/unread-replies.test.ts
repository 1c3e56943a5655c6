/** S17: the total size of replies that clients have not read is limited. */
import { describe, expect, test } from '@jest/globals';
import { ClientRegistry } from '../../../../../src/interfaces/redis/sessions/client-state.ts';
import { UNREAD_CHECK_MS, UNREAD_STALL_MS } from '../../../../../src/base/memory/reply-room.ts';
import { MemoryBudget } from '../../../../../src/base/memory/budget.ts';
import { arrayReply, bulkReply } from '../../../../../src/base/reply.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';
import { Conversation, replied } from './scripted-service.ts';
import { sharedMessage, SharedMessages } from '../../../../../src/interfaces/redis/sessions/shared-messages.ts';

const MIB = 1024 * 1024;

function clientsWithRoomFor(bytes: number) {
  const time = new VirtualTime();
  const registry = new ClientRegistry(time, bytes);
  const connect = (): Conversation => new Conversation({ registry });
  const pass = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += UNREAD_CHECK_MS) {
      await time.advance(UNREAD_CHECK_MS);
      registry.unread.check();
    }
  };
  return { time, registry, pass, clients: [connect(), connect(), connect()] as const };
}

/** Sends a read, unless it is already waiting, and answers it with a value of this length if there is room. */
function get(client: Conversation, bytes: number): void {
  if (client.service.submitted.length === 0) client.say('GET a');
  while (client.service.open.length > 0) client.service.end('read GET a', replied(bulkReply('x'.repeat(bytes))));
}

/** Returns the first line of the new output, and marks all of it as read. */
function firstLine(client: Conversation): string | undefined {
  const [line] = client.heard();
  client.session.resume();
  return line;
}

test('reads with long replies run in order once others have been read', () => {
  const { registry, clients } = clientsWithRoomFor(5 * MIB);
  const [first, second, third] = clients;
  get(first, 3 * MIB);
  get(second, 4 * MIB);
  get(third, 2 * MIB);
  registry.unread.check();
  expect([firstLine(second), firstLine(third)]).toEqual([undefined, undefined]);
  expect([second, third].map(({ service }) => service.open)).toEqual([[], []]);
  expect(firstLine(first)).toBe(`$${3 * MIB}`);
  registry.unread.check();
  expect(third.service.open).toEqual([]);
  get(second, 4 * MIB);
  expect(firstLine(second)).toBe(`$${4 * MIB}`);
  registry.unread.check();
  get(third, 2 * MIB);
  expect(firstLine(third)).toBe(`$${2 * MIB}`);
  expect(clients.map(({ disconnected }) => disconnected)).toEqual([null, null, null]);
});

test('many short replies in one turn are counted, and make further reads wait', () => {
  const { registry } = clientsWithRoomFor(8 * MIB);
  const clients = Array.from({ length: 100 }, () => new Conversation({ registry }));
  for (const client of clients) get(client, 200_000);
  const unreadBytes = registry.all().reduce((sum, client) => sum + client.unreadBytes(), 0);
  expect(unreadBytes).toBeGreaterThan(2 * MIB);
  expect(unreadBytes).toBeLessThan(8 * MIB);
  expect(clients.filter(({ disconnected }) => disconnected !== null)).toEqual([]);
});

test.each(['GET a', `MGET${' k'.repeat(200)}`])(
  'near the memory limit, reads that have begun wait until others are read: %#',
  (command) => {
    const { registry } = clientsWithRoomFor(64 * MIB);
    const clients = Array.from({ length: 100 }, () => new Conversation({ registry }));
    for (const client of clients) client.say(command);
    registry.memory.isNearLimit = true;
    const answer = ({ service }: Conversation): void => {
      while (service.open.length > 0) service.end(`read ${command}`, replied(bulkReply('x'.repeat(200_000))));
    };
    clients.forEach(answer);
    expect(registry.unread.count()).toBeLessThan(10 * MIB);
    for (const client of clients) {
      registry.unread.check();
      answer(client);
      expect(firstLine(client)).toBe('$200000');
    }
  },
);

test('near the memory limit, new reads do not queue behind waiting ones once little is unread', () => {
  const { registry, clients } = clientsWithRoomFor(64 * MIB);
  const [slow, waiting, later] = clients;
  registry.memory.isNearLimit = true;
  get(slow, 9 * MIB);
  get(waiting, 20_000);
  expect(firstLine(waiting)).toBeUndefined();
  firstLine(slow);
  registry.unread.check();
  get(later, 20_000);
  expect(firstLine(later)).toBe('$20000');
});

test.each(['ECHO', 'PING'])('%s with a long argument waits for room, and its input stays counted', (name) => {
  const { registry } = clientsWithRoomFor(8 * MIB);
  const clients = Array.from({ length: 20 }, () => new Conversation({ registry }));
  const text = 'x'.repeat(900_000);
  for (const { session } of clients) session.receive(Buffer.from(`*2\r\n$4\r\n${name}\r\n$900000\r\n${text}\r\nPING\r\n`));
  expect(clients.map(({ disconnected }) => disconnected)).not.toContain('slow-reader');
  expect(clients.at(-1)!.session.heldBytes).toBeGreaterThan(text.length);
  for (const client of clients) {
    registry.unread.check();
    expect(client.heard().map((line) => line === text || line.slice(0, 20))).toEqual(['$900000', true, '+PONG']);
  }
});

test('a shared message counts once, and as a whole until its last subscriber has read it', () => {
  const server = { leftMessageBytes: 0 };
  const message = sharedMessage([bulkReply('x'.repeat(MIB))], 2, 50);
  const subscribers = Array.from({ length: 50 }, () => new SharedMessages(server));
  for (const subscriber of subscribers) subscriber.add(message);
  const totalWith = (readers: number): number =>
    subscribers.reduce((sum, each, at) => sum + each.countOf(at < readers ? MIB : 0), 0) + server.leftMessageBytes;
  expect([50, 1, 0].map((readers) => Math.round((10 * totalWith(readers)) / MIB))).toEqual([10, 10, 0]);
});

test('if a read waits too long, the client with the most unread bytes is disconnected', async () => {
  const { pass, registry, clients } = clientsWithRoomFor(5 * MIB);
  const [short, long, waiting] = clients;
  get(short, MIB / 4);
  get(long, 3 * MIB);
  get(waiting, 3 * MIB);
  await pass(UNREAD_STALL_MS);
  expect(clients.map(({ disconnected }) => disconnected)).toEqual([null, 'slow-reader', null]);
  registry.unread.check();
  get(waiting, 3 * MIB);
  expect(firstLine(waiting)).toBe(`$${3 * MIB}`);
});

test('after a read that has to wait, later reads of its client wait, too, and run in the same order', () => {
  const [client] = clientsWithRoomFor(64 * MIB).clients;
  client.warmUp();
  const long = replied(bulkReply('x'.repeat(3 * MIB)));
  client.say('GET a', 'GET b', 'GET c');
  for (const key of ['a', 'b']) client.service.end(`read GET ${key}`, long);
  client.service.end('read GET c', replied(bulkReply('old')));
  expect(client.service.open).toEqual([]);
  expect(firstLine(client)).toBe(`$${3 * MIB}`);
  expect(client.service.open.map(({ text }) => text)).toEqual(['read GET b', 'read GET c']);
  client.service.end('read GET b', long);
  client.service.end('read GET c', replied(bulkReply('new')));
  expect(client.heard().at(-1)).toBe('new');
});

test.each(['GET a', 'MGET a b'])('while memory is short, a pipeline of %s stops once its client is behind', (command) => {
  const time = new VirtualTime();
  const memory = new MemoryBudget({ cacheShareBytes: 0, poolBytes: 100 * MIB }, time);
  memory.set('log', 90 * MIB);
  const client = new Conversation({ registry: new ClientRegistry(time, 64 * MIB, 0, memory) });
  client.warmUp();
  client.say(...Array.from({ length: 50 }, () => command));
  while (client.service.open.length > 0) client.service.end(`read ${command}`, replied(bulkReply('x'.repeat(200_000))));
  expect(Math.round(client.session.client.unreadBytes() / 200_000)).toBe(6);
  expect(client.disconnected).toBeNull();
});

describe('reads of many keys behind a read that has to wait', () => {
  const MGET = `MGET${' k'.repeat(100)}`;

  function runOpen({ service }: Conversation): void {
    for (let [read] = service.open; read; [read] = service.open)
      service.end(read.text, replied(bulkReply(read.text === 'read GET a' ? 'x'.repeat(3 * MIB) : 'values')));
  }

  function withPipeline() {
    const [client, other] = clientsWithRoomFor(64 * MIB).clients;
    client.warmUp();
    client.say('GET a', 'GET a', ...Array.from({ length: 100 }, () => MGET));
    runOpen(client);
    return { client, other };
  }

  test('do not wait for the room that they have reserved themselves', () => {
    const { client } = withPipeline();
    expect(firstLine(client)).toBe(`$${3 * MIB}`);
    runOpen(client);
    expect(client.heard().filter((line) => line === 'values')).toHaveLength(100);
  });

  test('leave no room reserved if their connection closes', () => {
    const { client, other } = withPipeline();
    client.session.disconnect();
    get(other, 3 * MIB);
    expect(firstLine(other)).toBe(`$${3 * MIB}`);
  });
});

test('the long reply of a write cannot wait, so the client with the longest reply is disconnected', () => {
  const { clients } = clientsWithRoomFor(5 * MIB);
  const [first, second, third] = clients;
  for (const client of [first, second]) {
    client.say('SET a b GET');
    client.service.end('write SET a b GET', replied(bulkReply('x'.repeat(3 * MIB))));
  }
  expect([first, second].filter(({ disconnected }) => disconnected === 'slow-reader')).toHaveLength(1);
  get(third, MIB / 2);
  expect(firstLine(third)).toBe(`$${MIB / 2}`);
});

test('a single reply always fits', () => {
  const [client] = clientsWithRoomFor(MIB).clients;
  get(client, 3 * MIB);
  expect(firstLine(client)).toBe(`$${3 * MIB}`);
});

test('short replies are limited, too', () => {
  const { registry, clients } = clientsWithRoomFor(MIB);
  for (const client of clients) get(client, 400 * 1024);
  registry.unread.check();
  expect(clients.filter(({ disconnected }) => disconnected === 'slow-reader')).toHaveLength(1);
});

const KEYS = Array.from({ length: 3000 }, (_, at) => `k${at}`).join(' ');
const VALUES = replied(arrayReply(Array.from({ length: 3000 }, () => bulkReply('x'.repeat(1024)))));

test('a command that copies many short values starts only after earlier replies were read', () => {
  const { registry, clients } = clientsWithRoomFor(8 * MIB);
  const [first, second, third] = clients;
  for (const client of clients) client.say(`MGET ${KEYS}`, 'GET later');
  expect([second, third].map(({ service }) => service.submitted)).toEqual([[], []]);
  first.service.end(`read MGET ${KEYS}`, VALUES);
  registry.unread.check();
  expect(second.service.submitted).toEqual([]);
  first.heard();
  registry.unread.check();
  expect([second, third].map(({ service }) => service.submitted)).toEqual([[`read MGET ${KEYS}`, 'read GET later'], []]);
  second.service.end(`read MGET ${KEYS}`, VALUES);
  second.heard();
  registry.unread.check();
  expect(third.service.submitted).toEqual([`read MGET ${KEYS}`, 'read GET later']);
});

test('a client that reads slowly is not disconnected, but one that reads nothing is', async () => {
  const { pass, clients } = clientsWithRoomFor(8 * MIB);
  const [reader, waiting] = clients;
  reader.say(`MGET ${KEYS}`);
  reader.service.end(`read MGET ${KEYS}`, VALUES);
  reader.unreadBytes = reader.session.takeOutput().length;
  waiting.say(`MGET ${KEYS}`);
  for (let part = 0; part < 4; part += 1) {
    await pass(UNREAD_STALL_MS / 2);
    reader.unreadBytes -= 1000;
  }
  expect(reader.disconnected).toBeNull();
  await pass(2 * UNREAD_STALL_MS);
  expect([reader.disconnected, waiting.service.submitted.length]).toEqual(['slow-reader', 1]);
});

test('time during which this process was stuck does not count against clients', async () => {
  const { time, registry, clients } = clientsWithRoomFor(8 * MIB);
  const [reader, waiting] = clients;
  reader.say(`MGET ${KEYS}`);
  reader.service.end(`read MGET ${KEYS}`, VALUES);
  waiting.say(`MGET ${KEYS}`);
  await time.advance(5 * UNREAD_STALL_MS);
  registry.unread.check();
  expect(reader.disconnected).toBeNull();
});

test('one message to many subscribers stays within the limit, and the slowest reader is disconnected first', () => {
  const { registry, clients } = clientsWithRoomFor(16 * MIB);
  const subscribers = [...clients, ...Array.from({ length: 37 }, () => new Conversation({ registry }))];
  for (const subscriber of subscribers) subscriber.say('SUBSCRIBE news').heard();
  const [slow] = clients;
  slow.unreadBytes = 10 * MIB;
  registry.unread.check();
  const publish = (to: readonly Conversation[]): void => {
    for (const { service } of to) service.subscriptions.publish(Buffer.from('news'), Buffer.alloc(MIB));
  };
  publish(subscribers.slice(0, 10));
  expect(subscribers.filter(({ disconnected }) => disconnected)).toEqual([slow]);
  publish(subscribers.slice(10));
  const keptBytes = subscribers.reduce((sum, { session }) => sum + session.takeOutput().length, 0);
  expect(keptBytes).toBeGreaterThan(12 * MIB);
  expect(keptBytes).toBeLessThanOrEqual(16 * MIB);
});

test('a client that waits for many streams takes no room from others', () => {
  const [waiting, reader] = clientsWithRoomFor(5 * MIB).clients;
  const streams = Array.from({ length: 6000 }, (_, at) => `s${at}`);
  waiting.say(`XREAD BLOCK 0 STREAMS ${streams.join(' ')} ${streams.map(() => '$').join(' ')}`);
  reader.say('MGET a b');
  expect([waiting.service.open.length, reader.service.submitted]).toEqual([1, ['read MGET a b']]);
});

test('no subscriber is disconnected for room that open reads have reserved', () => {
  const { registry, clients } = clientsWithRoomFor(5 * MIB);
  const [subscriber] = clients;
  subscriber.say('SUBSCRIBE news').heard();
  registry.unread.reserve(5 * MIB);
  subscriber.service.subscriptions.publish(Buffer.from('news'), Buffer.from('hello'));
  expect([subscriber.disconnected, subscriber.heard().at(-1)]).toEqual([null, 'hello']);
});
