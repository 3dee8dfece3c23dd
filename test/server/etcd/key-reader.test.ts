/** The calls that read keys. A healthy etcd would answer a stale read correctly, so these tests check the requests. */
import { expect, test } from 'vitest';
import { METHODS, OPERATIONS_MAX } from '../../../src/contracts/etcd/messages.js';
import type { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { KeyCache } from '../../../src/server/etcd/keys/key-cache.js';
import { ForeignLeases } from '../../../src/server/etcd/reads/foreign-leases.js';
import { KeyReader } from '../../../src/server/etcd/reads/key-reader.js';

const REVISION = 17;
const ignore = (): void => undefined;

/** The path and request of each call, to an etcd without keys. */
function callsToRead(names: readonly string[], mayBeStale: boolean): readonly unknown[] {
  const calls: unknown[] = [];
  const client = {
    operationsMax: OPERATIONS_MAX,
    call: ({ path }: { path: string }, request: unknown, _: unknown, done: (answer: unknown) => void) => {
      calls.push([path, request]);
      done({ header: { revision: REVISION }, answers: [], keyValues: [] });
    },
  } as unknown as EtcdClient;
  const host = { after: () => ignore, nowMs: () => 0, wallMs: () => 0 };
  const options = { timeoutMs: 1000, mayBeStale, wake: ignore };
  const reader = new KeyReader(client, new ForeignLeases(client, host), new KeyCache(host), host, options);
  reader.read(names, ignore, ignore);
  reader.startDue();
  return calls;
}

test.each([false, true])('a single key needs no transaction (stale: %s)', (serializable) => {
  expect(callsToRead(['a'], serializable)).toEqual([
    [METHODS.range.path, { key: 'a', revision: 0, serializable }],
  ]);
});

test.each([false, true])('several keys share a transaction (stale: %s)', (serializable) => {
  const success = ['a', 'b'].map((key) => ({ range: { key, revision: 0, serializable } }));
  expect(callsToRead(['a', 'b'], serializable)).toEqual([[METHODS.transaction.path, { success }]]);
});

test('a key that does not fit into the transaction is read at the same revision', () => {
  const names = Array.from({ length: OPERATIONS_MAX }, (_, position) => `key${position}`);
  expect(callsToRead([...names, 'last'], false).slice(1)).toEqual([
    [METHODS.range.path, { key: 'last', revision: REVISION, serializable: false }],
  ]);
});
