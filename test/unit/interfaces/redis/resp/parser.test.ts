import { describe, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  ARGUMENT_OVERHEAD_BYTES,
  ARGUMENTS_MAX,
  ARGUMENT_ROOM_BYTES,
  BULK_BYTES_MAX,
  COMMAND_BYTES_MAX,
  DROPPED_BULK_BYTES_MAX,
  FRAME_BYTES_MAX,
  FREE_COMMAND_BYTES,
  INLINE_BYTES_MAX,
  RespParser,
  SPARE_ROOM_BYTES,
  UNAUTHENTICATED_ARGUMENTS_MAX,
  UNAUTHENTICATED_BULK_BYTES_MAX,
  UNAUTHENTICATED_INLINE_BYTES_MAX,
} from '../../../../../src/interfaces/redis/resp/parser.ts';

const MIB = 1024 * 1024;

function encode(words: readonly Uint8Array[]): Buffer {
  const parts: Buffer[] = [Buffer.from(`*${words.length}\r\n`)];
  for (const word of words) parts.push(Buffer.from(`$${word.length}\r\n`), Buffer.from(word), Buffer.from('\r\n'));
  return Buffer.concat(parts);
}

interface Parsed {
  readonly commands: string[][];
  readonly refusal: string | null;
}

function drain(parser: RespParser, commands: string[][]): string | null {
  for (;;) {
    const next = parser.next();
    if (!next.ok) return next.reason;
    if (next.value === null) return null;
    commands.push(next.value.map((word) => word.toString('latin1')));
  }
}

/** Parses the chunks, reading all commands after each one, as a session does. Chunks are copied, like the buffers of a socket. */
function parse(chunks: readonly (Buffer | string)[], parser = new RespParser()): Parsed {
  const commands: string[][] = [];
  let refusal: string | null = null;
  for (const chunk of chunks) {
    parser.push(Buffer.from(chunk));
    refusal = drain(parser, commands);
  }
  return { commands, refusal };
}

const bytesOf = (bytes: Buffer): Buffer[] => Array.from(bytes, (byte) => Buffer.from([byte]));

describe('commands', () => {
  const cases: readonly (readonly [string, string, readonly (readonly string[])[]])[] = [
    ['an array of bulk strings', '*2\r\n$3\r\nGET\r\n$1\r\na\r\n', [['GET', 'a']]],
    ['an empty bulk string', '*2\r\n$4\r\nECHO\r\n$0\r\n\r\n', [['ECHO', '']]],
    ['line breaks inside a bulk string', '*1\r\n$6\r\na\r\nb\r\n\r\n', [['a\r\nb\r\n']]],
    ['empty arrays', '*0\r\n*-1\r\n*1\r\n$4\r\nPING\r\n', [[], [], ['PING']]],
    [
      'many arguments, some of them empty',
      `*200\r\n${'$2\r\nab\r\n$0\r\n\r\n'.repeat(100)}`,
      [Array.from({ length: 200 }, (_, at) => (at % 2 === 0 ? 'ab' : ''))],
    ],
    ['inline', 'PING\r\n', [['PING']]],
    ['inline with a bare newline', 'SET a 1\n', [['SET', 'a', '1']]],
    ['empty lines', '\r\n\n  \r\nPING\r\n', [[], [], [], ['PING']]],
    ['inline with quotes', 'SET "a b" \'c "d\'\r\n', [['SET', 'a b', 'c "d']]],
    ['inline with escapes', '"\\x41\\n\\t\\r\\a\\b\\q\\"" \'\\\'\\n\'\r\n', [['A\n\t\r\x07\bq"', "'\\n"]]],
    ['of an invalid hex escape, only the backslash is dropped', '"\\xg1" "\\x4"\r\n', [['xg1', 'x4']]],
    ['both kinds in one stream', 'PING\r\n*1\r\n$4\r\nPING\r\nECHO a\r\n', [['PING'], ['PING'], ['ECHO', 'a']]],
  ];

  test.each(cases)('%s', (_name, bytes, commands) => {
    expect(parse([bytes])).toEqual({ commands, refusal: null });
    expect(parse(bytesOf(Buffer.from(bytes, 'latin1')))).toEqual({ commands, refusal: null });
  });

  test('chunks that are pushed without calling `next` are not lost', () => {
    const parser = new RespParser();
    for (const byte of bytesOf(encode([Buffer.from('ECHO'), Buffer.from('hello')]))) parser.push(byte);
    parser.push(Buffer.from('PING\r\n'));
    const commands: string[][] = [];
    expect(drain(parser, commands)).toBeNull();
    expect(commands).toEqual([['ECHO', 'hello'], ['PING']]);
    expect(parser.heldBytes).toBe(0);
  });
});

