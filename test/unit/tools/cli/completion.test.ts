import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { quorateProgram } from '../../../../src/tools/cli/commands.ts';
import { completionOf } from '../../../../src/tools/cli/completion/candidates.ts';
import { COMPLETION_SCRIPTS } from '../../../../src/tools/cli/completion/scripts.ts';
import { invocationOf } from '../../../../src/tools/cli/invocation.ts';
import { Collected, runQuorate } from '../../../support/command-line.ts';

/** Completions of `quorate` for these words, without any lookups. */
function offered(...typed: string[]) {
  const [stdin, stdout, stderr] = [new PassThrough(), new Collected(), new Collected()];
  return completionOf(quorateProgram('quorate', { env: {}, stdin, stdout, stderr }), typed);
}

async function wordsFor(...typed: string[]): Promise<readonly string[]> {
  const { out } = await runQuorate(['__complete', ...typed], { env: { HOME: '/nowhere' } });
  return out
    .trim()
    .split('\n')
    .map((line) => line.replace(/\t.*/, ''));
}

describe('candidates at the cursor', () => {
  test.each([
    [['sta'], ['status', ':4']],
    [['re'], ['restart', 'restore', 'restore-in-place', 'recover', 'remove-member', ':4']],
    [
      ['snapshot', ''],
      ['save', 'inspect', 'restore', ':4'],
    ],
    [
      ['status', '--al'],
      ['--all-namespaces', ':4'],
    ],
    [
      ['help', 'mem'],
      ['members', ':4'],
    ],
    [
      ['help', 'snapshot', 's'],
      ['save', ':4'],
    ],
    [['status', '-w', '--wat'], [':4']],
    [
      ['status', '-o', ''],
      ['json', 'yaml', ':4'],
    ],
    [
      ['-n', 'shop', 'sta'],
      ['status', ':4'],
    ],
    [
      ['status', '--output', '=', 'y'],
      ['yaml', ':4'],
    ],
    [
      ['completion', 'z'],
      ['zsh', ':4'],
    ],
    // The shell completes file names.
    [['status', '--kubeconfig', ''], [':0']],
    [['promote', 'a', ''], [':4']],
    // Arguments of a Redis command have no completions.
    [['connect', 'orders', 'SET', ''], [':4']],
    [['cli', 'GET', '-'], [':4']],
    [['nothing', ''], [':4']],
    [['status', '--nothing', ''], [':4']],
  ])('%j', async (typed, expected) => {
    expect(await wordsFor(...typed)).toEqual(expected);
  });

  test('internal commands are not offered', async () => {
    const words = await wordsFor('');
    expect(words).toContain('operator');
    expect(words).not.toContain('__complete');
  });

  test.each([
    ['MEMBER', ['promote', '']],
    ['CLUSTER', ['explain', '-w', '']],
    ['TARGET', ['logs', '--tail', '5', '']],
    ['NAMESPACE', ['logs', '-n', '']],
    ['CONTEXT', ['logs', '--context', '']],
  ])('names are looked up: %s', (what, typed) => {
    expect(offered(...typed)).toMatchObject({ type: 'lookup', what });
  });

  test('names are looked up in the cluster and namespace of the preceding options', () => {
    const access = { namespace: 'shop', context: 'there' };
    expect(offered('-n', 'shop', 'logs', '--context=there', '')).toMatchObject({ access });
  });

  test('completion never prints errors: without a kubeconfig there are no candidates', async () => {
    expect(await runQuorate(['__complete', 'promote', ''], { env: { HOME: '/nowhere' } })).toEqual({
      code: 0,
      out: ':4\n',
      err: '',
    });
  });
});

test.each([
  ['/usr/local/bin/quorate', 'quorate', ['status']],
  ['/usr/local/bin/kubectl-quorate', 'kubectl quorate', ['status']],
  ['C:/tools/kubectl-quorate.cjs', 'kubectl quorate', ['status']],
  ['/usr/local/bin/kubectl_complete-quorate', 'kubectl quorate', ['__complete', 'status']],
  ['/opt/dist/quorate.cjs', 'quorate', ['status']],
])('called as %s, the program is `%s`', (file, program, words) => {
  expect(invocationOf(file, ['status'])).toEqual({ program, words });
});

describe('the bash script', () => {
  test('is valid', () => {
    execFileSync('bash', ['-n'], { input: COMPLETION_SCRIPTS.bash });
  });

  test('asks the program for candidates, filters them, and lets the shell complete files', () => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-completion-'));
    try {
      // A fake program that records its arguments and replies like the real one.
      const program = join(folder, 'quorate');
      const asked = join(folder, 'asked');
      writeFileSync(
        program,
        `#!/bin/bash\nprintf '<%s>' "$@" > ${asked}\nif [[ $2 == files ]]; then echo :0; else printf 'status\\tshow\\nstop\\n:4\\n'; fi\n`,
      );
      chmodSync(program, 0o755);
      writeFileSync(join(folder, 'a file'), '');
      const reply = (words: string, index: number): string =>
        execFileSync(
          'bash',
          [
            '-c',
            `${COMPLETION_SCRIPTS.bash}\nCOMP_WORDS=(${words}); COMP_CWORD=${index}; _quorate_complete; printf '<%s>' "\${COMPREPLY[@]}"`,
          ],
          {
            cwd: folder,
            encoding: 'utf8',
          },
        );
      expect(reply(`${program} sta`, 1)).toBe('<status>');
      expect(execFileSync('cat', [asked], { encoding: 'utf8' })).toBe('<__complete><sta>');
      expect(reply(`${program} ''`, 1)).toBe('<status><stop>');
      expect(execFileSync('cat', [asked], { encoding: 'utf8' })).toBe('<__complete><>');
      expect(reply(`${program} files 'a f'`, 2)).toBe('<a file>');
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});

test('each supported shell has a script; others get an error', async () => {
  for (const shell of ['bash', 'zsh', 'fish']) {
    const { code, out } = await runQuorate(['completion', shell]);
    expect(code).toBe(0);
    expect(out).toContain('__complete');
  }
  const { code, err } = await runQuorate(['completion', 'csh']);
  expect(code).toBe(2);
  expect(err).toContain('bash, zsh, fish');
});
