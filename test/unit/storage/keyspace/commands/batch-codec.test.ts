import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  BATCH_FORMAT_VERSION,
  decodeBatch,
  encodeBatch,
  encodedBatchBytes,
  originsIn,
  writeSingleBatch,
} from '../../../../../src/storage/keyspace/commands/batch-codec.ts';
import { prepareCommand } from '../../../../../src/interfaces/redis/command-table.ts';
import { ByteWriter, joinParts, MalformedBytesError, PartsWriter, SHARED_BYTES_MIN } from '../../../../../src/base/bytes.ts';
import { batches } from '../../../../support/arbitrary.ts';
import { commandOf } from '../../../../support/commands.ts';
import { CATALOG } from '../../../../../src/catalog.ts';

describe('encoding batches', () => {
  test('a decoded batch equals the original, and its length was computed correctly', async () => {
    await fc.assert(
      fc.property(batches, (value) => {
        const bytes = encodeBatch(value);
        expect(bytes.length).toBe(encodedBatchBytes(value));
        expect(decodeBatch(bytes, CATALOG)).toEqual(value);
      }),
    );
  });

  test('S16: the bytes of a batch stay the same, including the positions of its keys', () => {
    const transaction = { type: 'transaction', watches: [], commands: [commandOf('INCR', 'n')] } as const;
    const operations = [commandOf('SET', 'key', 'value'), { type: 'tick' }, transaction] as const;
    expect(encodeBatch({ timeMs: 1000, dataBytesMax: 2000, operations }).toString('hex')).toBe(
      '03e8030000000000d00700000000000300000033000200000057374591edc300030000006b65790500000076616c7565' +
        '0200010000000000010000002200010000009681c910a33500010000006e',
    );
  });

  test('an entry of an earlier release names the operations that a member forwarded', () => {
    const batch = { timeMs: 1, dataBytesMax: 2, operations: [{ type: 'tick' }, { type: 'tick' }] } as const;
    const origins = [{ member: 'a'.repeat(16), request: 5, position: 1 }];
    const [header, logged] = ['04010000000000000200000000000002000000', '010000000100000005000000000000aaaaaaaaaaaaaaaa'];
    const bytes = Buffer.from(`${header}${logged}02000200`, 'hex');
    expect(decodeBatch(bytes, CATALOG)).toEqual(batch);
    expect(originsIn(bytes)).toEqual(origins);
    expect(originsIn(encodeBatch(batch))).toEqual([]);
  });

  test('the format version comes first, and the error for an unknown one names it', () => {
    const bytes = encodeBatch({ timeMs: 1, operations: [] });
    expect(bytes[0]).toBe(BATCH_FORMAT_VERSION);
    bytes[0] = 77;
    expect(() => decodeBatch(bytes, CATALOG)).toThrow('batch format 77');
  });

  test('bytes that are truncated, too long or random throw only the typed error', async () => {
    await fc.assert(
      fc.property(batches, fc.nat(), fc.nat(255), (value, at, replacement) => {
        const bytes = encodeBatch(value);
        expect(() => decodeBatch(bytes.subarray(0, at % bytes.length), CATALOG)).toThrow(MalformedBytesError);
        expect(() => decodeBatch(Buffer.concat([bytes, Buffer.of(0)]), CATALOG)).toThrow(MalformedBytesError);
        bytes[at % bytes.length] = replacement;
        try {
          decodeBatch(bytes, CATALOG);
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedBytesError);
        }
      }),
    );
  });

  test('an impossible count allocates no memory', () => {
    const bytes = Buffer.concat([encodeBatch({ timeMs: 0, operations: [] }).subarray(0, 15), Buffer.of(255, 255, 255, 255)]);
    expect(() => decodeBatch(bytes, CATALOG)).toThrow('a batch is too short for 4294967295 items');
  });
});

test('an operation with long arguments is written like its batch, without a copy of them', () => {
  const long = Buffer.alloc(SHARED_BYTES_MIN, 'abc');
  const command = prepareCommand([Buffer.from('MSET'), Buffer.from('a'), long, Buffer.from('b'), long], 1);
  if (command.type !== 'command') throw new Error('MSET is valid');
  const operation = { type: 'transaction', watches: [], commands: [command, command] } as const;
  const writer = new PartsWriter();
  writeSingleBatch(writer, operation);
  const parts = writer.finish();
  expect(parts.filter(({ bytes, isShared }) => bytes === long && isShared)).toHaveLength(4);
  expect(joinParts(parts).equals(new ByteWriter().bytes(encodeBatch({ timeMs: 0, operations: [operation] })).view())).toBe(true);
});

describe('a long transaction', () => {
  const commands = Array.from({ length: 3000 }, (_, at) => commandOf('hincrby', `key:${at % 7}`, `field:${at}`, '1'));
  const bytes = encodeBatch({ timeMs: 0, operations: [{ type: 'transaction', watches: [], commands }, { type: 'tick' }] });

  test('S17: it keeps no command as an object, and has all of them each time', () => {
    const batch = decodeBatch(bytes, CATALOG);
    const [transaction, tick] = batch.operations;
    if (transaction?.type !== 'transaction') throw new Error('the first operation is the transaction');
    expect(transaction.commands.at(0)).not.toBe(transaction.commands.at(0));
    expect(transaction.commands.at(-1)).toEqual(commands.at(-1));
    expect([...transaction.commands]).toEqual(commands);
    expect(encodeBatch(batch).equals(bytes)).toBe(true);
    expect(tick).toEqual({ type: 'tick' });
  });

  test('S15: a malformed command in it is found before any of them runs', () => {
    const damaged = Buffer.from(bytes);
    damaged.writeUInt32LE(2 ** 30, damaged.indexOf('field:2999') - 4);
    expect(() => decodeBatch(damaged, CATALOG)).toThrow(MalformedBytesError);
  });
});
