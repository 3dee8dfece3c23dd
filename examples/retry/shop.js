// Twenty tills sell for five seconds, so that random faults meet them. With --short, each makes three sales, which is enough for
// faults that aim at a command. Exits with code 1 if the totals in the store are wrong.
//
//   conclave explore -- node examples/retry/shop.js --short
//   conclave explore -- node examples/retry/shop.js --short --fixed
//   conclave run --chaos --runs 20 --shrink -- node examples/retry/shop.js
//   conclave run --chaos --runs 20 -- node examples/retry/shop.js --fixed
import { Redis } from 'ioredis';
import { addSale, addSaleOnce, retry } from './till.js';

const PRICE = 250;
const add = process.argv.includes('--fixed') ? addSaleOnce : addSale;
const closing = AbortSignal.timeout(5000);
const isOpen = process.argv.includes('--short') ? (sales) => sales < 3 : () => !closing.aborted;
let taken = 0;
let recorded = 0;

async function sell(till) {
  // Only the application repeats commands here, not its client. After a failover, only a new connection reaches the master.
  const reconnectOnError = (error) => error.message.startsWith('READONLY');
  const redis = new Redis(process.env.REDIS_URL, {
    maxRetriesPerRequest: 0,
    reconnectOnError,
    socketTimeout: 5000,
  });
  redis.on('error', () => undefined);
  for (let sales = 0; isOpen(sales); sales += 1) {
    await add(redis, till, PRICE);
    taken += PRICE;
  }
  const total = await retry(() => redis.get(till));
  recorded += Number(total);
  redis.disconnect();
}

await Promise.all(Array.from({ length: 20 }, (_, number) => sell(`till:${number}`)));
console.log(`${taken} cents taken, ${recorded} recorded`);
// The timeout of a connection that broke would keep the program waiting.
process.exit(taken === recorded ? 0 : 1);
