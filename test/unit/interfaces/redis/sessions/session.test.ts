import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { bulkReply, errorReply, integerReply } from '../../../../../src/base/reply.ts';
import { ClientRegistry } from '../../../../../src/interfaces/redis/sessions/client-state.ts';
import { LOCAL_REPLY_BYTES_MAX } from '../../../../../src/interfaces/redis/sessions/transaction.ts';
import { Conversation, replied, stillClock, touches } from './scripted-service.ts';

const value = (text: string): ReturnType<typeof replied> => replied(bulkReply(text));

describe('S14: order', () => {
  test('consecutive writes are submitted together, and get replies in order whatever their outcomes', () => {
    const client = new Conversation().warmUp().say('SET a 1', 'SET b 2', 'INCR c');
    expect(client.service.submitted).toEqual(['write SET a 1', 'write SET b 2', 'write INCR c']);
    client.service.end('write INCR c', replied(integerReply(7)));
    client.service.end('write SET b 2');
    expect(client.heard()).toEqual([]);
    client.service.end('write SET a 1', replied(errorReply('ERR first')));
    expect(client.heard()).toEqual(['-ERR first', '+OK', ':7']);
  });

  test('consecutive reads are submitted together', () => {
    const client = new Conversation().warmUp().say('GET a', 'MGET b c', 'TTL d');
    expect(client.service.submitted).toEqual(['read GET a', 'read MGET b c', 'read TTL d']);
  });

  test('EVALSHA of a script that only reads is a read', () => {
    const [reading, writing] = ['a'.repeat(40), 'b'.repeat(40)];
    const client = new Conversation().warmUp().say(`EVALSHA ${reading} 0`, `EVALSHA ${writing} 0`, `evalsha ${reading} 0`);
    expect(client.service.submitted).toEqual([`read evalsha_ro ${reading} 0`]);
    client.service.end(`read evalsha_ro ${reading} 0`, value('1'));
    expect(client.service.submitted.slice(1)).toEqual([`write EVALSHA ${writing} 0`, `follow evalsha_ro ${reading} 0`]);
  });

  test('reads after writes are submitted with them, and so are writes after those reads', () => {
    const client = new Conversation().warmUp().say('SET a 1', 'GET a', 'DEL a', 'GET a');
    expect(client.service.submitted).toEqual(['write SET a 1', 'follow GET a', 'write DEL a', 'follow GET a']);
    client.service.end('follow GET a', value('1'));
    client.service.end('write SET a 1');
    expect(client.heard()).toEqual(['+OK', '$1', '1']);
  });

  test('a write waits for earlier reads unless they followed a write', () => {
    const client = new Conversation().warmUp().say('GET a', 'GET b', 'SET a 1', 'GET a');
    expect(client.service.submitted).toEqual(['read GET a', 'read GET b']);
    client.service.end('read GET b', value('0'));
    expect(client.service.submitted).toHaveLength(2);
    client.service.end('read GET a', value('0'));
    expect(client.service.submitted.slice(2)).toEqual(['write SET a 1', 'follow GET a']);
  });

  test.each(['KEYS *', 'SCAN 0', 'DBSIZE', 'RANDOMKEY'])(
    '%s is never batched, so that other clients are served in between',
    (walk) => {
      const client = new Conversation().warmUp().say('SET a 1', walk, walk, 'GET a');
      const expected = ['write SET a 1', `read ${walk}`, `read ${walk}`, 'read GET a'];
      for (const [position, call] of expected.entries()) {
        expect(client.service.submitted).toEqual(expected.slice(0, position + 1));
        client.service.end(call);
      }
    },
  );

  test('once the writes are done, a read waits for the reads that followed them', () => {
    const client = new Conversation().warmUp().say('SET a 1', 'GET a');
    client.service.end('write SET a 1');
    client.say('GET b');
    expect(client.service.submitted).toEqual(['write SET a 1', 'follow GET a']);
    client.service.end('follow GET a', value('1'));
    expect(client.service.submitted.at(-1)).toBe('read GET b');
  });

  test('replies of the session itself keep their place in the order', () => {
    const client = new Conversation().warmUp().say('SET a 1', 'PING', 'NOTHING', 'SET b 1', 'ECHO x');
    expect(client.heard()).toEqual([]);
    client.service.end('write SET b 1');
    client.service.end('write SET a 1');
    expect(client.heard()).toEqual([
      '+OK',
      '+PONG',
      "-ERR unknown command 'NOTHING', with args beginning with: ",
      '+OK',
      '$1',
      'x',
    ]);
  });

  test('INFO and TIME wait for earlier writes, because they must include them', () => {
    for (const command of ['INFO keyspace', 'TIME']) {
      const client = new Conversation().warmUp().say('SET a 1', command, 'PING');
      expect(client.heard()).toEqual([]);
      client.service.end('write SET a 1');
      expect(client.heard().at(-1)).toBe('+PONG');
    }
  });

  test('replies are in order, whatever the order of outcomes, and no write joins a batch of reads', async () => {
    const command = fc.constantFrom('write', 'read', 'local');
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 30 }), fc.iterator(fc.nat(), { minLength: Infinity }), (kinds, draws) => {
        const client = new Conversation();
        const lines = kinds.map((kind, at) => (kind === 'write' ? `SET k ${at}` : kind === 'read' ? `GET ${at}` : `ECHO ${at}`));
        client.say(...lines);
        const heard: string[] = [];
        for (;;) {
          const { open } = client.service;
          const reads = open.filter(({ text }) => text.startsWith('read'));
          expect([0, open.length]).toContain(reads.length);
          heard.push(...client.heard());
          const call = open[(draws.next().value ?? 0) % Math.max(1, open.length)];
          if (!call) break;
          call.end(value(call.text.split(' ').at(-1)!));
        }
        heard.push(...client.heard());
        expect(heard.filter((line) => !line.startsWith('$'))).toEqual(kinds.map((_, at) => String(at)));
      }),
      { numRuns: 100 },
    );
  });

  test('a reply uses the protocol version that was active when its command arrived', () => {
    const client = new Conversation().warmUp().say('GET a', 'HELLO 3', 'GET b');
    client.service.end('read GET b', replied({ type: 'null' }));
    client.service.end('read GET a', replied({ type: 'null' }));
    const heard = client.heard();
    expect(heard[0]).toBe('$-1');
    expect(heard[1]).toBe('%7');
    expect(heard.at(-1)).toBe('_');
  });
});

