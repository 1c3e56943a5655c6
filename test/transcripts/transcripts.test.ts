/** Checks that the transcripts match the behaviour of the protocol cores. `make generate` updates them. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import type { AnyMessage } from '../support/promises.ts';
import { readTranscripts } from './files.ts';
import type { Happening } from './happenings.ts';
import { PAGES, redraw } from './page.ts';
import { play } from './transcript.ts';

const files = readTranscripts();
const TRANSCRIPTS_MIN = 30;

test.each(files)('$protocol: $name', (file) => {
  expect(play(file).text).toBe(file.text);
});

test.each(PAGES)('the diagrams in %s match the transcripts', (path) => {
  const page = readFileSync(path, 'utf8');
  expect(redraw(page, files)).toBe(page);
});

test('a transcript has the same events on every run', () => {
  for (const file of files) expect(play(file)).toEqual(play(file));
});

describe('together, the transcripts contain', () => {
  const played = files.map(play);
  const happenings: Happening[] = played.flatMap(({ recorded }) => recorded.map(({ happening }) => happening));

  test(`at least ${TRANSCRIPTS_MIN} cases with different titles`, () => {
    expect(files.length).toBeGreaterThanOrEqual(TRANSCRIPTS_MIN);
    expect(new Set(played.map(({ title }) => title)).size).toBe(files.length);
  });

  test('every message between members', () => {
    const types: Record<AnyMessage['type'], true> = {
      'pre-vote-request': true,
      'pre-vote-response': true,
      'vote-request': true,
      'vote-response': true,
      'append-request': true,
      'append-response': true,
      'heartbeat-request': true,
      'heartbeat-response': true,
      'timeout-now': true,
      poll: true,
      'poll-answer': true,
      prepare: true,
      promise: true,
      accept: true,
      accepted: true,
      heartbeat: true,
      'heartbeat-answer': true,
      chosen: true,
      'take-over': true,
      outdated: true,
      notification: true,
      'new-epoch': true,
      'epoch-accepted': true,
      join: true,
      synchronize: true,
      proposal: true,
      acknowledgement: true,
      commit: true,
      ping: true,
      pong: true,
      'hand-over': true,
      'newer-epoch': true,
      'failover-inquiry': true,
      'failover-report': true,
      'failover-order': true,
      'failover-claim': true,
      'failover-support': true,
      'primary-ping': true,
      'replica-pong': true,
      stream: true,
      received: true,
      resync: true,
      'old-epoch': true,
    };
    const arrived = happenings.flatMap((each) => (each.type === 'arrival' ? [each.parcel] : []));
    const seen = new Set(arrived.flatMap((parcel) => (parcel.type === 'message' ? [parcel.message.type] : [])));
    expect([...seen].sort()).toEqual(Object.keys(types).sort());
    expect(arrived.some(({ type }) => type === 'snapshot')).toBe(true);
  });

  test('every event of a member', () => {
    const types: Record<Happening['type'], true> = {
      ask: true,
      arrival: true,
      loss: true,
      role: true,
      write: true,
      durable: true,
      send: true,
      commit: true,
      install: true,
      answer: true,
      crash: true,
      restart: true,
      rollback: true,
      'apply-early': true,
    };
    expect([...new Set(happenings.map(({ type }) => type))].sort()).toEqual(Object.keys(types).sort());
  });
});

describe('the error for an invalid script names the line', () => {
  test.each([
    ['an unknown verb', 'members 1\nshout 1', 'line 3, "shout 1": Error: unknown command: shout'],
    ['an unknown member', 'members 1\ntick 2', 'there is a member 2'],
    ['a step before `members`', 'tick 1', 'a transcript begins with `members`'],
    ['an unknown option', 'members 1 patience=3', 'there is no option patience'],
    ['a word instead of a number', 'members 1\ntick one', 'expected a number (got one)'],
    ['a delivery without messages in flight', 'members 1 2\ndeliver 1 2', 'no such message in flight'],
  ])('%s', (_, script, message) => {
    expect(() => play({ protocol: 'Raft', name: 'story', text: `# A title\n${script}` })).toThrow(message);
  });

  test('a case without a title is rejected', () => {
    expect(() => play({ protocol: 'Raft', name: 'story', text: 'members 1' })).toThrow('a transcript begins with its title');
  });
});
