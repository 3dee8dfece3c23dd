/** How a real etcd counts the streams of a gateway. */
import { expect, onTestFinished, test } from 'vitest';
import { METHODS } from '../../../../src/contracts/etcd/messages.js';
import { MemberConnection } from '../../../../src/server/etcd/client/member-connection.js';
import { eventually } from '../../../eventually.js';
import { Etcd } from '../attached-etcd.js';
import { hasEtcd } from '../etcd-cluster.js';

test.skipIf(!hasEtcd)('renewals end without a failure, and watchers share a stream', async () => {
  const etcd = await Etcd.start();
  const connection = new MemberConnection(etcd.url, () => ({}));
  onTestFinished(() => connection.close());
  await eventually(() => expect(connection.isReady).toBe(true));
  const metric = async (pattern: string): Promise<number> => {
    const text = await (await fetch(`${etcd.url}/metrics`)).text();
    return Number(new RegExp(`^${pattern}.* (\\d+)$`, 'm').exec(text)?.[1]);
  };
  const failures: unknown[] = [];
  const fail = (error: unknown) => void failures.push(error);
  /** Its answer also shows that the earlier answers of the channel have been read. */
  const renew = () =>
    new Promise<void>((renewed) => {
      const end = connection.stream(METHODS.leaseKeepAlive, { id: 1n }, null, () => renewed(end()), fail);
    });
  const watch = async (key: string, token: string | null): Promise<void> => {
    const seen: string[] = [];
    const end = connection.stream(
      METHODS.watch,
      { create: { key } },
      token,
      ({ created, events }) => seen.push(created ? 'created' : (events[0]?.keyValue?.key ?? 'other')),
      fail,
    );
    await eventually(() => expect(seen).toEqual(['created']));
    for (const name of ['a', 'b', 'c']) await etcd.put(name, '1');
    await eventually(() => expect(seen).toEqual(['created', key]));
    end();
    await eventually(async () => expect(await metric('etcd_debugging_mvcc_watcher_total')).toBe(0));
    await renew();
  };
  const watchStreams = () => metric('grpc_server_started_total{grpc_method="Watch"');
  await watch('a', null);
  await watch('b', null);
  expect(await watchStreams()).toBe(1);
  await watch('c', 'another login');
  expect(await watchStreams()).toBe(2);
  await eventually(async () =>
    expect(await metric('grpc_server_handled_total{grpc_code="OK",grpc_method="LeaseKeepAlive"')).toBe(3),
  );
  expect(failures).toEqual([]);
});
