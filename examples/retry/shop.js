// Twenty tills sell for five seconds. Exits with code 1 if the totals in the store are wrong.
//
//   conclave run --standalone --chaos --runs 20 --shrink -- node examples/retry/shop.js
//   conclave run --standalone --chaos --runs 20 -- node examples/retry/shop.js --fixed
import { Redis } from 'ioredis';
import { addSale, addSaleOnce, retry } from './till.js';

const PRICE = 250;
const add = process.argv.includes('--fixed') ? addSaleOnce : addSale;
const closing = AbortSignal.timeout(5000);
let taken = 0;
let recorded = 0;

async function sell(till) {
  // Only the application repeats commands here, not its client.
  const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: 0 });
  redis.on('error', () => undefined);
  while (!closing.aborted) {
    await add(redis, till, PRICE);
    taken += PRICE;
  }
  const total = await retry(() => redis.get(till));
  recorded += Number(total);
  redis.disconnect();
}

await Promise.all(Array.from({ length: 20 }, (_, number) => sell(`till:${number}`)));
console.log(`${taken} cents taken, ${recorded} recorded`);
if (taken !== recorded) process.exitCode = 1;