describe('S14: outcomes', () => {
  test.each([
    [{ type: 'refused', code: 'LOADING', message: 'no leader' }, /^-LOADING no leader; nothing was changed; it is safe to retry/],
    [{ type: 'refused', code: 'OOM', message: 'full' }, /^-OOM full; nothing was changed/],
    [{ type: 'unknown', message: 'leader lost' }, /^-UNKNOWNOUTCOME leader lost; the command may have taken effect/],
  ] as const)('%j', (outcome, expected) => {
    const client = new Conversation().say('SET a 1');
    client.service.end('write SET a 1', outcome);
    expect(client.heard()[0]).toMatch(expected);
  });

  test('WAIT counts the members that have the earlier writes, once their outcome is known', () => {
    const client = new Conversation().warmUp().say('SET a 1', 'WAIT 2 100');
    expect(client.service.open.map(({ text }) => text)).toEqual(['write SET a 1']);
    client.service.end('write SET a 1');
    client.service.end('replicas 2 100', replied(integerReply(2)));
    expect(client.heard()).toEqual(['+OK', ':2']);
  });

  test('WAIT returns 0 after a write with an unknown outcome', () => {
    const client = new Conversation().warmUp().say('SET a 1', 'WAIT 1 0');
    client.service.end('write SET a 1', { type: 'unknown', message: 'leader lost' });
    expect(client.heard().at(-1)).toBe(':0');
  });

  test('WAIT never blocks in a transaction, and ends with its connection', () => {
    const client = new Conversation().warmUp().say('MULTI', 'WAIT 2 0', 'EXEC');
    expect(client.heard()).toEqual(['+OK', '+QUEUED', '*1', ':1']);
    client.say('WAIT 2 0').session.disconnect();
    expect(client.service.open).toEqual([]);
  });

  test('WAIT without a timeout ends soon after the client has closed its sending side', () => {
    const waiting = new Conversation().say('WAIT 2 0', 'PING');
    waiting.session.finishInput();
    const queued = new Conversation().warmUp().say('SET a 1', 'WAIT 2 0', 'PING');
    queued.session.finishInput();
    queued.service.end('write SET a 1');
    queued.heard();
    for (const client of [waiting, queued]) {
      expect(client.service.open.map(({ text }) => text)).toEqual(['replicas 2 1000']);
      client.service.end('replicas 2 1000', replied(integerReply(1)));
      expect(client.heard()).toEqual([':1', '+PONG']);
      expect(client.session.isOver).toBe(true);
    }
  });
});

