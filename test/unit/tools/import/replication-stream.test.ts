import { expect, test } from '@jest/globals';
import { ReplicationStream } from '../../../../src/tools/import/replication-stream.ts';

const MARK = 'm'.repeat(20) + 'n'.repeat(20);

test.each([
  ['with a length', '\n+FULLRESYNC id 7\r\n\n\n$5\r\nREDIS*1\r\n', 5],
  ['with a mark', `+FULLRESYNC id 7\r\n$EOF:${MARK}\r\nREDIS${MARK}`, null],
])('the data of a source arrives complete %s, however the stream is split', (_, sent, length) => {
  for (let pieceBytes = 1; pieceBytes <= sent.length; pieceBytes += 1) {
    const seen: unknown[] = [];
    let [snapshot, commands] = ['', ''];
    const stream = new ReplicationStream({
      line: (line) => seen.push(line),
      snapshotStart: (bytes) => seen.push(bytes),
      snapshot: (chunk) => (snapshot += chunk.toString()),
      snapshotEnd: () => seen.push('end'),
      commands: (chunk) => (commands += chunk.toString()),
    });
    for (let at = 0; at < sent.length; at += pieceBytes) stream.take(Buffer.from(sent.slice(at, at + pieceBytes)));
    expect([seen, snapshot, commands]).toEqual([['+FULLRESYNC id 7', length, 'end'], 'REDIS', length === null ? '' : '*1\r\n']);
  }
});
