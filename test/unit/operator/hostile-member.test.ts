/** A member that an attacker controls must not harm anything outside of its own cluster (docs/security.md). */
import { expect, test } from '@jest/globals';
import { archiverReport } from '../../../src/api/archiver-calls.ts';
import { readNodeStatus } from '../../../src/api/node-status.ts';
import { FILE_USERS_MAX } from '../../../src/api/users/users-file.ts';
import { MEMBERS_MAX, REMOVALS_MAX } from '../../../src/replication/consensus/core.ts';
import { NODE_CALL_LIMITS, refusalFrom } from '../../../src/operator/observe/http-node-client.ts';
import { healthy, idOf, leaderOf, nameOf, nodeStatus, planOf, voter } from '../../support/operator-observation.ts';

const many = <Item>(length: number, item: Item): Item[] => Array.from({ length }, () => item);

test.each([
  [4, [5]],
  [MEMBERS_MAX, []],
  [999_999, []],
])('a leader that lists a member with the ordinal %d makes the operator scale to %j', (ordinal, expected) => {
  const members = [voter(0), voter(1), voter(2), { ...voter(3), name: nameOf(ordinal) }];
  const { steps } = planOf({ ...healthy(3), leader: leaderOf({ ordinal: 0, members }) });
  expect(steps.flatMap((step) => (step.type === 'apply-stateful-set' ? [step.replicas] : []))).toEqual(expected);
});

test.each([200, 20_000])('a status with %d invalid items causes one error, not one for each', (length) => {
  const read = readNodeStatus({ ...nodeStatus(0), writeGaps: many(length, {}) });
  expect(read.ok ? 0 : read.reason.match(/writeGaps/g)?.length).toBe(1);
});

test('a report of an archiver causes one error for each invalid list', () => {
  const report = { task: 'archive', problem: null, backups: many(1000, {}), recoverable: { gaps: many(1000, 0) } };
  expect(archiverReport.safeParse(report).error?.issues.length).toBe(2);
});

test('the largest status of an honest member is accepted', () => {
  const members = many(MEMBERS_MAX, voter(0));
  const removed = many(REMOVALS_MAX, { id: idOf(1), index: Number.MAX_SAFE_INTEGER });
  const users = { loaded: many(FILE_USERS_MAX + 1, { name: 'n'.repeat(64), revision: 'r'.repeat(64) }), error: null };
  const status = nodeStatus(0, { replication: leaderOf({ ordinal: 0, members, removed }).replication, users });
  expect(readNodeStatus(status)).toEqual({ ok: true, value: status });
  expect(JSON.stringify(status).length).toBeLessThan(NODE_CALL_LIMITS.answerBytesMax);
});

test('texts of a member cannot control a terminal or flood a log', () => {
  const message = `\u001b]52;c;ZWNobw==\u0007${'x'.repeat(100_000)}`;
  for (const read of [
    readNodeStatus(nodeStatus(0, { halt: { reason: 'LogCorrupt', message, needsReplacement: false } })),
    refusalFrom(409, { code: 'busy', message, leader: null }),
    refusalFrom(500, message),
  ]) {
    expect(JSON.stringify(read).length).toBeLessThan(10_000);
    expect(JSON.stringify(read)).toContain(' ]52;c;ZWNobw== x');
  }
});