describe('before the member has opened its data', () => {
  test('commands that need no data get replies', () => {
    const client = new Conversation();
    client.service.isOpen = false;
    client.say('PING', 'CLIENT ID', 'TIME');
    expect(client.heard()).toEqual(['+PONG', ':1', expect.stringMatching(/^-LOADING .*nothing was changed/)]);
    expect(client.say('INFO persistence').heard()).toContain('loading:1');
    client.service.isOpen = true;
    expect(client.say('INFO persistence').heard()).toContain('loading:0');
  });

  test('S21: a member that is not ready disconnects after LOADING, so that clients reconnect elsewhere', () => {
    const client = new Conversation().warmUp();
    const refusal = { type: 'refused', code: 'LOADING', message: 'no leader' } as const;
    client.say('GET a');
    client.service.end('read GET a', refusal);
    expect(client.session.isOver).toBe(false);
    client.service.ready = false;
    client.say('GET b', 'GET c', 'SET d 1');
    client.service.end('read GET b', refusal);
    client.service.end('read GET c', value('1'));
    client.service.end('write SET d 1');
    expect(client.heard().slice(1)).toEqual([expect.stringMatching(/^-LOADING/), '$1', '1', '+OK']);
    expect(client.session.isOver).toBe(true);
  });
});

describe('limits', () => {
  test('the window starts small and grows when replies turn out to be short', () => {
    const client = new Conversation().say(...Array.from({ length: 100 }, (_, at) => `GET ${at}`));
    expect(client.service.submitted.length).toBeLessThanOrEqual(4);
    while (client.service.submitted.length < 100) client.service.open[0]!.end(value('x'));
    expect(client.service.open.length).toBeGreaterThan(40);
  });

  test('above commandsInFlightMax, the next command waits', () => {
    const client = new Conversation({ limits: { commandsInFlightMax: 3 } }).warmUp().say('GET a', 'GET b', 'GET c', 'GET d');
    expect(client.service.submitted).toHaveLength(3);
    client.service.end('read GET b');
    expect(client.service.submitted).toHaveLength(4);
  });

  test('on an overloaded member, each connection has one command at a time', () => {
    const client = new Conversation().warmUp();
    client.service.crowded = true;
    client.say('GET a', 'GET b');
    expect(client.service.submitted).toEqual(['read GET a']);
    client.service.end('read GET a', value('1'));
    expect(client.service.submitted).toEqual(['read GET a', 'read GET b']);
  });

  test('above pipelineBytesMax, the next command waits, but a single larger one is allowed', () => {
    const long = 'x'.repeat(3000);
    const client = new Conversation({ limits: { pipelineBytesMax: 4000 } }).warmUp().say(`SET a ${long}`, `SET b ${long}`);
    expect(client.service.open).toHaveLength(1);
    client.service.end(`write SET a ${long}`);
    expect(client.service.open).toHaveLength(1);
    client.service.end(`write SET b ${long}`);
    client.say(`SET c ${long}${long}`);
    expect(client.service.open).toHaveLength(1);
  });

  test('a session stops reading when enough commands are waiting', () => {
    const client = new Conversation({ limits: { commandsInFlightMax: 1 } }).say('SET a 1');
    expect(client.session.wantsInput).toBe(true);
    const line = `SET b ${'x'.repeat(10_000)}`;
    client.say(...Array.from({ length: 30 }, () => line));
    expect(client.session.wantsInput).toBe(false);
    client.service.end('write SET a 1');
    while (client.service.open.length > 0) client.service.open[0]!.end();
    expect(client.session.wantsInput).toBe(true);
  });

  test('no command starts while the client does not read its replies', () => {
    const client = new Conversation().warmUp();
    client.unreadBytes = 2 * 1024 * 1024;
    client.say('SET a 1', 'PING');
    expect(client.service.submitted).toEqual([]);
    client.unreadBytes = 0;
    client.session.resume();
    expect(client.service.submitted).toEqual(['write SET a 1']);
  });

  test('above clientUnreadBytesMax, the client is disconnected, and later outcomes are ignored', () => {
    const client = new Conversation({ limits: { clientUnreadBytesMax: 1000 } }).say('GETDEL a');
    client.unreadBytes = 1001;
    client.service.end('write GETDEL a', value('x'));
    expect(client.disconnected).toBe('slow-reader');
    expect(client.session.wantsInput).toBe(false);
  });

  test('S14: a single reply is always sent, because an error in its place would be wrong', () => {
    const client = new Conversation({ limits: { clientUnreadBytesMax: 1000 } }).say('GETDEL a');
    client.unreadBytes = 900;
    client.service.end('write GETDEL a', value('x'.repeat(5000)));
    expect(client.heard()).toEqual(['$5000', 'x'.repeat(5000)]);
    expect(client.disconnected).toBeNull();
  });

  test("S17: the size of the session's own replies in a transaction is limited", () => {
    const client = new Conversation().warmUp().say('MULTI');
    client.say(...Array.from({ length: 1000 }, () => 'COMMAND'), 'PING');
    client.heard();
    client.say('EXEC');
    const reply = client.session.takeOutput();
    expect(reply.length).toBeLessThan(2 * LOCAL_REPLY_BYTES_MAX);
    expect(reply.subarray(-300).toString()).toContain('run this command outside MULTI');
  });

  test('S17: the total size of commands that wait for EXEC is limited over all connections', () => {
    const registry = new ClientRegistry(stillClock);
    const limits = { requestBytesMax: 1000 };
    const [first, second] = [new Conversation({ registry, limits }), new Conversation({ registry, limits })];
    expect(first.say('MULTI', 'SET a 1', 'SET b 1').heard()).toEqual(['+OK', '+QUEUED', '+QUEUED']);
    expect(second.say('MULTI', 'SET a 1', 'SET b 1').heard()).toEqual([
      '+OK',
      '+QUEUED',
      expect.stringMatching(/^-ERR too much data in the queued transactions of all clients/),
    ]);
    expect(second.say('EXEC').heard()).toEqual([expect.stringMatching(/^-EXECABORT /)]);
    first.session.disconnect();
    expect(registry.queuedBytes).toBe(0);
    expect(second.say('MULTI', 'SET a 1', 'SET b 1').heard()).toEqual(['+OK', '+QUEUED', '+QUEUED']);
  });

  test('the connection is notified only once until it has taken the output', () => {
    const client = new Conversation().say('PING', 'PING');
    client.say('PING');
    expect(client.wakes).toBe(1);
    expect(client.heard()).toHaveLength(3);
    client.say('PING');
    expect(client.wakes).toBe(2);
  });
});

