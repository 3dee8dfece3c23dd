/** A client that keeps its connection to a former master can never write again, however often the application tries. */
import { Redis } from 'ioredis';
import { report } from '../support.js';

const RESEND = 2;
const remedy = { reconnectOnError: ({ message }) => message.startsWith('READONLY') && RESEND };
const redis = new Redis(process.env.REDIS_URL, process.env.REMEDY ? remedy : {});
const replies = [];
for (const value of [1, 2, 3]) replies.push(await redis.set('visits', value).catch(({ message }) => message));
report(replies);
