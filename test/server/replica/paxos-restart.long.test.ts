/** A Paxos replica keeps everything that it ever accepted, however often it restarts. */
import { afterEach, expect, it } from 'vitest';
import { OK } from '../../../src/base/resp/reply.js';
import { PaxosCluster } from './paxos-cluster.js';

const ROUNDS = 4;
let cluster: PaxosCluster;

afterEach(() => cluster.remove());

it.each([
  ['from its log', 1_000_000],
  ['from a snapshot and its log', 500],
])('recovers %s, after several restarts', async (_, snapshotLogBytes) => {
  cluster = new PaxosCluster(['n1'], { snapshotLogBytes });
  const written: string[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    await cluster.start('n1');
    for (let at = 0; at < 10; at += 1) {
      const key = `${round}:${at}`;
      expect(await cluster.ask('n1', 'SET', key, `value of ${key}`)).toBe(OK);
      written.push(key);
    }
    await cluster.stop('n1');
  }
  // Only now: a read accepts the value again, which writes it to the log.
  await cluster.start('n1');
  for (const key of written) expect(await cluster.ask('n1', 'GET', key)).toBe(`value of ${key}`);
});
