/** Under as many writes as the machine can handle, the leader stays leader. */
import { expect, test } from 'vitest';
import { OK } from '../../src/base/resp/reply.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { Cluster } from './cluster.js';

const FULL_LOAD_MS = 10_000;
const FULL_LOAD_CONNECTIONS = 8;
const FULL_LOAD_DEPTH = 16;
const ANSWER_MS_MAX = 30_000;

test('ten seconds of full load cause no election', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  const before = await cluster.leader();
  await cluster.converged();
  const startedMs = Date.now();
  const deadline = performance.now() + FULL_LOAD_MS;
  let written = 0;
  const keepWriting = async (connection: NodeConnection, key: string): Promise<void> => {
    while (performance.now() < deadline) {
      expect(await connection.call(['SET', key, 'v'.repeat(256)], ANSWER_MS_MAX)).toEqual(OK);
      written += 1;
    }
  };
  const writers: Promise<void>[] = [];
  for (let number = 0; number < FULL_LOAD_CONNECTIONS; number += 1) {
    const connection = await cluster.connect(cluster.ids[number % cluster.ids.length]!);
    for (let depth = 0; depth < FULL_LOAD_DEPTH; depth += 1) {
      writers.push(keepWriting(connection, `load:${number}:${depth}`));
    }
  }
  await Promise.all(writers);
  const after = await cluster.leader();
  expect({ leader: after.id, term: after.term }).toEqual({ leader: before.id, term: before.term });
  expect(written).toBeGreaterThan(1000);
  expect(await cluster.elections(cluster.ids, startedMs)).toEqual([]);
  await cluster.converged();
});
