/** `quorate cli` against a real member: one command, a script on stdin, and a terminal. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { runQuorate } from '../../support/command-line.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { Terminal } from '../../support/terminal.ts';

let cluster: LocalCluster;
let port = '';

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram(), members: 1 });
  port = String(present(cluster.members[0], 'there is one member').clientPort);
});

afterAll(async () => cluster.stop());

const cli = (...words: string[]) => runQuorate(['cli', '-p', port, '-a', PASSWORD, ...words]);

describe('one command', () => {
  test("prints raw values unless the output is a terminal, and redis-cli's format with --no-raw", async () => {
    expect(await cli('SET', 'key', 'a "value"')).toEqual({ code: 0, out: 'OK\n', err: '' });
    expect((await cli('GET', 'key')).out).toBe('a "value"\n');
    expect((await cli('--no-raw', 'GET', 'key')).out).toBe('"a \\"value\\""\n');
    expect((await cli('--no-raw', 'GET', 'none')).out).toBe('(nil)\n');
    expect((await cli('--no-raw', 'MGET', 'key', 'none')).out).toBe('1) "a \\"value\\""\n2) (nil)\n');
  });

  test('arguments after the command are passed on, even if they look like options', async () => {
    expect((await cli('ECHO', '-h')).out).toBe('-h\n');
    expect((await cli('--', 'ECHO', '--raw')).out).toBe('--raw\n');
  });

  test('RESP3 shows maps as maps', async () => {
    const { out } = await cli('-3', '--no-raw', 'HELLO');
    expect(out).toContain('1# "server" => "redis"');
    expect(out).toContain('"proto" => (integer) 3');
  });

  test('an error reply gives exit code 1', async () => {
    expect(await cli('INCR', 'key')).toEqual({ code: 1, out: 'ERR value is not an integer or out of range\n', err: '' });
  });

  test('S19: the error for a wrong password does not contain it', async () => {
    const { code, err } = await runQuorate(['cli', '-p', port, '-a', 'no-such-password', 'PING']);
    expect(code).toBe(1);
    expect(err).toContain(`127.0.0.1:${port} rejected the connection: WRONGPASS`);
    expect(err).not.toContain('no-such-password');
  });

  test('without a password, the error says so; REDISCLI_AUTH sets the password', async () => {
    const words = ['cli', '-p', port, '--no-raw', 'GET', 'key'];
    const { code, err } = await runQuorate(words);
    expect({ code, err }).toEqual({ code: 1, err: '(pass the password with -a, or run AUTH PASSWORD)\n' });
    expect((await runQuorate(words, { env: { REDISCLI_AUTH: PASSWORD } })).code).toBe(0);
  });

  test('a closed port gives exit code 5', async () => {
    const { code, err } = await runQuorate(['cli', '-p', '1', 'PING']);
    expect(code).toBe(5);
    expect(err).toContain('127.0.0.1:1 cannot be reached');
  });

  test('an invalid port is reported as an invalid argument', async () => {
    const { code, err } = await runQuorate(['cli', '-p', 'x', 'PING']);
    expect(code).toBe(2);
    expect(err).toContain('--port');
  });
});

describe('a script on stdin', () => {
  test('runs each line as a command, in order, with the quoting rules of Redis', async () => {
    const input = 'SET script "a b"\n\nGET script\nINCR counted\nINCR counted\nexit\nSET script never\n';
    const { code, out } = await runQuorate(['cli', '-p', port, '-a', PASSWORD], { input });
    expect({ code, out }).toEqual({ code: 0, out: 'OK\na b\n1\n2\n' });
    expect((await cli('GET', 'script')).out).toBe('a b\n');
  });

  test('continues after an error, and then returns exit code 1', async () => {
    const { code, out, err } = await runQuorate(['cli', '-p', port, '-a', PASSWORD], { input: 'NOSUCH\nSET "open\nPING\n' });
    expect(code).toBe(1);
    expect(out).toMatch(/^ERR unknown command 'NOSUCH'.*\nPONG\n$/s);
    expect(err).toContain('a quote is not closed');
  });
});

describe('a terminal', () => {
  test('has a prompt, formatted replies, transactions, a history and completion, and ends with Ctrl-D', async () => {
    const terminal = new Terminal(['cli', '-p', port, '-a', PASSWORD]);
    await terminal.see(`127.0.0.1:${port}> `);
    terminal.type('SET typed 1\r');
    await terminal.see('OK\n');
    await terminal.see(`127.0.0.1:${port}> `);
    terminal.type('INCR typed\r');
    await terminal.see('(integer) 2\n');
    // The up arrow recalls the previous line.
    terminal.type('\u001b[A\r');
    await terminal.see('(integer) 3\n');
    terminal.type('MULTI\r');
    await terminal.see(`127.0.0.1:${port}(TX)> `);
    terminal.type('INCR typed\r');
    await terminal.see('QUEUED\n');
    terminal.type('EXEC\r');
    await terminal.see('1) (integer) 4\n');
    await terminal.see(`127.0.0.1:${port}> `);
    // A tab that arrives together with other keys is treated as pasted text.
    terminal.type('STRL');
    await terminal.see('STRL');
    terminal.type('\t');
    await terminal.see('EN');
    terminal.type(' typed\r');
    await terminal.see('(integer) 1\n');
    terminal.type('\u0004');
    expect(await terminal.done).toBe(0);
  });

  test('S19: passwords do not appear in the history', async () => {
    const terminal = new Terminal(['cli', '-p', port]);
    await terminal.see('> ');
    terminal.type(`AUTH "${PASSWORD}"\r`);
    await terminal.see('OK\n');
    await terminal.see('> ');
    terminal.type('\u001b[A\r');
    terminal.type('PING\r');
    await terminal.see('PONG\n');
    expect(terminal.stdout.text.split(PASSWORD)).toHaveLength(2);
    terminal.type('quit\r');
    expect(await terminal.done).toBe(0);
  });

  test('a lost server is reported, and the next command reconnects', async () => {
    const member = present(cluster.members[0], 'there is one member');
    const terminal = new Terminal(['cli', '-p', port, '-a', PASSWORD]);
    await terminal.see('> ');
    await cluster.kill(member);
    terminal.type('PING\r');
    await terminal.see('not connected> ');
    await cluster.start(member);
    await cluster.leader();
    terminal.type('PING\r');
    await terminal.see('PONG\n');
    terminal.type('exit\r');
    expect(await terminal.done).toBe(0);
  });
});
