/** How a client reacts when its node rejects writes or does not answer. */
import { expect, test } from 'vitest';
import { OK } from '../../../src/base/resp/reply.js';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { ClientError, type ClientErrorCode } from '../../../src/cluster/api/client-error.js';
import type { Keys, KeysOptions } from '../../../src/cluster/api/keys.js';
import { LoadClient } from '../../../src/verify/compare/load-client.js';
import { Promises } from '../../../src/verify/compare/expected-values.js';
import { Workload } from '../../../src/verify/compare/workload.js';
import type { Outcome } from '../../../src/verify/torture/run.js';

interface Written {
  readonly node: string;
  readonly key: string;
  readonly value: string;
}

/**
 * Writes one key repeatedly. All writes but the last have the given `outcomes`, where null is an
 * acknowledgement.
 */
async function write(...outcomes: readonly (ClientErrorCode | null)[]) {
  const written: Written[] = [];
  const results: Outcome[] = [];
  const promises = new Promises();
  const keysOf = (node: string): Partial<Keys> => ({
    connectedTo: node,
    send: async ([name, key = '', value = '']) => {
      if (name === 'PING') return null;
      const code = outcomes[written.length] ?? null;
      written.push({ node, key, value });
      if (written.length > outcomes.length) client.stop();
      if (code !== null) throw new ClientError(code, 'it failed', 'look');
      return OK;
    },
    close: () => undefined,
  });
  const backend: Partial<Backend> = {
    nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, host: '', clientPort: 0 })),
    keys: async ({ nodes }: KeysOptions) => keysOf(nodes?.[0] ?? '') as Keys,
  };
  const client = new LoadClient({
    backend: backend as Backend,
    first: 0,
    workload: new Workload({ seed: 1, client: 0, keys: 1, readPercent: 0 }),
    promises,
    completed: (_, outcome) => results.push(outcome),
  });
  await client.run();
  client.close();
  return { written, results, promises };
}

test('stays with a node that answers or is overloaded, and leaves any other', async () => {
  const { written, results } = await write(null, 'OVERLOADED', 'NO_QUORUM', 'UNREACHABLE');
  expect(written.map(({ node }) => node)).toEqual(['n1', 'n1', 'n1', 'n2', 'n3']);
  expect(results).toEqual(['acknowledged', 'refused', 'refused', 'refused', 'acknowledged']);
});

test('a write of unknown outcome may have succeeded or not, and its key is not written again', async () => {
  const { written, results, promises } = await write(null, 'UNKNOWN_OUTCOME');
  const [first, doubtful, last] = written as [Written, Written, Written];
  expect(results).toEqual(['acknowledged', 'unknown', 'acknowledged']);
  expect(doubtful.key).toBe(first.key);
  expect(last.key).not.toBe(first.key);
  expect(promises.judge(first.key, first.value)).toBeNull();
  expect(promises.judge(first.key, doubtful.value)).toBeNull();
  expect(promises.judge(first.key, null)).not.toBeNull();
});

test('a rejected write must not have taken effect', async () => {
  const { written, promises } = await write(null, 'NO_QUORUM');
  const [first, refused, last] = written as [Written, Written, Written];
  expect(promises.judge(first.key, refused.value)).not.toBeNull();
  expect(promises.judge(first.key, last.value)).toBeNull();
});
