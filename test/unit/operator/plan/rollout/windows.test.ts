import { describe, expect, test } from '@jest/globals';
import { defaultSpec } from '../../../../../src/api/storage-cluster.ts';
import type { StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
import { windowGate } from '../../../../../src/operator/plan/rollout/windows.ts';
import { gatesOf, healthy, nameOf, NOW_MS, podOf, statefulSetOf, stepsOf } from '../../../../support/operator-observation.ts';

type Windows = NonNullable<StorageClusterSpecInput['maintenanceWindows']>;

/** When the next window opens, `open`, or what is wrong. */
function stateAt(time: string, maintenanceWindows: Windows): string {
  const closed = windowGate(defaultSpec({ maintenanceWindows }), 'member', Date.parse(time));
  return closed === null ? 'open' : (/opens at (\S+)\.$/.exec(closed.message)?.[1] ?? `${closed.gate}: ${closed.message}`);
}

describe('a window', () => {
  const saturday = { schedule: '0 23 * * SAT', timeZone: 'Europe/Berlin', durationMinutes: 180 };

  test.each([
    ['is closed a second before it begins', '2027-01-02T21:59:59Z', '2027-01-02T22:00:00Z'],
    ['is open when it begins', '2027-01-02T22:00:00Z', 'open'],
    ['is open after midnight', '2027-01-03T00:59:59Z', 'open'],
    ['is closed when it ends', '2027-01-03T01:00:00Z', '2027-01-09T22:00:00Z'],
    ['follows daylight saving time', '2027-03-29T00:00:00Z', '2027-04-03T21:00:00Z'],
  ])('%s', (_, time, expected) => {
    expect(stateAt(time, [saturday])).toBe(expected);
  });

  test('opens on a day whose clocks skip its time', () => {
    const skipped = { schedule: '30 2 * * SUN', timeZone: 'Europe/Berlin', durationMinutes: 60 };
    expect(stateAt('2027-03-27T12:00:00Z', [skipped])).toMatch(/^2027-03-28T/);
  });

  test.each([
    ['0 2 */1 * SAT', '09'],
    ['0 2 ? * SAT', '09'],
    ['0 2 20 * */1', '20'],
    ['0 2 */2 * SAT', '05'],
  ])('with the schedule %s opens on the same day as a CronJob', (schedule, day) => {
    expect(stateAt('2027-01-03T12:00:00Z', [{ schedule, durationMinutes: 60 }])).toBe(`2027-01-${day}T02:00:00Z`);
  });

  test('of several, the earliest counts, and without any nothing waits', () => {
    const daily = { schedule: '0 4 * * *', durationMinutes: 10 };
    expect(stateAt('2027-01-01T12:00:00Z', [saturday, daily])).toBe('2027-01-02T04:00:00Z');
    expect(stateAt('2027-01-02T04:05:00Z', [saturday, daily])).toBe('open');
    expect(stateAt('2027-01-01T12:00:00Z', [])).toBe('open');
  });

  test.each([
    [{ schedule: 'Saturday' }, 'spec.maintenanceWindows[1].schedule must have five fields'],
    [{ schedule: '0 25 * * *' }, 'spec.maintenanceWindows[1].schedule is invalid'],
    [{ schedule: '0 0 30 2 *' }, 'never occurs'],
    [{ timeZone: 'Berlin' }, 'spec.maintenanceWindows[1].timeZone must be a name'],
  ])('with the mistake %j is named', (mistake, message) => {
    const state = stateAt('2027-01-02T22:00:00Z', [saturday, { ...saturday, ...mistake }]);
    expect(state).toMatch(/^ValidWindows: /);
    expect(state).toContain(message);
  });
});

describe('outside of the windows', () => {
  const closed = {
    maintenanceWindows: [{ schedule: `0 ${(new Date(NOW_MS).getUTCHours() + 2) % 24} * * *`, durationMinutes: 5 }],
  };
  const old = (ordinal: number) => ({ pod: podOf(ordinal, { revision: 'old' }) });

  test('no healthy member restarts', () => {
    expect(stepsOf(healthy(3, {}, old))).toEqual([`evict-pod ${nameOf(2)} pod-2`]);
    expect(stepsOf(healthy(3, closed, old))).toEqual([]);
    expect(gatesOf(healthy(3, closed, old))).toEqual(['MaintenanceWindow']);
  });

  test('a canary is still rolled back', () => {
    const rolledBack = { generation: 2, member: nameOf(2), reason: 'it has not caught up' };
    const observation = healthy(3, closed, (ordinal) => (ordinal === 2 ? old(ordinal) : {}));
    expect(stepsOf({ ...observation, statefulSet: statefulSetOf(3, { rolledBack }) })).toEqual([`evict-pod ${nameOf(2)} pod-2`]);
  });
});
