/** Commands in the status and in events must work as they are written, from any namespace and more than once. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

const commands = readdirSync('src/operator', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .flatMap((file) => readFileSync(`src/operator/${file}`, 'utf8').split('\n'))
  .filter((line) => !/^\s*(\/\/|\/?\*)/.test(line))
  .flatMap((line) => line.split('kubectl ').slice(1));

test('each command names its namespace, unless it concerns nodes or volumes', () => {
  expect(commands.length).toBeGreaterThan(15);
  expect(commands.filter((command) => !/(^| )-n \$\{|^\w+ (nodes|pv) /.test(command))).toEqual([]);
});

test('each command that sets an annotation overwrites it', () => {
  expect(commands.filter((command) => /annotate .*\}=/.test(command) && !command.includes('--overwrite'))).toEqual([]);
});