describe('closing', () => {
  test('QUIT: earlier commands get their replies, then OK, then nothing', () => {
    const client = new Conversation().say('SET a 1', 'QUIT', 'SET b 1');
    expect(client.session.isOver).toBe(false);
    client.service.end('write SET a 1');
    expect(client.heard()).toEqual(['+OK', '+OK']);
    expect(client.session.isOver).toBe(true);
    expect(client.service.submitted).toEqual(['write SET a 1']);
  });

  test('a drained session replies to received commands and reads nothing more', () => {
    const client = new Conversation().say('SET a 1', 'GET a');
    client.session.drain();
    client.say('SET b 1');
    client.service.end('write SET a 1');
    expect(client.session.isOver).toBe(false);
    client.service.end('follow GET a', value('1'));
    expect(client.heard()).toEqual(['+OK', '$1', '1']);
    expect(client.session.isOver).toBe(true);
    expect(client.service.submitted).toEqual(['write SET a 1', 'follow GET a']);
  });

  test('an idle session ends as soon as it is drained', () => {
    const client = new Conversation();
    client.session.drain();
    expect(client.wakes).toBe(1);
    expect(client.session.isOver).toBe(true);
  });

  test('after the client closes its sending side, received commands still get replies', () => {
    const client = new Conversation().say('SET a 1', 'GET a');
    client.session.finishInput();
    client.service.end('write SET a 1');
    expect(client.session.isOver).toBe(false);
    client.service.end('follow GET a', value('1'));
    expect(client.heard()).toEqual(['+OK', '$1', '1']);
    expect(client.session.isOver).toBe(true);
  });

  test('outcomes after a disconnect change nothing', () => {
    const client = new Conversation().say('SET a 1', 'WATCH b');
    client.session.disconnect();
    client.service.end('write SET a 1');
    expect(client.heard()).toEqual([]);
    expect(client.service.submitted).toEqual(['write SET a 1']);
  });

  test('a protocol error is sent after the replies to earlier commands', () => {
    const client = new Conversation().say('SET a 1', '*x', 'SET b 1');
    client.service.end('write SET a 1');
    expect(client.heard()).toEqual(['+OK', '-ERR Protocol error: invalid multibulk length']);
    expect(client.session.isOver).toBe(true);
    expect(client.registry.protocolErrors).toBe(1);
  });
});

