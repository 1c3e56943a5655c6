import { describe, expect, test } from '@jest/globals';
import { commandNameOf } from '../../../../../src/interfaces/redis/command-name.ts';
import { errorReply, OK } from '../../../../../src/base/reply.ts';
import { CommandStatistics } from '../../../../../src/interfaces/redis/sessions/command-statistics.ts';
import { catalogue } from '../../../../../src/interfaces/redis/server-commands/local-commands.ts';
import { Conversation } from '../sessions/scripted-service.ts';
import { UNAUTHENTICATED_COMMANDS_MAX } from '../../../../../src/interfaces/redis/sessions/access.ts';

const NOAUTH = '-NOAUTH Authentication required.';
const WRONGPASS = '-WRONGPASS invalid username-password pair or user is disabled.';

describe('CLIENT', () => {
  test.each([
    ['CLIENT SETINFO LIB-NAME ioredis', '+OK'],
    ['client setinfo lib-ver 5.0', '+OK'],
    ['CLIENT SETINFO LIB-FOO x', "-ERR Unrecognized option 'LIB-FOO'"],
    ['CLIENT SETINFO LIB-NAME "a b"', '-ERR lib-name cannot contain spaces, newlines or special characters.'],
    ['CLIENT SETINFO LIB-NAME', "-ERR wrong number of arguments for 'client|setinfo' command"],
    ['CLIENT NO-TOUCH ON', '+OK'],
    ['CLIENT NO-TOUCH maybe', '-ERR syntax error'],
    [
      'CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type none',
      "-ERR unknown subcommand 'MAINT_NOTIFICATIONS'. Try CLIENT HELP.",
    ],
    ['CLIENT NOTHING ON', "-ERR unknown subcommand 'NOTHING'. Try CLIENT HELP."],
    ['CLIENT IMPORT-SOURCE ON', expect.stringMatching(/^-ERR CLIENT IMPORT-SOURCE .*`quorate import`/)],
    ['replicaof host 6379', expect.stringMatching(/^-ERR REPLICAOF .*`quorate import`/)],
    ['SCRIPT DEBUG YES', expect.stringMatching(/^-ERR SCRIPT DEBUG .*EVAL_RO/)],
    ['CLIENT PAUSE 10', '+OK'],
  ])('%s', (line, expected) => {
    const client = new Conversation();
    expect(client.say(line).heard()).toEqual([expected]);
    expect(client.say('PING').heard()).toEqual(['+PONG']);
  });

  test('LIST and INFO show what each connection reported about itself', () => {
    const first = new Conversation();
    const second = new Conversation({ registry: first.registry });
    first.say('CLIENT SETNAME one', 'CLIENT SETINFO LIB-NAME lib', 'HELLO 3').heard();
    second.say('MULTI', 'PING').heard();
    const text = first.say('CLIENT LIST').heard().join('\n');
    expect(text).toContain('id=1 addr=10.0.0.1:1234 laddr=10.0.0.2:6379 fd=-1 name=one ');
    expect(text).toMatch(/id=1 .* flags=N .* qbuf=26 .* cmd=client\|list user=default redir=-1 resp=3 lib-name=lib lib-ver=\n/);
    expect(text).toMatch(/id=2 .* flags=x .* multi=1 .* cmd=ping /);
    expect(first.say('CLIENT LIST ID 2 77').heard().join('\n')).not.toContain('id=1');
    first.registry.close(second.session.client);
    expect(first.say('CLIENT LIST').heard().join('\n')).not.toContain('id=2');
  });
});

