/** How `quorate` parses its command line. commander does the parsing; these tests cover our configuration of it and our additions. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { describe, expect, test } from '@jest/globals';
import { CommandError, EXIT_NOT_FOUND, UsageError } from '../../../../src/system/command.ts';
import type { CommandContext } from '../../../../src/system/command.ts';
import { quorateProgram } from '../../../../src/tools/cli/commands.ts';
import { createProgram } from '../../../../src/tools/cli/run.ts';
import { Collected, runProgram, runQuorate } from '../../../support/command-line.ts';
import { devProgram } from '../../../../src/devcluster/commands.ts';

describe('invalid arguments: exit code 2, and an error that names them', () => {
  test.each([
    [[], 'Usage: quorate'],
    [['sttus'], 'Did you mean status?'],
    [['zebra'], "unknown command 'zebra'"],
    [['snapshot'], 'inspect'],
    [['snapshot', 'sve'], 'Did you mean save?'],
    [['promote'], 'MEMBER'],
    [['help', 'sttus'], 'did you mean status?'],
    [['help', 'snapshot', 'sve'], 'did you mean save?'],
    [['status', '--wtch'], 'Did you mean --watch?'],
    [['status', '-o', 'xml'], 'Allowed choices are json, yaml'],
    [['status', '--output'], '--output <FORMAT>'],
    [['recover', '--data', ''], '--data <FOLDER...>'],
    [['-n', 'shop', 'version'], '--namespace'],
    [['version', 'now'], 'too many arguments'],
    [['restart', 'orders', '--timeout', '0'], 'Expected a whole number from 1'],
    [['snapshot', 'save', '--out', 'f'], '--address <HOST:PORT...>'],
    [['status', '-A', 'orders'], '--all-namespaces'],
  ])('%j', async (words, part) => {
    const { code, out, err } = await runQuorate(words);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(part);
  });
});

test.each([
  ['an error', new Error('the disk is gone'), { code: 1, err: 'error: the disk is gone\n' }],
  ['an error with a code', new CommandError(EXIT_NOT_FOUND, 'no such cluster'), { code: 3, err: 'error: no such cluster\n' }],
  ['a code alone', new CommandError(EXIT_NOT_FOUND), { code: 3, err: '' }],
  ['wrong usage', new UsageError('no name'), { code: 2, err: 'error: no name\nAdd --help to see the usage.\n' }],
])('a command that throws %s', async (_, error, expected) => {
  const create = (context: CommandContext): CommandUnknownOpts => {
    const program = createProgram('test', context);
    return program.action(() => {
      throw error;
    });
  };
  expect(await runProgram(create, [])).toEqual({ ...expected, out: '' });
});

describe('options have the same syntax as in kubectl', () => {
  test.each([
    [['status', '-n', 'shop']],
    [['status', '-nshop']],
    [['status', '-n=shop']],
    [['status', '--namespace=shop']],
    [['-n', 'shop', 'status']],
    [['-n=shop', 'status', '-o=json']],
  ])('%j', async (words) => {
    const seen: unknown[] = [];
    const { code, err } = await runProgram((context) => {
      const program = quorateProgram('quorate', context);
      const status = program.commands.find((command) => command.name() === 'status');
      status?.action((...given) => void seen.push(given[1]));
      return program;
    }, words);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(seen).toEqual([expect.objectContaining({ namespace: 'shop' })]);
  });
});

/** Lists every visible command, as the words that select it. */
function commandsBelow(command: CommandUnknownOpts, words: readonly string[] = []): readonly (readonly string[])[] {
  const below = command.createHelp().visibleCommands(command);
  return [
    words,
    ...below.filter((each) => each.name() !== 'help').flatMap((each) => commandsBelow(each, [...words, each.name()])),
  ];
}

describe('help', () => {
  const [stdin, stdout, stderr] = [process.stdin, new Collected(), new Collected()];
  const context = { env: {}, stdin, stdout, stderr };
  const quorate = (each: CommandContext): CommandUnknownOpts => quorateProgram('quorate', each);

  test.each([
    ...commandsBelow(quorate(context)).map((words) => ['quorate', words.join(' '), quorate] as const),
    ...commandsBelow(devProgram(context)).map((words) => ['quorate-dev', words.join(' '), devProgram] as const),
  ])('%s %s --help fits a terminal and is printed to stdout, with exit code 0', async (name, words, create) => {
    const { code, out, err } = await runProgram(create, [...words.split(' ').filter((word) => word !== ''), '--help']);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toContain(`Usage: ${[name, words].join(' ').trim()}`);
    expect(out.split('\n').filter((line) => line.length > 100)).toEqual([]);
  });

  test('`help` supports nested commands', async () => {
    const { code, out } = await runQuorate(['help', 'snapshot', 'save']);
    expect(code).toBe(0);
    expect(out).toContain('Usage: quorate snapshot save');
    expect(out).toMatch(/--out <FILE> .*\(required\)/);
  });

  test('as a kubectl plugin, help lists only the commands for a cluster, but all work', async () => {
    const { code, out } = await runQuorate(['help'], { program: 'kubectl quorate' });
    expect(code).toBe(0);
    expect(out).toContain('Usage: kubectl quorate');
    expect(out).toMatch(/^ {2}status /m);
    expect(out).not.toMatch(/^ {2}operator /m);
    expect((await runQuorate(['snapshot', '--help'], { program: 'kubectl quorate' })).out).toMatch(/^ {2}restore /m);
  });
});