describe('S14: transactions', () => {
  test('EXEC is one operation with the watched keys, and its replies are in the order of the queue', () => {
    const client = new Conversation().warmUp().say('WATCH a b', 'MULTI', 'SET a 1', 'PING', 'GET b', 'EXEC');
    expect(client.service.submitted).toEqual(['touches a b']);
    client.service.end('touches a b', touches(3, 0));
    expect(client.service.submitted[1]).toBe('transaction [a@3 b@0] SET a 1; GET b');
    client.service.open[0]!.end(replied({ type: 'array', items: [bulkReply('set'), bulkReply('got')] }));
    expect(client.heard()).toEqual([
      ...['+OK', '+OK', '+QUEUED', '+QUEUED', '+QUEUED'],
      ...['*3', '$3', 'set', '+PONG', '$3', 'got'],
    ]);
  });

  test('WATCH waits for earlier writes, and EXEC for WATCH', () => {
    const client = new Conversation().warmUp().say('SET a 1', 'WATCH a', 'MULTI', 'SET a 2', 'EXEC', 'GET a');
    expect(client.service.submitted).toEqual(['write SET a 1']);
    client.service.end('write SET a 1');
    client.service.end('touches a', touches(5));
    expect(client.service.submitted.slice(2)).toEqual(['transaction [a@5] SET a 2', 'follow GET a']);
    client.service.open[0]!.end(replied({ type: 'null-array' }));
    expect(client.heard()).toEqual(['+OK', '+OK', '+OK', '+QUEUED', '*-1']);
  });

  test('watching a key twice keeps the first revision', () => {
    const client = new Conversation().warmUp().say('WATCH a');
    client.service.end('touches a', touches(3));
    client.say('WATCH a');
    client.service.end('touches a', touches(8));
    client.say('MULTI', 'GET a', 'EXEC');
    expect(client.service.submitted.at(-1)).toBe('transaction [a@3] GET a');
  });

  test.each([
    { type: 'refused', code: 'LOADING', message: 'no leader' },
    { type: 'unknown', message: 'lost' },
  ] as const)('when in doubt, EXEC aborts: its WATCH ended with %j', (outcome) => {
    const client = new Conversation().warmUp().say('WATCH a', 'MULTI', 'SET a 1', 'EXEC');
    client.service.end('touches a', outcome);
    expect(client.heard().at(-1)).toBe('*-1');
    expect(client.service.submitted).toEqual(['touches a']);
    expect(client.say('MULTI', 'EXEC').heard()).toEqual(['+OK', '*0']);
  });

  test('a reply to WATCH that arrives after UNWATCH is ignored', () => {
    const client = new Conversation().warmUp().say('WATCH a', 'UNWATCH');
    client.service.end('touches a', touches(3));
    expect(client.heard()).toEqual(['+OK', '+OK']);
    client.say('MULTI', 'SET a 1', 'EXEC');
    expect(client.service.submitted.at(-1)).toBe('transaction [] SET a 1');
  });

  test('EXEC, DISCARD, UNWATCH and RESET remove all watches', () => {
    for (const end of ['DISCARD', 'EXEC', 'RESET']) {
      const client = new Conversation().warmUp().say('WATCH a');
      client.service.end('touches a', touches(3));
      client.say('MULTI', end);
      for (const call of [...client.service.open]) call.end(replied({ type: 'array', items: [] }));
      client.say('MULTI', 'SET a 1', 'EXEC');
      expect(client.service.submitted.at(-1)).toBe('transaction [] SET a 1');
    }
  });

  test('a rejected or unknown EXEC returns an error and ends the transaction', () => {
    const client = new Conversation().warmUp().say('MULTI', 'SET a 1', 'EXEC', 'EXEC');
    client.service.open[0]!.end({ type: 'unknown', message: 'lost' });
    const heard = client.heard();
    expect(heard[2]).toMatch(/^-UNKNOWNOUTCOME/);
    expect(heard[3]).toBe('-ERR EXEC without MULTI');
  });
});
