/** Finds the leader through the nodes, and follows it when leadership moves to the node that it asked, NODE_ID. */
import { Redis } from 'ioredis';
import { address, report, until } from './support.js';

const redis = new Redis({ sentinels: [address], name: 'default', failoverDetector: true });
redis.on('error', () => undefined);
await redis.set('sentinel:key', 'kept');
const firstPort = redis.stream.remotePort;
const [role] = await redis.role();

await redis.call('RAFT', 'TRANSFER', process.env.NODE_ID);
await until(() => redis.status === 'ready' && ![firstPort, undefined].includes(redis.stream.remotePort));
report({ roles: [role, (await redis.role())[0]], value: await redis.get('sentinel:key') });
