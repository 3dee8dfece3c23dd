/** Blocked clients on real nodes of each engine that has them, across the loss of the leader. */
import { describe, expect, test } from 'vitest';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { eventually } from '../eventually.js';
import { plain } from '../server/store/machine.js';
import { Cluster, hasProgram } from './cluster.js';

const ANSWER_MS_MAX = 60_000;
const WAITERS_PER_NODE = 10;

async function ask(connection: NodeConnection, text: string): Promise<unknown> {
  return plain(await connection.call(text.split(' '), ANSWER_MS_MAX));
}

describe.each(['raft', 'etcd'])('blocked clients under %s', (engine) => {
  test.skipIf(engine === 'etcd' && !hasProgram('etcd'))(
    'outlive the leader, and each gets one element',
    async () => {
      const cluster = await Cluster.up({
        nodes: 3,
        flags: ['--engine', engine, '--election-timeout', '2000'],
      });
      const { leader } = await cluster.backend.leader(ANSWER_MS_MAX);
      const taken: Promise<unknown>[] = [];
      const pushers: NodeConnection[] = [];
      for (const id of cluster.others(leader)) {
        for (let count = 0; count < WAITERS_PER_NODE; count += 1) {
          taken.push(ask(await cluster.connect(id), 'BLMOVE jobs active LEFT RIGHT 0'));
        }
        const pusher = await cluster.connect(id);
        await eventually(async () =>
          expect(JSON.stringify(await ask(pusher, 'INFO clients'))).toContain(
            `blocked_clients:${WAITERS_PER_NODE}`,
          ),
        );
        pushers.push(pusher);
      }
      await cluster.command('node', 'kill', leader);
      for (const pusher of pushers)
        await eventually(async () => expect(await ask(pusher, 'LLEN jobs')).toBe(0));

      const jobs = Array.from({ length: taken.length + 1 }, (_, number) => `job${number}`);
      const [pusher] = pushers as [NodeConnection];
      expect(await ask(pusher, `RPUSH jobs ${jobs.join(' ')}`)).toBe(jobs.length);
      expect((await Promise.all(taken)).sort()).toEqual(jobs.slice(0, -1).sort());
      expect(await ask(pusher, 'LRANGE active 0 -1')).toEqual(jobs.slice(0, -1));
      expect(await ask(pusher, 'LRANGE jobs 0 -1')).toEqual(jobs.slice(-1));
    },
  );
});
