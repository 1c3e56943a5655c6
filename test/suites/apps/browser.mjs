/** Redis Commander, a graphical browser: the calls of its page, with a key of each type. */
import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { connection, report, sendJobs } from './application.mjs';

const { host, port, password } = connection;
const client = new Redis(connection).on('error', () => undefined);
await client.set('shop:name', 'a shop');
await client.rpush('shop:list', 'a', 'b');
await client.sadd('shop:set', 'a', 'b');
await client.zadd('shop:zset', 1, 'a', 2, 'b');
await client.hset('shop:hash', 'a', 'b');
await client.xadd('shop:stream', '*', 'a', 'b');

const listener = createServer().listen(0, '127.0.0.1');
await new Promise((resolve) => listener.once('listening', resolve));
const webPort = listener.address().port;
await new Promise((resolve) => listener.close(resolve));
const program = `${dirname(fileURLToPath(import.meta.url))}/node_modules/redis-commander/bin/redis-commander.js`;
const options = [
  '--redis-host',
  host,
  '--redis-port',
  port,
  '--redis-password',
  password,
  '--address',
  '127.0.0.1',
  '--port',
  webPort,
];
const browser = spawn(process.execPath, [program, ...options, '--nosave', '--noload'], { stdio: 'ignore' });
process.on('exit', () => browser.kill());

const get = async (path) => {
  const answer = await fetch(`http://127.0.0.1:${webPort}/${path}`);
  if (!answer.ok) throw new Error(`${path}: ${answer.status}`);
  return answer.json();
};
let wrong = 0;
const types = { name: 'string', list: 'list', set: 'set', zset: 'zset', hash: 'hash', stream: 'stream' };
const sent = await sendJobs(async () => {
  const [{ conId }] = (await get('connections')).connections;
  const [info] = (await get('apiv2/server/info')).data;
  const { data: keys } = await get(`apiv2/keystree/${conId}/shop:`);
  if (info.info.length < 50 || keys.length !== 6) wrong += 1;
  for (const [name, type] of Object.entries(types)) if ((await get(`apiv2/key/${conId}/shop:${name}`)).type !== type) wrong += 1;
}, 100);
report([{ unit: 'page loads', sent, lost: wrong, repeated: 0 }]);
