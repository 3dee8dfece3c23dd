/** By default, ioredis sends a command again if its connection closes before the reply. */
import { Redis } from 'ioredis';
import { report } from '../support.js';

const redis = new Redis(process.env.REDIS_URL, process.env.REMEDY ? { maxRetriesPerRequest: 0 } : {});
const reply = await redis.incr('visits').catch(() => 'unknown');
report({ reply, visits: await redis.get('visits') });
