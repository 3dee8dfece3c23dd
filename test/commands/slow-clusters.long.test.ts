/** A cluster with a slow network or a long log becomes ready, and says what it is doing until then. */

import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Reply } from '../../src/base/resp/reply.js';
import type { ClusterStatus, NodeStatus } from '../../src/cluster/api/status.js';
import { connectToNode } from '../connect-to-node.js';
import { eventually } from '../eventually.js';
import { IS_CAMPAIGN } from '../seed.js';
import { Conclave } from './conclave.js';

const LONG = ['--timeout', '60s'];
const ANSWER_MS_MAX = 60_000;
const ENTRIES = 20;
const MEMBERS_PER_ENTRY = 5_000;

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterEach(() => conclave.remove());

/** A stale read is answered at once, from what the node has applied. */
async function staleCount({ host, id, port }: NodeStatus): Promise<Reply> {
  const connection = await connectToNode(
    { id, host, clientPort: port },
    { password: null, timeoutMs: ANSWER_MS_MAX },
  );
  try {
    await connection.call(['READONLY'], ANSWER_MS_MAX);
    return await connection.call(['ZCARD', 'ranks'], ANSWER_MS_MAX);
  } finally {
    connection.close();
  }
}

test('a cluster whose round trips outlast the election timeout replaces its leader, and reads on every node', async () => {
  await conclave.output('up', ...LONG);
  await conclave.output('put', 'a', '1', ...LONG);
  await conclave.output('fault', 'delay', '350ms');
  await conclave.output('node', 'kill', 'leader', ...LONG);
  await conclave.output('node', 'start', 'all', ...LONG);
  await conclave.output('wait', '--for', 'healthy', ...LONG);
  expect(await conclave.output('get', 'a', ...LONG)).toBe('1');
});

test.for([
  ['one group', []],
  ['shards', ['--shards', '2']],
] as const)(
  'with %s, nodes that start have applied their logs when the command returns',
  async ([, flags]) => {
    await conclave.output('up', ...flags, ...LONG);
    for (let entry = 0; entry < ENTRIES; entry += 1) {
      const members = Array.from({ length: MEMBERS_PER_ENTRY }, (_, place) => [
        String((place * 7919 + entry) % 10_007),
        `${entry}:${place}`,
      ]);
      // An election leaves the outcome of a write open. This one is safe to repeat.
      await eventually(() => conclave.output('exec', ...LONG, '--', 'ZADD', 'ranks', ...members.flat()));
    }
    const commands = [['up'], ...(IS_CAMPAIGN || flags.length === 0 ? [['node', 'start', 'all']] : [])];
    for (const command of commands) {
      await conclave.output('node', 'kill', 'all');
      await conclave.output(...command, ...LONG);
      const { nodes }: ClusterStatus = await conclave.json('status');
      const counts = await Promise.all(nodes.map(staleCount));
      expect(counts, command.join(' ')).toEqual(nodes.map(() => ENTRIES * MEMBERS_PER_ENTRY));
    }
  },
);
