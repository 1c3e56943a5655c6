/** Tables are laid out as by `kubectl get`. Integration tests compare the complete output with kubectl's. */
import { expect, test } from '@jest/globals';
import { TableText } from '../../../../../src/tools/inspect/view/server-table.ts';

const columnDefinitions = [
  { name: 'Name', priority: 0 },
  { name: 'Ready', priority: 0 },
  { name: 'Node', priority: 1 },
];
const options = { isWide: false, showsNamespace: false, namePrefix: '', hidesHeader: false };
const row = (...cells: readonly unknown[]) => ({ cells, object: { metadata: { namespace: 'shop', name: 'a' } } });

test('extra columns are shown only with -o wide', () => {
  const table = { columnDefinitions, rows: [row('a', 1, 'n1')] };
  expect(new TableText(options).lines(table)).toEqual(['NAME   READY', 'a      1']);
  expect(new TableText({ ...options, isWide: true }).lines(table)).toEqual(['NAME   READY   NODE', 'a      1       n1']);
});

test('the namespace and the type come first', () => {
  const lines = new TableText({ ...options, showsNamespace: true, namePrefix: 'pod/' }).lines({
    columnDefinitions,
    rows: [row('a', 1)],
  });
  expect(lines).toEqual(['NAMESPACE   NAME    READY', 'shop        pod/a   1']);
});

test('rows of a later table have no header and align with earlier rows', () => {
  const table = new TableText(options);
  table.lines({ columnDefinitions, rows: [row('a-long-name', '1/1')] });
  expect(table.lines({ columnDefinitions: null, rows: [row('b', '0/1')] })).toEqual(['b             0/1']);
});

test('missing values are empty, and only the first line of a text is shown', () => {
  const lines = new TableText({ ...options, hidesHeader: true }).lines({
    columnDefinitions,
    rows: [row('a', null), row('b', 'x\ny')],
  });
  expect(lines).toEqual(['a     ', 'b     x...']);
});
