import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';

const listed = readFileSync('.ci/long-tests', 'utf8').match(/^test\/.*/gm) ?? [];

test('the list of CI names files that exist, among them all crash tests of the engine', () => {
  const files = execFileSync('find', ['test', '-name', '*.long.test.ts'], { encoding: 'utf8' }).split('\n');
  const engine = files.filter((file) =>
    /^test\/unit\/(storage\/pages|replication\/log)\/|power-loss|durability|cli\/kills/.test(file),
  );
  expect(engine.length).toBeGreaterThan(5);
  expect(listed).toEqual(expect.arrayContaining(engine));
  expect(listed.filter((file) => !existsSync(file))).toEqual([]);
});

test('CI adds the long tests that are new or have changed, but not those that have only moved', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'quorate-ci-'));
  const git = (...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@invalid', ...words], { cwd });
  const write = (name: string, from: string, line: string) =>
    writeFileSync(join(cwd, 'test', name), `import { a } from '${from}';\n${`${line}\n`.repeat(20)}`);
  const commit = () => [git('add', '.'), git('commit', '--message=commit')];
  try {
    git('init', '--quiet');
    mkdirSync(join(cwd, 'test'));
    for (const name of ['same', 'changed', 'moved', 'deleted']) write(`${name}.long.test.ts`, './a.ts', name);
    commit();
    renameSync(join(cwd, 'test/moved.long.test.ts'), join(cwd, 'test/elsewhere.long.test.ts'));
    rmSync(join(cwd, 'test/deleted.long.test.ts'));
    write('elsewhere.long.test.ts', '../a.ts', 'moved');
    for (const name of ['changed.long.test.ts', 'new.long.test.ts', 'quick.test.ts']) write(name, './a.ts', `${name} now`);
    commit();
    expect(execFileSync(resolve('.ci/changed-tests.sh'), ['HEAD~'], { cwd, encoding: 'utf8' })).toBe(
      'test/changed.long.test.ts\ntest/new.long.test.ts\n',
    );
  } finally {
    rmSync(cwd, { recursive: true });
  }
});
