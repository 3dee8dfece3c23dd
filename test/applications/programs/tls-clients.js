/** Reports whether each kind of client can connect, or else its error. */
import { once } from 'node:events';
import { Cluster, Redis } from 'ioredis';
import { createClient } from 'redis';
import { address, report, security } from './support.js';

const url = process.env.REDIS_URL;
const ioredis = new Redis(url);
const cluster = new Cluster([address], { redisOptions: security, slotsRefreshTimeout: 30_000 }).on(
  'error',
  () => {},
);
const clusterError = new Promise((resolve) => cluster.once('error', ({ message }) => resolve(message)));
const nodeRedis = createClient({ url, socket: { reconnectStrategy: false } }).on('error', () => {});

const outcomes = await Promise.all([
  Promise.race([ioredis.ping(), once(ioredis, 'error').then(([error]) => error.code)]),
  nodeRedis.connect().then(
    (client) => client.ping(),
    (error) => error.code,
  ),
  Promise.race([cluster.set('key', 'value').catch(() => clusterError), clusterError]),
]);
report(outcomes);
