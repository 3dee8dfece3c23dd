/** Measures how long a node is busy with one thing. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberAddress } from '../../../src/contracts/configuration/configuration.js';
import { type BenchmarkCluster, timed } from '../harness.js';

const PING_EVERY_MS = 2;
const CALL_MS_MAX = 60_000;

/** Sends PING to a node until `isDone`. Returns the longest time that a reply took, in milliseconds. */
export async function longestPing(
  cluster: BenchmarkCluster,
  member: MemberAddress,
  isDone: () => boolean,
): Promise<number> {
  const connection = await cluster.connect(member);
  let longest = 0;
  while (!isDone()) {
    longest = Math.max(longest, await timed(() => connection.call(['PING'], CALL_MS_MAX)));
    await sleep(PING_EVERY_MS);
  }
  connection.close();
  return longest;
}
