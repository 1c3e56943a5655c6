/** Rule S17: a delete whose log entry names each element must fit into the working memory. */
import { expect, test } from '@jest/globals';
import { Pace } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { Driver, stateAt } from '../driver.ts';

function withWorkingMemory(bytes: number, lines: readonly string[]): Driver {
  const driver = new Driver(stateAt(5));
  for (const line of lines) driver.line(line);
  driver.state.superviseBy({ ...new Pace().supervisor, commandBytes: () => bytes }, Infinity);
  return driver;
}

test('LREM deletes as many as fit, or nothing', () => {
  const driver = withWorkingMemory(2400, [`RPUSH list${' x'.repeat(150)}`]);
  expect(driver.line('LREM list 0 x')).toMatch(/no memory to delete this many/);
  expect([driver.line('LREM list 100 x'), driver.line('LREM list 0 x')]).toEqual([':100', ':50']);
});

test('XGROUP DELCONSUMER needs no such memory if its group has no other pending entries', () => {
  const entries = Array.from({ length: 101 }, (_, at) => `XADD s ${at + 1}-0 f v`);
  const reads = ['XREADGROUP GROUP g many COUNT 100 STREAMS s >', 'XREADGROUP GROUP g one STREAMS s >'];
  const driver = withWorkingMemory(2400, [...entries, 'XGROUP CREATE s g 0', ...reads]);
  expect(driver.line('XGROUP DELCONSUMER s g many')).toMatch(/no memory to delete this many/);
  expect([driver.line('XGROUP DELCONSUMER s g one'), driver.line('XGROUP DELCONSUMER s g many')]).toEqual([':1', ':100']);
});
