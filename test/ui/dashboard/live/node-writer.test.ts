import { expect, it } from 'vitest';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import type { Clusters } from '../../../../src/cluster/api/clusters.js';
import type { KeysOptions } from '../../../../src/cluster/api/keys.js';
import { NodeWriter } from '../../../../src/ui/dashboard/live/node-writer.js';

it('sends nothing through the old connection once the node is down', async () => {
  const failures = [
    new Error('connection lost before a reply'),
    new ClientError('UNREACHABLE', 'n1 refused the connection', 'start n1'),
  ];
  const keys = async ({ nodes }: KeysOptions): Promise<object> => {
    const throughNode = nodes?.[0] === 'n1';
    const failure = throughNode ? failures.shift() : undefined;
    const put = async (): Promise<boolean> => {
      if (failure !== undefined) throw failure;
      return true;
    };
    return { put, connectedTo: throughNode ? 'n1' : 'n2', close: () => undefined };
  };
  const backend = { connectionKey: '', patienceMs: 1, nodes: [{ id: 'n1' }, { id: 'n2' }], keys };
  const writer = new NodeWriter({ open: () => backend } as unknown as Clusters, 'default', 'n1');
  await expect(writer.write('key', 'value')).rejects.toThrow('connection lost');
  writer.reconnect();
  expect(await writer.write('key', 'value')).toBe('n2');
  writer.close();
});

it('gives a write more time than a slow cluster takes to reject it', async () => {
  const asked: KeysOptions[] = [];
  const keys = async (options: KeysOptions): Promise<object> => {
    asked.push(options);
    return { put: async () => true, connectedTo: 'n1', close: () => undefined };
  };
  const backend = { connectionKey: '', patienceMs: 7700, nodes: [{ id: 'n1' }, { id: 'n2' }], keys };
  const writer = new NodeWriter({ open: () => backend } as unknown as Clusters, 'default', 'n1');
  expect(await writer.write('key', 'value')).toBe('n1');
  writer.close();
  expect(asked.map(({ nodes }) => nodes)).toEqual([['n1'], ['n2']]);
  for (const { timeoutMs } of asked) expect(timeoutMs).toBeGreaterThan(backend.patienceMs + 1000);
});
