/** Large queues on etcd account for every job, with producer and worker on different gateways. TEST_JOBS sets another size. */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { OPERATIONS_ADVISED } from '../../src/contracts/etcd/messages.js';
import { EtcdCluster, hasEtcd } from '../server/etcd/etcd-cluster.js';
import { connectTo, portsFor, ready } from '../server/etcd/ready-gateways.js';
import { PROGRAMS, start } from './programs.js';

const JOBS = Number(process.env.TEST_JOBS ?? 20_000);
const CONCURRENCY = 100;
const RUN_MS_MAX = 900_000;
const ANSWER_MS_MAX = 30_000;
const [PRODUCER, WORKER, THIRD] = [0, 1, 2];
/** Every member has its turn, so the leader is among them. */
const KILLS = [
  [WORKER, 'gateway'],
  [PRODUCER, 'member'],
  [WORKER, 'member'],
  [PRODUCER, 'gateway'],
  [THIRD, 'member'],
] as const;

describe.skipIf(!hasEtcd)('a backlog on etcd (needs etcd)', { timeout: RUN_MS_MAX }, () => {
  const { bullmq, Sidekiq } = PROGRAMS;
  let cluster: EtcdCluster;

  beforeEach(async () => {
    cluster = EtcdCluster.start(await portsFor(3), {
      options: ['--max-txn-ops', String(OPERATIONS_ADVISED)],
    });
    cluster.startGateways();
    await ready(cluster);
  });

  afterEach(() => cluster.stop());

  /** Starts a program, whose progress goes to the terminal. */
  function launch(interpreter: string, ...words: readonly (string | number)[]) {
    const [REDIS_URL, OTHER_REDIS_URL] = cluster.nodes.map(({ port }) => `redis://127.0.0.1:${port}`);
    const child = start(interpreter, words.map(String), { REDIS_URL, OTHER_REDIS_URL });
    child.stderr.pipe(process.stderr, { end: false });
    const ended = once(child, 'exit');
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const nextLine = async (): Promise<string> => (await lines.next()).value ?? '';
    const report = async () => {
      expect(await ended).toEqual([0, null]);
      return JSON.parse(await nextLine());
    };
    return { input: child.stdin, nextLine, report };
  }

  test.skipIf(!bullmq.isInstalled)(
    `BullMQ completes every job under kills, and obliterates (needs ${bullmq.needs})`,
    async () => {
      const program = launch(process.execPath, 'bullmq-backlog.js', JOBS, KILLS.length, CONCURRENCY);
      for (const [position, part] of KILLS) {
        expect(await program.nextLine()).toBe('busy');
        const node = cluster.nodes[position]!;
        process.stderr.write(`Killing the ${part} of ${node.id}\n`);
        await node[part].kill();
        node[part].start();
        await ready(cluster);
        program.input.write('\n');
      }

      const { repeated, ...report } = await program.report();
      expect(report).toEqual({
        due: Math.ceil(JOBS / 10),
        counts: { completed: JOBS, failed: 0 },
        missing: [],
      });
      expect(repeated, 'only jobs that a kill interrupts run again').toBeLessThanOrEqual(
        KILLS.length * CONCURRENCY,
      );
      const connection = await connectTo(cluster.nodes[THIRD]!);
      expect(await connection.call(['KEYS', '*'], ANSWER_MS_MAX).finally(() => connection.close())).toEqual(
        [],
      );
    },
  );

  // Nothing is killed here, since Sidekiq loses a job with the reply to its BRPOP, on Redis too.
  test.skipIf(!Sidekiq.isInstalled)(`Sidekiq runs every job once (needs ${Sidekiq.needs})`, async () => {
    const report = await launch('ruby', 'sidekiq_backlog.rb', JOBS).report();
    expect(report).toEqual({ waiting: JOBS, runs: JOBS, missing: [], left: 0 });
  });
});
