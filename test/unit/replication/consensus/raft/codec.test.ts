import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { decodeConfiguration, encodeConfiguration } from '../../../../../src/replication/consensus/configuration.ts';
import type { Entry } from '../../../../../src/replication/consensus/core.ts';
import { decodeRaftMessage, writeRaftMessage, raftMessageLane } from '../../../../../src/replication/consensus/raft/codec.ts';
import type { RaftMessage } from '../../../../../src/replication/consensus/raft/messages.ts';
import { MalformedBytesError } from '../../../../../src/base/bytes.ts';
import { raftMessages } from '../../../../support/arbitrary.ts';
import { configurationOf, entry } from '../../../../support/raft-member.ts';
import { encodeMessage } from '../../../../support/encoded-message.ts';

const encodeRaftMessage = (message: RaftMessage): Buffer => encodeMessage({ write: writeRaftMessage }, message);

function appendOf(...entries: Entry[]): RaftMessage {
  return { type: 'append-request', term: 2, previous: { index: 4, term: 1 }, commit: 3, entries };
}

describe('encoding of Raft messages', () => {
  test('every message is decoded as it was encoded', async () => {
    await fc.assert(
      fc.property(raftMessages, (message) => expect(decodeRaftMessage(encodeRaftMessage(message))).toEqual(message)),
    );
  });

  test('for any bytes, the decoder throws nothing but MalformedBytesError and never reads past the end', async () => {
    const damaged = fc.tuple(raftMessages, fc.nat(), fc.nat(255), fc.boolean());
    await fc.assert(
      fc.property(damaged, ([message, at, value, cut]) => {
        const bytes = Buffer.from(encodeRaftMessage(message));
        bytes[at % bytes.length] = value;
        try {
          decodeRaftMessage(cut ? bytes.subarray(0, at % bytes.length) : bytes);
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedBytesError);
        }
      }),
      { numRuns: 500 },
    );
  });

  test('S16: an unknown version or type is rejected with an error that names it', () => {
    const bytes = encodeRaftMessage({ type: 'timeout-now', term: 3 });
    expect(() => decodeRaftMessage(Buffer.concat([Buffer.from([7]), bytes.subarray(1)]))).toThrow(/message version 7/);
    expect(() => decodeRaftMessage(Buffer.concat([bytes.subarray(0, 1), Buffer.from([99]), bytes.subarray(2)]))).toThrow(
      /type 99/,
    );
  });

  test.each<{ name: string; message: RaftMessage }>([
    { name: 'decreasing terms', message: appendOf(entry(5, 2), entry(6, 1)) },
    { name: 'an entry of a later term than the message', message: appendOf(entry(5, 3)) },
    { name: 'an invalid configuration', message: appendOf(entry(5, 1, 'junk', 'configuration')) },
    {
      name: 'a configuration of another index',
      message: appendOf({ ...entry(5, 1, '', 'configuration'), payload: encodeConfiguration(configurationOf([1], [], 9)) }),
    },
    {
      name: 'a position in a later term',
      message: { type: 'append-request', term: 2, previous: { index: 4, term: 8 }, commit: 0, entries: [] },
    },
  ])('an append with $name is malformed', ({ message }) => {
    expect(() => decodeRaftMessage(encodeRaftMessage(message))).toThrow(MalformedBytesError);
  });

  test('an impossible number of entries is rejected before memory is allocated; so are extra bytes', () => {
    const bytes = Buffer.from(encodeRaftMessage(appendOf()));
    bytes.writeUInt32LE(0xffff_ffff, bytes.length - 4);
    expect(() => decodeRaftMessage(bytes)).toThrow(/do not fit/);
    expect(() => decodeRaftMessage(Buffer.concat([encodeRaftMessage(appendOf()), Buffer.from([0])]))).toThrow(
      /unexpected bytes at the end/,
    );
  });

  test('a decoded entry does not share memory with the frame', () => {
    const bytes = encodeRaftMessage(appendOf(entry(5, 2, 'hello')));
    const message = decodeRaftMessage(bytes);
    bytes.fill(0);
    expect(message).toMatchObject({ entries: [{ payload: Buffer.from('hello') }] });
  });

  test('S18: entries use the bulk lane, everything else the control lane', () => {
    expect(raftMessageLane(appendOf(entry(5, 2)))).toBe('bulk');
    expect(raftMessageLane(appendOf())).toBe('control');
    expect(raftMessageLane({ type: 'heartbeat-request', term: 1, commit: 0, context: 0 })).toBe('control');
  });

  test('a configuration larger than the writer’s first buffer is decoded correctly', () => {
    const removed = Array.from({ length: 1024 }, (_, each) => ({ id: configurationOf([each]).members[0]!.id, index: each }));
    const configuration = { ...configurationOf([1, 2, 3], [4, 5], 77), removed };
    expect(decodeConfiguration(encodeConfiguration(configuration))).toEqual(configuration);
  });
});
