/** Slots move under load from plain clients and cluster clients, without faults. A run fails if any client gets an error. */
import { beforeAll, describe, expect, test } from '@jest/globals';
import { PROTOCOLS } from '../../../src/replication/consensus/protocols.ts';
import { present } from '../../../src/base/assert.ts';
import { missingIn, runCases } from './run-cases.ts';
import type { CaseReport } from './run.ts';

const COMMANDS = ['GET', 'SET', 'MSET', 'MGET', 'WATCH', 'EXEC', 'BLPOP', 'RPUSH'];

let reports: readonly CaseReport[] = [];

beforeAll(async () => {
  reports = await runCases('^calm/(move|flood|(cancel.*|resize)/Raft)');
});

function passed(name: string): CaseReport {
  const report = present(
    reports.find((each) => each.name === `calm/${name}`),
    'the case has run',
  );
  expect(report.failure).toBeNull();
  return report;
}

describe.each(Object.keys(PROTOCOLS))('with %s', (protocol) => {
  test('half of all slots move without an error or a lost write, and without throttling', () => {
    const report = passed(`move/${protocol}`);
    const commands = COMMANDS.flatMap((name) => [`client ${name}`, `cluster ${name}`]);
    expect(missingIn([report], [...commands, 'redirections', 'queues: elements delivered', 'completed'])).toEqual([]);
    expect(report.counts['step throttle']).toBeUndefined();
  });

  test('a move that cannot catch up is throttled, and completes without an error', () => {
    expect(passed(`flood/${protocol}`).counts).toMatchObject({ 'step throttle': 1, completed: 1 });
  });
});

test.each([
  ['before the seal is rolled back', 'second-chunk', { 'step cancel-before-seal': 1, 'rolled back': 1 }],
  ['after the seal is rolled back by the target', 'seal', { 'step refuse': 1, 'rolled back': 1 }],
  ['while the target takes over completes', 'take-over', { 'step cancel-during-take-over': 1, completed: 1 }],
])('a move that is cancelled %s, without an error', (_, step, counts) => {
  expect(passed(`cancel-at-${step}/Raft`).counts).toMatchObject(counts);
});

test('the planner grows a cluster to three shards and shrinks it to two, without an error', () => {
  expect(passed('resize/Raft').counts['slots-moved']).toBeGreaterThanOrEqual(4);
});
