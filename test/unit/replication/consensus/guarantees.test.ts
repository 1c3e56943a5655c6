/** Rule S22: each protocol states what it can lose or reorder, and the docs say the same. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { underLease } from '../../../../src/replication/consensus/guarantees.ts';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { isAsynchronous } from '../../../../src/base/protocol-name.ts';

const ALL = Object.entries(PROTOCOLS).map(([name, { guarantees }]) => ({ name, ...guarantees }));
const page = readFileSync('docs/how-it-works/guarantees.md', 'utf8');

describe('S22: every protocol that a resource can select', () => {
  test('declares its guarantees under its own name', () => {
    expect(ALL.filter(({ name, protocol }) => name !== protocol)).toEqual([]);
  });

  test.each(Object.entries(PROTOCOLS))('the operator knows whether %s is asynchronous', (name, protocol) => {
    expect(isAsynchronous(name)).toBe(protocol.isAsynchronous === true);
  });

  test.each(ALL)('$protocol states the assumption of a lease, unless it ignores the setting', (guarantees) => {
    const { assumes } = underLease(guarantees);
    expect(page.includes(`| assumes | ${assumes} |`)).toBe(!isAsynchronous(guarantees.protocol));
  });

  test.each(ALL)('the docs describe $protocol with the same guarantees', ({ protocol, canLose, ...promises }) => {
    const chapter = page.split(/^## /m).find((text) => text.split('\n')[0]!.split(/,? /).includes(protocol)) ?? '';
    for (const words of [promises.acknowledgement, promises.consistency, promises.duringPartition, ...canLose])
      expect(chapter).toContain(`| ${words} |`);
    expect(chapter.includes('| can lose | nothing that was acknowledged |')).toBe(canLose.length === 0);
  });
});