describe('properties', () => {
  const word = fc.uint8Array({ maxLength: 40 });
  const commandList = fc.array(fc.array(word, { minLength: 1, maxLength: 6 }), { maxLength: 6 });

  test('commands are the same however the bytes are split', async () => {
    await fc.assert(
      fc.property(commandList, fc.array(fc.nat({ max: 400 }), { maxLength: 8 }), (list, cuts) => {
        const bytes = Buffer.concat(list.map(encode));
        const borders = [0, ...cuts.map((cut) => cut % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
        const chunks = borders.slice(1).map((border, at) => bytes.subarray(borders[at], border));
        const expected = list.map((words) => words.map((bytes) => Buffer.from(bytes).toString('latin1')));
        expect(parse(chunks)).toEqual({ commands: expected, refusal: null });
        expect(parse(bytesOf(bytes))).toEqual({ commands: expected, refusal: null });
      }),
      { numRuns: 200 },
    );
  });

  test('random bytes never cause an exception, and give the same result at once and byte by byte', async () => {
    const piece = fc.oneof(
      fc.uint8Array({ maxLength: 12 }).map((bytes) => Buffer.from(bytes)),
      fc
        .constantFrom('*', '$', '\r\n', '\n', '*1\r\n', '*2\r\n$1\r\n', '$-1\r\n', '"', "'", '\\x', '*9999999999\r\n', 'PING\r\n')
        .map((text) => Buffer.from(text)),
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => {
        const bytes = Buffer.concat(pieces);
        expect(parse(bytesOf(bytes))).toEqual(parse([bytes]));
      }),
      { numRuns: 200 },
    );
  });
});

describe('errors are worded as in Redis', () => {
  const cases: readonly (readonly [string, string])[] = [
    ['*x\r\n', 'invalid multibulk length'],
    ['*\r\n', 'invalid multibulk length'],
    ['*01\r\n', 'invalid multibulk length'],
    ['*+1\r\n', 'invalid multibulk length'],
    ['*-0\r\n', 'invalid multibulk length'],
    [`*${ARGUMENTS_MAX + 1}\r\n`, 'invalid multibulk length'],
    ['*99999999999999999999\r\n', 'invalid multibulk length'],
    ['*1\r\nPING\r\n', "expected '$', got 'P'"],
    ['*1\r\n$x\r\n', 'invalid bulk length'],
    ['*1\r\n$-1\r\n', 'invalid bulk length'],
    [`*1\r\n$${DROPPED_BULK_BYTES_MAX + 1}\r\n`, 'invalid bulk length'],
    ['*1\r\n$1073741824\r\n', 'invalid bulk length'],
    ['SET "a\r\n', 'unbalanced quotes in request'],
    ['SET "a"b\r\n', 'unbalanced quotes in request'],
    ["SET 'a\r\n", 'unbalanced quotes in request'],
    ['x'.repeat(INLINE_BYTES_MAX + 1), 'too big inline request'],
    [`*${'1'.repeat(INLINE_BYTES_MAX + 1)}`, 'too big mbulk count string'],
    [`*1\r\n$${'1'.repeat(INLINE_BYTES_MAX + 1)}`, 'too big bulk count string'],
  ];

  test.each(cases)('%.30j', (bytes, reason) => {
    expect(parse([bytes])).toEqual({ commands: [], refusal: `Protocol error: ${reason}` });
  });

  test('after an error, the parser keeps its error and no memory', () => {
    const parser = new RespParser();
    expect(parse(['*x\r\n', 'PING\r\n'], parser)).toEqual({ commands: [], refusal: 'Protocol error: invalid multibulk length' });
    expect(parser.heldBytes).toBe(0);
  });

  test('commands before the error are returned first', () => {
    expect(parse(['PING\r\n*x\r\n'])).toEqual({ commands: [['PING']], refusal: 'Protocol error: invalid multibulk length' });
  });
});

describe('limits', () => {
  test('before authentication: at most ten arguments of 16 KiB', () => {
    const parser = new RespParser();
    parser.authenticated = false;
    expect(
      parse([encode(Array.from({ length: UNAUTHENTICATED_ARGUMENTS_MAX }, () => Buffer.from('x')))], parser).refusal,
    ).toBeNull();
    expect(parse([encode([Buffer.alloc(UNAUTHENTICATED_BULK_BYTES_MAX)])], parser).refusal).toBeNull();
    expect(parse([`*${UNAUTHENTICATED_ARGUMENTS_MAX + 1}\r\n`], parser).refusal).toBe(
      'Protocol error: unauthenticated multibulk length',
    );
    const other = new RespParser();
    other.authenticated = false;
    expect(parse([`*1\r\n$${UNAUTHENTICATED_BULK_BYTES_MAX + 1}\r\n`], other).refusal).toBe(
      'Protocol error: unauthenticated bulk length',
    );
  });

  test('before authentication: inline commands of at most ten words and 1 KiB', () => {
    const refusalOf = (line: string): string | null => {
      const parser = new RespParser();
      parser.authenticated = false;
      return parse([line], parser).refusal;
    };
    expect(refusalOf(`${'a '.repeat(UNAUTHENTICATED_ARGUMENTS_MAX)}\n`)).toBeNull();
    expect(refusalOf(`${'a '.repeat(UNAUTHENTICATED_ARGUMENTS_MAX + 1)}\n`)).toBe(
      'Protocol error: unauthenticated multibulk length',
    );
    expect(refusalOf(`${'a'.repeat(UNAUTHENTICATED_INLINE_BYTES_MAX)}\n`)).toBeNull();
    expect(refusalOf('a'.repeat(UNAUTHENTICATED_INLINE_BYTES_MAX + 1))).toBe('Protocol error: too big inline request');
  });

  test('the total size of many small arguments is limited', () => {
    const part = Buffer.alloc(4 * MIB);
    const frame = Buffer.concat([
      Buffer.from('*20\r\n'),
      ...Array.from({ length: 20 }, () => [Buffer.from(`$${part.length}\r\n`), part, Buffer.from('\r\n')]).flat(),
    ]);
    expect(parse([frame]).refusal).toBe(`Protocol error: a command takes more than ${FRAME_BYTES_MAX} bytes`);
  });

  test('arguments have an overhead: a million empty ones are too many', () => {
    const most = Math.floor(FRAME_BYTES_MAX / ARGUMENT_OVERHEAD_BYTES);
    const empties = (count: number): string => `*${count}\r\n${'$0\r\n\r\n'.repeat(count)}`;
    const fits = parse([empties(most)]);
    expect([fits.refusal, fits.commands[0]?.length]).toEqual([null, most]);
    expect(parse([empties(most + 1)])).toEqual({
      commands: [],
      refusal: `Protocol error: a command takes more than ${FRAME_BYTES_MAX} bytes`,
    });
  });

  test('an announced length allocates no memory before the bytes arrive', () => {
    const before = process.memoryUsage().arrayBuffers;
    const parsers = Array.from({ length: 50 }, () => {
      const parser = new RespParser();
      parse([`*1\r\n$${BULK_BYTES_MAX}\r\n`, 'x'], parser);
      return parser;
    });
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(MIB);
    expect(parsers.every((parser) => parser.heldBytes === 1)).toBe(true);
  });

  test('a large value in small chunks is copied only a linear number of times', () => {
    const length = 4 * MIB;
    const chunk = Buffer.alloc(512, 'x');
    const parser = new RespParser();
    // Every copy needs a newly allocated buffer, so allocations show how much was copied.
    const allocations = jest.spyOn(Buffer, 'allocUnsafeSlow');
    parser.push(Buffer.from(`*1\r\n$${length}\r\n`));
    for (let sent = 0; sent < length; sent += chunk.length) {
      expect(parser.next().ok).toBe(true);
      parser.push(chunk);
    }
    parser.push(Buffer.from('\r\n'));
    const whole = parser.next();
    expect(whole.ok && whole.value?.[0]?.length).toBe(length);
    const allocated = allocations.mock.calls.reduce((sum, [size]) => sum + size, 0);
    allocations.mockRestore();
    expect(allocated).toBeGreaterThanOrEqual(length);
    expect(allocated).toBeLessThan(4 * length);
  });
});

test('commands keep their order when more bytes arrive while earlier ones still wait', () => {
  const parser = new RespParser();
  const [first, second, third] = ['first', 'second', 'third'].map((word) => encode([Buffer.from(word)]));
  const commands: string[][] = [];
  const readOne = (): void => {
    const next = parser.next();
    if (next.ok && next.value) commands.push(next.value.map(String));
  };
  parser.push(first!);
  parser.push(second!);
  // The session reads one command, which uses up the first chunk, and then has to wait.
  readOne();
  parser.push(third!);
  drain(parser, commands);
  expect(commands).toEqual([['first'], ['second'], ['third']]);
});

describe('with room for long commands', () => {
  function parserWith(bytesMax: number): { readonly parser: RespParser; readonly room: { used: number; most: number } } {
    const parser = new RespParser();
    const room = { used: 0, most: 0 };
    parser.room = {
      reserve: (bytes) => {
        if (room.used + bytes > bytesMax) return false;
        room.used += bytes;
        room.most = Math.max(room.most, room.used);
        return true;
      },
      release: () => (room.used = 0),
    };
    return { parser, room };
  }

  function commandsOf(parser: RespParser, stream: Buffer, chunkBytes = 65_536): (Buffer[] | 'incomplete')[] {
    const commands: (Buffer[] | 'incomplete')[] = [];
    for (let at = 0; at < stream.length; at += chunkBytes) {
      parser.push(stream.subarray(at, at + chunkBytes));
      for (let words = parser.nextCommand(); words; words = parser.nextCommand())
        commands.push(parser.isIncomplete ? 'incomplete' : words);
    }
    return commands;
  }

  const PING = [Buffer.from('PING')];
  const manyWords = (count: number): Buffer => Buffer.from(`*${count}\r\n${'$1\r\nx\r\n'.repeat(count)}`);

  test.each([65_536, 64 * MIB])('a long argument has a buffer of its own, in chunks of %d bytes', (chunkBytes) => {
    const { parser, room } = parserWith(64 * MIB);
    const value = Buffer.alloc(40 * MIB, 'abcdefg');
    const [command, ping] = commandsOf(parser, Buffer.concat([encode([Buffer.from('ECHO'), value]), encode(PING)]), chunkBytes);
    const argument = Array.isArray(command) ? command[1] : undefined;
    expect([argument?.equals(value), argument?.byteOffset, argument?.buffer.byteLength]).toEqual([true, 0, value.length + 2]);
    expect(ping).toEqual(PING);
    expect(room).toEqual({ used: 0, most: 40 * MIB - FREE_COMMAND_BYTES + SPARE_ROOM_BYTES + 4 + 2 * ARGUMENT_ROOM_BYTES });
  });

  test.each([1000, 65_536, 64 * MIB])(
    'a command that has to wait for room is parsed afterwards, in chunks of %d bytes',
    (chunkBytes) => {
      const parser = new RespParser();
      let questions = 0;
      parser.room = { reserve: () => ((questions += 1) % 3 === 0 ? true : 'wait'), release: () => undefined };
      const words = [60_000, 9000, 300_000, 5, 2 * MIB, 1].map((bytes, at) => Buffer.alloc(bytes, `${at}abc`));
      const commands = commandsOf(parser, Buffer.concat([encode(words), encode(PING)]), chunkBytes);
      for (let turn = 0; turn < 20; turn += 1) commands.push(...[parser.nextCommand()].filter((command) => command !== null));
      expect(commands.map((command) => Buffer.concat(command as Buffer[]).toString())).toEqual([
        Buffer.concat(words).toString(),
        'PING',
      ]);
      expect(questions).toBeGreaterThanOrEqual(9);
    },
  );

  test('a command may have more than a million arguments', () => {
    const { parser, room } = parserWith(256 * MIB);
    expect(commandsOf(parser, manyWords(ARGUMENTS_MAX + 1)).map(({ length }) => length)).toEqual([ARGUMENTS_MAX + 1]);
    expect(room.used).toBe(0);
  });

  test.each([
    ['long arguments', encode([Buffer.alloc(2 * MIB), Buffer.alloc(2 * MIB), Buffer.alloc(1)])],
    ['many arguments', manyWords(50_000)],
  ])('a command with %s is discarded if the room is too small, and the next one is parsed', (_name, command) => {
    const { parser, room } = parserWith(2 * MIB);
    expect(commandsOf(parser, Buffer.concat([command, encode(PING)]))).toEqual(['incomplete', PING]);
    expect([room.most > 0, room.used, parser.heldBytes]).toEqual([true, 0, 0]);
  });

  test.each<[string, (parser: RespParser) => unknown]>([
    ['the connection closes', (parser) => parser.close()],
    ['the input is invalid', (parser) => commandsOf(parser, Buffer.alloc(2 * MIB + 20, '!\r\n'))],
  ])('the room is released when %s', (_name, end) => {
    const { parser, room } = parserWith(64 * MIB);
    commandsOf(parser, Buffer.from(`*2\r\n$${2 * MIB}\r\n`));
    expect(room.used).toBeGreaterThan(MIB);
    end(parser);
    expect(room.used).toBe(0);
  });

  test('the limits for arguments and for unauthenticated clients remain', () => {
    expect(parse([`*1\r\n$${512 * MIB + 1}\r\n`], parserWith(Infinity).parser).refusal).toMatch('invalid bulk length');
    expect(parse([`*${COMMAND_BYTES_MAX}\r\n`], parserWith(Infinity).parser).refusal).toMatch('invalid multibulk length');
    const { parser } = parserWith(Infinity);
    parser.authenticated = false;
    expect(parse([`*1\r\n$${MIB}\r\n`], parser).refusal).toMatch('unauthenticated bulk length');
  });
});
