/** Keeps a cluster client busy until its input ends. It prints a line after each round, and then its report as JSON. */
import { setTimeout as sleep } from 'node:timers/promises';
import { numbers, report } from '../support.js';

/** What a client may see while a node fails. Any other error ends the program. */
const PASSING =
  /CLUSTERDOWN|TRYAGAIN|UNKNOWNOUTCOME|ECONNRE|EPIPE|Connection is closed|Socket closed|client is offline|Disconnects client/;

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
      if (!PASSING.test(error.message)) throw error;
    }
    await sleep(100);
  }
  report(await finish());
}
