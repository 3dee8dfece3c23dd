/** What the programs share. Each one uses a library on the server at REDIS_URL, and prints what it saw as JSON. */
import { setTimeout as sleep } from 'node:timers/promises';

const url = new URL(process.env.REDIS_URL);
export const address = { host: url.hostname, port: Number(url.port) };

/** The options of ioredis for the scheme of the URL. */
export const security = url.protocol === 'rediss:' ? { tls: {} } : {};

export const numbers = (count) => Array.from({ length: count }, (_, number) => number);
export const sum = (values) => values.reduce((total, value) => total + value, 0);

export async function until(condition) {
  while (!(await condition())) await sleep(20);
}

export function report(results) {
  process.stdout.write(JSON.stringify(results), () => process.exit());
}
