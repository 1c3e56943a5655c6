/** socket.io: two servers, each connected to another member, send messages to each other's clients through each of the Redis adapters. */
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { createAdapter } from '@socket.io/redis-adapter';
import { createAdapter as createStreamsAdapter } from '@socket.io/redis-streams-adapter';
import { Redis } from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { connection, Jobs, report, sendJobs } from './application.mjs';

const PORTS = process.env.PORTS.split(',').map(Number);
const PUBSUB = 'messages, pub/sub adapter';
/** The number of the latest message, and what it was each time that a subscriber lost its connection. */
let latest = 0;
const disconnects = [];
const subscriber = (port) => connect(port).on('close', () => disconnects.push(latest));
const adapters = {
  [PUBSUB]: (port) => createAdapter(connect(port), subscriber(port), { key: 'pubsub' }),
  'messages, streams adapter': (port) => createStreamsAdapter(connect(port)),
};

/** Starts on the member at `port`. If that one is killed, the client reconnects through the Service, as it would on Kubernetes. */
function connect(port) {
  const client = new Redis({ ...connection, port }).on('error', () => undefined);
  return client.once('close', () => (client.options.port = connection.port));
}

async function start(port, adapter) {
  const http = createServer();
  const server = new Server(http, { adapter });
  await new Promise((resolve) => http.listen(0, '127.0.0.1', resolve));
  server.on('question', (question, reply) => reply(question * 2));
  const client = io(`http://127.0.0.1:${http.address().port}`, { transports: ['websocket'] });
  await new Promise((resolve) => client.on('connect', resolve));
  return { server, client };
}

const pairs = [];
for (const [unit, adapter] of Object.entries(adapters)) {
  const [near, far] = [await start(PORTS[0], adapter(PORTS[0])), await start(PORTS[1], adapter(PORTS[1]))];
  const messages = new Jobs();
  far.client.on('news', (number) => messages.ran(number));
  await checkServers(near.server);
  pairs.push({ unit, near, messages });
}
const sent = await sendJobs((number) => {
  latest = number;
  for (const { near } of pairs) near.server.emit('news', number);
});
const counts = [];
for (const { unit, near, messages } of pairs) {
  await checkServers(near.server);
  // Pub/sub keeps nothing for a subscriber that is away, on Redis too. How long that takes depends on the machine.
  if (unit === PUBSUB)
    counts.push({ ...(await messages.count(unit, sent, 0)), lostMax: messages.missingAround(disconnects, sent) });
  else counts.push(await messages.count(unit, sent));
}
report(counts);

/** Resolves when `server` can list the clients of both servers, and gets an answer from the other one. */
async function checkServers(server) {
  for (let attempt = 1; ; attempt += 1)
    try {
      const clients = await server.fetchSockets();
      const answers = await server.serverSideEmitWithAck('question', 21);
      if (clients.length === 2 && answers[0] === 42) return;
      throw new Error(`${clients.length} clients, answers: ${answers}`);
    } catch (error) {
      if (attempt === 40) throw error;
      await sleep(500);
    }
}
