/** How a client reacts when its node rejects writes or does not answer. */
import { expect, test } from 'vitest';
import { OK } from '../../../src/base/resp/reply.js';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { ClientError, type ClientErrorCode } from '../../../src/cluster/api/client-error.js';
import type { Keys, KeysOptions } from '../../../src/cluster/api/keys.js';
import { MeasuredLoad } from '../../../src/verify/compare/load.js';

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
  const keysOf = (node: string): Partial<Keys> => ({
    connectedTo: node,
    send: async ([name, key = '', value = '']) => {
      if (name === 'PING') return null;
      const code = outcomes[written.length] ?? null;
      written.push({ node, key, value });
      if (written.length > outcomes.length) void load.clients.stop();
      if (code !== null) throw new ClientError(code, 'it failed', 'look');
      return OK;
    },
    close: () => undefined,
  });
  const backend: Partial<Backend> = {
    nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, host: '', clientPort: 0 })),
    keys: async ({ nodes }: KeysOptions) => keysOf(nodes?.[0] ?? '') as Keys,
  };
  const load = new MeasuredLoad(backend as Backend, { seed: 1, clients: 1, keys: 1, readPercent: 0 });
  await load.clients.start();
  load.clients.close();
  return { written, results: load.completions.map(({ outcome }) => outcome), expected: load.expected };
}

test('stays with a node that answers or is overloaded, and leaves any other', async () => {
  const { written, results } = await write(null, 'OVERLOADED', 'NO_QUORUM', 'UNREACHABLE');
  expect(written.map(({ node }) => node)).toEqual(['n1', 'n1', 'n1', 'n2', 'n3']);
  expect(results).toEqual(['acknowledged', 'refused', 'refused', 'refused', 'acknowledged']);
});

test('a write of unknown outcome may have succeeded or not, and its key is not written again', async () => {
  const { written, results, expected } = await write(null, 'UNKNOWN_OUTCOME');
  const [first, doubtful, last] = written as [Written, Written, Written];
  expect(results).toEqual(['acknowledged', 'unknown', 'acknowledged']);
  expect(doubtful.key).toBe(first.key);
  expect(last.key).not.toBe(first.key);
  expect(expected.judge(first.key, first.value)).toBeNull();
  expect(expected.judge(first.key, doubtful.value)).toBeNull();
  expect(expected.judge(first.key, null)).not.toBeNull();
});

test('a rejected write must not have taken effect', async () => {
  const { written, expected } = await write(null, 'NO_QUORUM');
  const [first, refused, last] = written as [Written, Written, Written];
  expect(expected.judge(first.key, refused.value)).not.toBeNull();
  expect(expected.judge(first.key, last.value)).toBeNull();
});
