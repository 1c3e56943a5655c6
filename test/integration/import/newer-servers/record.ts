/** Runs writes.txt on an empty server, and saves the test data: `node record.ts PORT redis-8.8`. */
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { ReplicationStream } from '../../../../src/tools/import/replication-stream.ts';
import { describeReply, encodeCommand, RespClient } from '../../../support/resp-client.ts';

const [port, name] = [Number(process.argv[2]), process.argv[3]];
const client = await RespClient.connect({ host: '127.0.0.1', port });
await client.ask('CONFIG', 'SET', 'repl-diskless-sync', 'no');
const replica = connect(port, '127.0.0.1');
let sent = Buffer.alloc(0);
await new Promise<void>((snapshotEnd) => {
  const skip = (): void => undefined;
  const commands = (chunk: Buffer): void => void (sent = Buffer.concat([sent, chunk]));
  const stream = new ReplicationStream({ line: skip, snapshotStart: skip, snapshot: skip, snapshotEnd, commands });
  replica.on('data', (chunk: Buffer) => stream.take(chunk)).write(encodeCommand(['PSYNC', '?', '-1']));
});
for (const line of readFileSync(join(import.meta.dirname, 'writes.txt'), 'utf8').split('\n'))
  if (/^[A-Z]/.test(line)) await client.call(...line.split(' '));
await client.ask('PUBLISH', 'recorded', 'everything');
while (!sent.includes('everything\r\n')) await once(replica, 'data');
writeFileSync(join(import.meta.dirname, `${name}.resp`), sent);
await client.ask('SAVE');
const [, folder = ''] = JSON.parse(describeReply(await client.ask('CONFIG', 'GET', 'dir'))) as string[];
copyFileSync(join(folder, 'dump.rdb'), join(import.meta.dirname, `${name}.rdb`));
replica.destroy();
client.close();
