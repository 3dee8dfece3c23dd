/** Two servers, the second of them connected to OTHER_REDIS_URL, with one client each. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createAdapter, createShardedAdapter } from '@socket.io/redis-adapter';
import { Redis } from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { numbers, report, until } from './support.js';

async function start(url, adapterOf) {
  const subscriber = new Redis(url);
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const server = new Server(http, { adapter: adapterOf(new Redis(url), subscriber) });
  server.on('connection', (socket) => socket.join('room'));
  const client = io(`http://127.0.0.1:${http.address().port}`, { transports: ['websocket'] });
  const received = [];
  client.on('news', (value) => received.push(Buffer.isBuffer(value) ? value.toString('hex') : value));
  await once(client, 'connect');
  // The answer follows those to the subscriptions.
  await subscriber.ping();
  return { server, received };
}

async function broadcast(adapterOf) {
  const here = await start(process.env.REDIS_URL, adapterOf);
  const there = await start(process.env.OTHER_REDIS_URL, adapterOf);
  for (const number of numbers(5)) here.server.to('room').emit('news', number);
  here.server.to('room').emit('news', Buffer.from([0, 255]));
  await until(() => there.received.length === 6);
  return there.received;
}

/** The adapter counts its servers with PUBSUB NUMSUB, to know how many answers to wait for. The second is at COUNTED_REDIS_URL. */
async function countSockets() {
  const adapterOf = (publisher, subscriber) =>
    createAdapter(publisher, subscriber, { key: 'counted', requestsTimeout: 60_000 });
  const { server } = await start(process.env.REDIS_URL, adapterOf);
  await start(process.env.COUNTED_REDIS_URL, adapterOf);
  return (await server.fetchSockets()).length;
}

report({
  plain: await broadcast(createAdapter),
  sharded: await broadcast(createShardedAdapter),
  sockets: await countSockets(),
});
