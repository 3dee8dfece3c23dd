/** Keeps a client busy until its input ends. It prints a line after each round, and then its report as JSON. */
import { AssertionError } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { numbers, report } from './support.js';

/** These end the program. Clients have many errors for a node that fails, and after those the next round begins. */
const WRONG_REPLY = /^(CROSSSLOT|ERR|NOSCRIPT|NOTSUPPORTED|WRONGTYPE) /;

/** Enough to have some in every shard. */
export const keysOf = (prefix) => numbers(24).map((number) => `${prefix}:${number}`);

export async function runRounds(round, finish) {
  let isOver = false;
  process.stdin.resume().on('end', () => {
    isOver = true;
  });
  for (let number = 0; !isOver; number += 1) {
    try {
      await round(String(number));
      console.log('round');
    } catch (error) {
      if (error instanceof AssertionError || WRONG_REPLY.test(error.message)) throw error;
    }
    await sleep(100);
  }
  report(await finish());
}
