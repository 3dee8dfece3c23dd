/** A client cannot tell the one-node cluster of `run` from that of `up`, whatever is done to them. */
import { once } from 'node:events';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import type { ClusterStatus, NodeProcessState } from '../../../src/cluster/api/status.js';
import { eventually } from '../../eventually.js';
import { TEST_SEED } from '../../seed.js';
import { EndpointCluster } from './endpoint-cluster.js';

const FLAGS = ['--nodes', '1', '--standalone', '--no-keep-connections'];
const IDLE = [process.execPath, '-e', 'console.log("ready"); setInterval(() => {}, 1000)'];

/** Each sequence ends with a working cluster. A step is a command, or a signal from outside. */
const SEQUENCES: readonly (readonly string[])[] = [
  ['SIGSTOP node', 'node resume n1'],
  ['SIGKILL node', 'node start n1'],
  ['SIGKILL endpoint', 'up'],
  ['SIGSTOP endpoint', 'up'],
  ['node pause n1', 'node resume n1'],
  ['node restart n1'],
  ['fault isolate n1', 'fault heal'],
];
const STATES: Readonly<Record<string, NodeProcessState>> = { SIGSTOP: 'paused', SIGKILL: 'crashed' };

/** Returns what an old and a new connection saw after each sequence, and the processes after each step. */
async function play(cluster: EndpointCluster, sequences: typeof SEQUENCES): Promise<readonly string[]> {
  const { clusters }: { clusters: [{ name: string }] } = await cluster.json('ls');
  const option = ['-c', clusters[0].name];
  const { REDIS_URL } = await cluster.json('env', ...option);
  const parts = async (): Promise<Record<string, { pid: number | null; process: string } | undefined>> => {
    const { endpoint, nodes }: ClusterStatus = await cluster.json('status', ...option);
    return { endpoint, node: nodes[0] };
  };
  const open = (): Redis => {
    const redis = new Redis(REDIS_URL, { retryStrategy: null }).on('error', () => undefined);
    onTestFinished(() => redis.disconnect());
    return redis;
  };
  const count = (redis: Redis): Promise<string> => redis.incr('count').then(String, () => 'failed');
  let client = open();
  const seen = [await count(client)];
  for (const steps of sequences) {
    for (const step of steps) {
      const [signal = '', part = ''] = step.split(' ');
      if (signal in STATES) {
        process.kill((await parts())[part]?.pid ?? Number.NaN, signal);
        await eventually(async () => expect((await parts())[part]?.process).toBe(STATES[signal]));
      } else await cluster.output(...step.split(' '), ...option);
      const { endpoint, node } = await parts();
      // The endpoint gives up on a paused node after a while. Waiting for that makes the result independent of the machine's speed.
      if (node?.process === 'paused') await eventually(() => expect(client.status).toBe('end'));
      seen.push(`${step}: node ${node?.process}, endpoint ${endpoint?.process}`);
    }
    await cluster.output('wait', '--for', 'healthy', ...option);
    seen.push(`old connection: ${await count(client)}`);
    client = open();
    seen.push(`new connection: ${await count(client)}`);
  }
  return seen;
}

test(`the same actions have the same effects on clients (TEST_SEED=${TEST_SEED})`, async () => {
  const random = new Random(TEST_SEED);
  // The first sequence comes from outside, so that no command has had a chance to prepare the cluster for it.
  const first = random.pick(SEQUENCES.filter(([step]) => step?.startsWith('SIG')));
  const others = SEQUENCES.filter((steps) => steps !== first);
  const sequences = [first, ...random.sample(others, others.length)];
  const [kept, temporary] = [new EndpointCluster(), new EndpointCluster()];
  await kept.up(...FLAGS);
  const { child, outcome } = temporary.start(['run', ...FLAGS, '--', ...IDLE]);
  onTestFinished(async () => {
    child.kill();
    await outcome;
  });
  expect(await Promise.race([once(child.stdout!, 'data').then(String), outcome])).toBe('ready\n');
  const [ofUp, ofRun] = await Promise.all([play(kept, sequences), play(temporary, sequences)]);
  expect(ofRun).toEqual(ofUp);
  expect(ofUp).not.toContain('new connection: failed');
});