describe('CLIENT KILL', () => {
  const three = (): Conversation[] => {
    const first = new Conversation();
    return [first, new Conversation({ registry: first.registry }), new Conversation({ registry: first.registry })];
  };

  test.each([
    ['CLIENT KILL TYPE normal', ':2', [null, 'killed', 'killed']],
    ['CLIENT KILL ID 2', ':1', [null, 'killed', null]],
    ['CLIENT KILL ID 1', ':0', [null, null, null]],
    ['CLIENT KILL USER default SKIPME yes', ':2', [null, 'killed', 'killed']],
    ['CLIENT KILL ADDR 10.0.0.1:1234 ID 3', ':1', [null, null, 'killed']],
  ])('%s: %s', (line, expected, ends) => {
    const [first, ...others] = three();
    expect(first!.say(line, 'PING').heard()).toEqual([expected, '+PONG']);
    expect([first!, ...others].map(({ disconnected }) => disconnected)).toEqual(ends);
  });

  test("a member without open data can't ask the others, and reports that", () => {
    const [first] = three();
    first!.service.isOpen = false;
    expect(first!.say('CLIENT KILL USER default').heard().join()).toMatch(/^-ERR a member didn't answer.*: 2\)$/);
  });

  test.each(['CLIENT KILL 10.0.0.1:1234', 'CLIENT KILL SKIPME no'])(
    '%s: the client gets its reply before it is disconnected',
    (line) => {
      const [first, second] = three();
      expect(first!.say(line, 'PING').heard()).toHaveLength(1);
      expect(first!.session.isOver).toBe(true);
      expect(second!.disconnected).toBe('killed');
    },
  );
});

describe('CLIENT REPLY', () => {
  test('OFF runs commands without a reply, ON enables replies again', () => {
    const client = new Conversation().say('CLIENT REPLY OFF', 'PING', 'SET a 1', 'NOTHING');
    client.service.end('write SET a 1');
    expect(client.heard()).toEqual([]);
    expect(client.say('CLIENT REPLY ON', 'PING').heard()).toEqual(['+OK', '+PONG']);
  });

  test('SKIP suppresses exactly one reply', () => {
    const client = new Conversation().say('SET a 1', 'CLIENT REPLY SKIP', 'SET a 2', 'SET a 3');
    client.service.end('write SET a 2');
    client.service.end('write SET a 1');
    client.service.end('write SET a 3', { type: 'replied', reply: { type: 'simple', text: 'third' } });
    expect(client.heard()).toEqual(['+OK', '+third']);
  });

  test('RESET enables replies again', () => {
    expect(new Conversation().say('CLIENT REPLY OFF', 'RESET', 'PING').heard()).toEqual(['+RESET', '+PONG']);
  });
});

describe('S19: AUTH', () => {
  test('unauthenticated clients can neither read nor change anything', () => {
    const client = new Conversation({ password: 'secret' });
    client.say('GET a', 'SET a 1', 'INFO', 'MULTI', 'WATCH a', 'CLIENT LIST', 'COMMAND', 'CONFIG GET *', 'PING', 'TIME');
    expect(client.heard()).toEqual(Array.from({ length: 10 }, () => NOAUTH));
    expect(client.service.submitted).toEqual([]);
  });

  test.each(['RESET', 'AUTH wrong', 'HELLO', 'PING'])('a flood of %s without authentication ends the connection', (line) => {
    const client = new Conversation({ password: 'secret' });
    const replies = client.say(...Array.from({ length: 1000 }, () => line)).heard();
    expect(replies).toHaveLength(UNAUTHENTICATED_COMMANDS_MAX + 1);
    expect(replies.at(-1)).toMatch(/^-NOAUTH/);
    expect(client.session.isOver).toBe(true);
  });

  test.each(['\n', '*0\r\n', '*-1\r\n', ' \r\n'])('so does a flood of the empty command %j', (empty) => {
    const client = new Conversation({ password: 'secret' });
    client.session.receive(Buffer.from(empty.repeat(UNAUTHENTICATED_COMMANDS_MAX)));
    expect(client.session.isOver).toBe(false);
    client.session.receive(Buffer.from(empty));
    expect(client.heard()).toEqual([expect.stringMatching(/^-NOAUTH/)]);
    expect(client.session.isOver).toBe(true);
  });

  test('a connection can be reset and authenticated as often as it likes', () => {
    const client = new Conversation({ password: 'secret' });
    for (let round = 0; round < 2 * UNAUTHENTICATED_COMMANDS_MAX; round += 1)
      expect(client.say('AUTH secret', 'RESET').heard()).toEqual(['+OK', '+RESET']);
  });

  test.each([
    ['AUTH secret', '+OK'],
    ['AUTH default secret', '+OK'],
    ['AUTH wrong', WRONGPASS],
    ['AUTH default wrong', WRONGPASS],
    ['AUTH secre', WRONGPASS],
    ['AUTH secrets', WRONGPASS],
    ['AUTH Default secret', WRONGPASS],
    ['AUTH other secret', WRONGPASS],
    ['AUTH "" secret', WRONGPASS],
    ['AUTH', "-ERR wrong number of arguments for 'auth' command"],
    ['AUTH a b c', '-ERR syntax error'],
  ])('%s', (line, expected) => {
    const client = new Conversation({ password: 'secret' });
    expect(client.say(line).heard()).toEqual([expected]);
    expect(client.say('PING').heard()).toEqual([expected === '+OK' ? '+PONG' : NOAUTH]);
  });

  test('a later wrong AUTH changes nothing, RESET does', () => {
    const client = new Conversation({ password: 'secret' }).say('AUTH secret', 'AUTH wrong', 'PING', 'RESET', 'PING');
    expect(client.heard()).toEqual(['+OK', WRONGPASS, '+PONG', '+RESET', NOAUTH]);
  });

  test('the limits for unauthenticated clients end within the pipeline that authenticates', () => {
    const client = new Conversation({ password: 'secret' });
    client.session.receive(Buffer.from(`AUTH secret\r\n*2\r\n$4\r\nECHO\r\n$20000\r\n${'x'.repeat(20_000)}\r\n`));
    expect(client.heard().slice(0, 2)).toEqual(['+OK', '$20000']);
  });

  test('a failed HELLO changes nothing', () => {
    const client = new Conversation({ password: 'secret' });
    expect(client.say('HELLO 3').heard()[0]).toMatch(/^-NOAUTH HELLO must be called/);
    expect(client.say('HELLO 3 AUTH default wrong').heard()).toEqual([WRONGPASS]);
    expect(client.say('HELLO 4 AUTH default secret').heard()).toEqual(['-NOPROTO unsupported protocol version']);
    expect(client.session.client).toMatchObject({ protocol: 2, authenticated: false });
    expect(client.say('hElLo 3 aUtH default secret SETname me').heard()[0]).toBe('%7');
    expect(client.session.client).toMatchObject({ protocol: 3, authenticated: true, name: 'me' });
  });
});

test('CONFIG SET of the notified events, and a CONFIG GET behind it, wait until this member has applied the change', () => {
  const client = new Conversation().say('CONFIG SET notify-keyspace-events KA', 'CONFIG GET timeout');
  client.service.end('notify KA');
  expect(client.heard()).toEqual([]);
  client.service.end('touches ');
  expect(client.heard()).toEqual(['+OK', '*2', '$7', 'timeout', '$1', '0']);
});

describe('INFO', () => {
  test('no field occurs twice, because clients read all sections into one dictionary', () => {
    const names = new Conversation()
      .say('INFO')
      .heard()
      .flatMap((line) => /^(\w+):/.exec(line)?.[1] ?? []);
    expect(names).toContain('role');
    expect(names).toEqual([...new Set(names)]);
  });

  test('has the sections of Redis and our own', () => {
    const lines = new Conversation().say('INFO').heard();
    const titles = lines.filter((line) => line.startsWith('# '));
    expect(titles).toEqual(
      'Server Clients Memory Persistence Stats Replication CPU Errorstats Cluster Keyspace Quorate'
        .split(' ')
        .map((name) => `# ${name}`),
    );
    for (const line of [
      'redis_version:7.4.0',
      'quorate_version:1.2.3',
      'tcp_port:6379',
      'db0:keys=7,expires=2,avg_ttl=0',
      'leader:orders-1',
      'term:4',
    ]) {
      expect(lines).toContain(line);
    }
  });

  test('returns the requested sections', () => {
    const lines = new Conversation().say('INFO replication QUORATE nothing').heard();
    expect(lines.filter((line) => line.startsWith('# '))).toEqual(['# Replication', '# Quorate']);
  });
});

describe('statistics', () => {
  test('INFO commandstats counts calls, failures and rejections; queued commands count when they run', () => {
    const client = new Conversation().say('SET a', 'SET a 1', 'INCR a', 'NOTHING', 'MULTI', 'SET a 2', 'PING', 'EXEC');
    client.service.end('write SET a 1');
    client.service.end('write INCR a', { type: 'refused', code: 'LOADING', message: 'no leader' });
    client.service.end('transaction [] SET a 2', { type: 'replied', reply: { type: 'array', items: [OK] } });
    client.say('GETBIT').heard();
    const counts = client
      .say('INFO commandstats')
      .heard()
      .join('\n')
      .replaceAll(/usec[^,]*,/g, '');
    expect(counts).toContain('cmdstat_set:calls=2,rejected_calls=1,failed_calls=0');
    expect(counts).toContain('cmdstat_incr:calls=0,rejected_calls=1,failed_calls=0');
    expect(counts).toContain('cmdstat_exec:calls=1,rejected_calls=0,failed_calls=0');
    expect(counts).not.toContain('nothing');
    const errors = client.say('INFO errorstats').heard();
    expect(errors).toContain('errorstat_ERR:count=3');
    expect(errors).toContain('errorstat_LOADING:count=1');
  });

  test('scripts can make up error codes, but only 128 short ones are kept', () => {
    const statistics = new CommandStatistics();
    const fail = (message: string): void => statistics.ran('eval', errorReply(message), 0);
    for (const message of ['x'.repeat(100), 'a:b\r\nrole:slave oops', 'LOCKED', 'LOCKED again']) fail(message);
    expect([...statistics.errors]).toEqual([
      ['ERR', 2],
      ['LOCKED', 2],
    ]);
    for (let job = 0; job < 1000; job += 1) fail(`job${job} is locked`);
    expect([statistics.errors.size, statistics.errors.get('ERR')]).toEqual([128, 2 + 1000 - 126]);
    statistics.ran('get', errorReply('WRONGTYPE not a string'), 0);
    statistics.rejected('eval', errorReply('LOADING no leader'));
    expect([statistics.errors.get('WRONGTYPE'), statistics.errors.get('LOADING')]).toEqual([1, 1]);
  });

  test('an error code that is not ASCII, or not even UTF-8, is counted as the client receives it', () => {
    const statistics = new CommandStatistics();
    for (const code of ['ÜBERFÜLLT', Buffer.from([0x41, 0xff]).toString(), 'A\u2028B'])
      statistics.ran('eval', errorReply(`${code} oops`), 0);
    expect([...statistics.errors.keys()]).toEqual(['ÜBERFÜLLT', 'A\uFFFD', 'ERR']);
  });

  test('the name of an unknown command is neither counted nor shown', () => {
    const client = new Conversation().say('SUBSCRIBE news', 'NOTHING', 'GET a', 'UNSUBSCRIBE');
    client.heard();
    const counts = client.say('INFO commandstats').heard().join('\n');
    expect(counts).toContain('cmdstat_get:');
    expect(counts).not.toContain('nothing');
    // CLIENT LIST shows the last name.
    expect(['x\r\nid=1', 'x user=admin'].map((name) => commandNameOf(Buffer.from(name)))).toEqual(['', '']);
  });

  test('CONFIG RESETSTAT resets them', () => {
    const client = new Conversation().say('NOTHING', 'PING', 'CONFIG RESETSTAT');
    client.heard();
    expect(client.say('INFO errorstats').heard().join('')).not.toContain('errorstat_ERR');
    expect(client.say('INFO commandstats').heard().join('')).not.toContain('cmdstat_ping');
  });
});

describe('other commands', () => {
  test('TIME is log time, not the clock of this machine (S13)', () => {
    expect(new Conversation().say('TIME').heard()).toEqual(['*2', '$10', '1700000000', '$6', '123000']);
  });

  test('TIME never returns the same microsecond twice', () => {
    const heard = new Conversation().say('TIME', 'TIME', 'TIME').heard();
    expect(heard.filter((line) => line.startsWith('123'))).toEqual(['123000', '123001', '123002']);
  });

  test('there are 16 databases', () => {
    expect(new Conversation().say('SELECT 0', 'SELECT 15', 'SELECT 16', 'SELECT -1', 'SELECT x').heard()).toEqual([
      '+OK',
      '+OK',
      '-ERR DB index is out of range',
      '-ERR DB index is out of range',
      '-ERR value is not an integer or out of range',
    ]);
  });

  test('CONFIG GET matches patterns in any case, and returns each setting once', () => {
    const heard = new Conversation().say('CONFIG GET SAVE append* save').heard();
    expect(heard.filter((line) => !/^[*$]/.test(line))).toEqual(['appendfsync', 'always', 'appendonly', 'yes', 'save', '']);
  });

  test('COMMAND GETKEYS finds the keys of every command', () => {
    const heard = new Conversation()
      .say('COMMAND GETKEYS MSET a 1 b 2', 'COMMAND GETKEYS WATCH x y', 'COMMAND GETKEYS RENAME f t')
      .heard();
    expect(heard.filter((line) => /^[a-z]$/.test(line))).toEqual(['a', 'b', 'x', 'y', 'f', 't']);
  });

  test('COMMAND GETKEYS finds the keys of subcommands', () => {
    const heard = new Conversation().say('COMMAND GETKEYS MEMORY USAGE k', 'COMMAND GETKEYS MEMORY STATS').heard();
    expect(heard).toEqual(['*1', '$1', 'k', '-ERR The command has no key arguments']);
  });

  test('COMMAND LIST includes the subcommands of data commands', () => {
    expect(new Conversation().say('COMMAND LIST FILTERBY ACLCAT scripting').heard()).toContain('script|kill');
  });

  test('CONFIG SET maxmemory above the limit of the members names the field that sets it', () => {
    expect(new Conversation().say('CONFIG SET maxmemory 1gb').heard()).toEqual([
      expect.stringContaining('spec.limits.dataBytesMax'),
    ]);
  });

  test('CONFIG SET accepts the settings of encodings, which have no effect', () => {
    const said = ['CONFIG SET hash-max-ziplist-entries 5 stream-node-max-entries 7', 'CONFIG SET hash-max-nothing 5'];
    expect(new Conversation().say(...said).heard()).toEqual(['+OK', expect.stringContaining('Unknown option')]);
  });

  test('CONFIG SET reports a duplicate parameter before it checks the values', () => {
    expect(new Conversation().say('CONFIG SET maxmemory 1 maxmemory 2').heard()).toEqual([expect.stringContaining('duplicate')]);
  });

  test('slowlog-max-len keeps the newest commands when it shrinks or grows', () => {
    const echoed = (...commands: string[]): string[] =>
      new Conversation()
        .say('CONFIG SET slowlog-log-slower-than 0', 'ECHO a', 'ECHO b', 'ECHO c', ...commands, 'SLOWLOG GET -1')
        .heard()
        .filter((line) => /^[a-z]$/.test(line))
        .slice(3);
    expect(echoed('CONFIG SET slowlog-max-len 3')).toEqual(['c', 'b']);
    expect(echoed('CONFIG SET slowlog-max-len 3', 'CONFIG SET slowlog-max-len 1024')).toEqual(['c', 'b']);
    expect(echoed('CONFIG SET slowlog-max-len 0')).toEqual([]);
    expect(echoed('CONFIG SET slowlog-max-len 0 maxmemory much')).toEqual(['c', 'b', 'a']);
    expect(new Conversation().say('CONFIG SET slowlog-max-len 1025').heard()).toEqual([expect.stringContaining('0 and 1024')]);
  });

  test("the session's commands and those of the keyspace have different names", () => {
    expect(catalogue.get('get')?.flags).toContain('readonly');
    expect(new Set(catalogue.keys()).size).toBe(catalogue.size);
  });

  test('a browser that sends a POST is disconnected before its body is read', () => {
    for (const line of ['POST / HTTP/1.1', 'Host: example']) {
      const client = new Conversation().say(line, 'SET a 1');
      expect(client.disconnected).toBe('not-redis');
      expect(client.service.submitted).toEqual([]);
    }
  });
});
