/** Sends the same calls to the model and to a real etcd, and compares their answers, errors and events. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import {
  BY_CREATION,
  CREATE_REVISION,
  GREATER,
  LEASE,
  LESS,
  METHODS,
  type Method,
  MOD_REVISION,
  type SentCompare,
  type SentOperation,
  type SentTransaction,
  VALUE,
  type WatchAnswer,
} from '../../../../src/contracts/etcd/messages.js';
import { MemberConnection } from '../../../../src/server/etcd/client/member-connection.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { Etcd } from '../attached-etcd.js';
import { hasEtcd } from '../etcd-cluster.js';
import { EtcdModel, type MethodName } from './etcd-model.js';
import { EtcdError } from './model-store.js';

const OPTIONS = { timeoutMs: 60_000, token: null, needsLeader: false };
const ALL = { key: '\0', rangeEnd: '\0' };

/** Of the headers, only the outermost revision counts. The time that a lease has left depends on the machine. */
function comparable(answer: { header?: { revision: number } | null }): unknown {
  const text = JSON.stringify({ ...answer, revision: answer.header?.revision }, (name, value) => {
    if (name === 'header' || name === 'memberId') return undefined;
    if (name === 'ttlSeconds') return Math.sign(value);
    // etcd lists these in any order.
    if (name === 'keys' && Array.isArray(value)) return value.toSorted();
    if (name === 'leases') return value.map(({ id }: { id: bigint }) => String(id)).sort();
    return typeof value === 'bigint' ? String(value) : value;
  });
  return JSON.parse(text);
}

async function startBoth(operationsMax = 128) {
  const etcd = await Etcd.start(`--max-txn-ops=${operationsMax}`);
  const clock = { nowMs: 0 };
  const model = new EtcdModel(() => clock.nowMs);
  model.operationsMax = operationsMax;
  let connections = 0;
  const connection = new MemberConnection(
    etcd.url,
    () => ({}),
    () => void connections++,
  );
  onTestFinished(() => connection.close());
  const connected = (restarts: number) =>
    expect.poll(() => connection.isReady && connections > restarts).toBe(true);
  await connected(0);
  const errors = new Set<string>();
  const call = async (name: MethodName, request: unknown) => {
    const method = METHODS[name] as Method<unknown, object>;
    const real = await new Promise((end) =>
      connection.call(
        method,
        request,
        OPTIONS,
        (answer) => end(comparable(answer)),
        ({ status, text }) => end(`${status} ${text}`),
      ),
    );
    let modelled: unknown;
    try {
      modelled = comparable(method.answer.decode(model.call(method.path, method.request.encode(request))));
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      modelled = `${error.status} ${error.message}`;
      errors.add(error.message);
    }
    expect(modelled, `${name} ${JSON.stringify(comparable({ request } as object))}`).toEqual(real);
  };
  /** Returns the function that compares the two streams. etcd may join the events of several revisions in one answer. */
  const watch = (create: object) => {
    const [real, modelled] = [[], []] as [unknown[], unknown[]];
    const items = ({ compactRevision, created, events }: WatchAnswer) =>
      events.length > 0 ? events : [{ compactRevision, created }];
    const cancel = connection.stream(
      METHODS.watch,
      { create },
      null,
      (answer) => real.push(...items(answer)),
      (error) => real.push(error),
    );
    model.watch(METHODS.watch.request.encode({ create }), (answer) =>
      modelled.push(...items(METHODS.watch.answer.decode(answer))),
    );
    return async () => {
      await expect.poll(() => real.length).toBeGreaterThanOrEqual(modelled.length);
      expect(modelled).toEqual(real);
      cancel();
    };
  };
  return { call, clock, connected, errors, etcd, model, watch };
}

function randomCalls(random: Random, model: EtcdModel): () => [MethodName, unknown] {
  const key = () => random.pick(['a', 'a\0', 'b', 'b/1', 'b/2', 'c', 'd', '\xff']);
  const span = () =>
    random.chance(0.75)
      ? { key: key() }
      : random.pick([
          { key: 'a', rangeEnd: 'c' },
          { key: 'b/', rangeEnd: 'b0' },
        ]);
  const value = () => random.pick(['', '1', '10', '2', '\xff']);
  const lease = () => random.pick([1n, 2n, 0x636c000000000003n]);
  const revision = () => Math.max(1, model.store.revision + random.integer(-6, 1));
  const put = () => ({ key: key(), value: value(), lease: random.chance(0.3) ? lease() : 0n });
  const range = () => ({
    ...(random.chance(0.3) ? ALL : span()),
    limit: random.pick([0, 0, 1, 2]),
    ...random.pick([{}, { keysOnly: true }, { countOnly: true }, { revision: revision() }]),
  });
  const compare = (): SentCompare => ({
    ...span(),
    result: random.pick([0, GREATER, LESS]),
    ...random.pick([
      { target: VALUE, value: value() },
      { target: LEASE, lease: random.pick([0n, lease()]) },
      { target: MOD_REVISION, modRevision: random.pick([0, revision()]) },
      { target: CREATE_REVISION, createRevision: random.pick([0, revision()]) },
    ]),
  });
  const some = <Item>(most: number, draw: () => Item) =>
    Array.from({ length: random.integer(0, most) }, draw);
  const transaction = (depth: number): SentTransaction => {
    const operation = (): SentOperation =>
      depth < 2 && random.chance(0.3)
        ? { transaction: transaction(depth + 1) }
        : random.pick([{ put: put() }, { range: range() }, { deleteRange: { key: key() } }]);
    return { compare: some(2, compare), success: some(3, operation), failure: some(2, operation) };
  };
  return () =>
    random.chance(0.5)
      ? ['transaction', transaction(0)]
      : random.pick<[MethodName, unknown]>([
          ['put', put()],
          ['put', put()],
          ['range', range()],
          ['deleteRange', span()],
          ['leaseGrant', { id: lease(), ttlSeconds: 9000 }],
          [random.pick(['leaseRevoke', 'leaseTimeToLive']), { id: lease() }],
          random.pick<[MethodName, unknown]>([
            ['leaseTimeToLive', { id: lease(), keys: true }],
            ['leaseLeases', {}],
          ]),
        ]);
}

describe.skipIf(!hasEtcd)(`the model answers like etcd (needs etcd; TEST_SEED=${TEST_SEED})`, () => {
  test('to random calls, also after a compaction and under the alarm of the quota', async () => {
    const { call, errors, etcd, model, watch } = await startBoth(7);
    const draw = randomCalls(new Random(TEST_SEED, 'calls'), model);
    const play = async (count: number) => {
      for (let left = IS_CAMPAIGN ? 10 * count : count; left > 0; left -= 1) await call(...draw());
    };
    const compareEvents = watch({ ...ALL, startRevision: 2, previous: true });
    await play(500);
    await compareEvents();
    const revision = model.store.revision - 3;
    for (const offset of [0, 0, 9]) await call('compact', { revision: revision + offset });
    await play(100);
    for (const offset of [-1, 1])
      await watch({ key: 'a', rangeEnd: 'c', startRevision: revision + offset })();
    const { header } = await etcd.call('maintenance/status');
    await etcd.call('maintenance/alarm', {
      action: 'ACTIVATE',
      alarm: 'NOSPACE',
      memberID: header.member_id,
    });
    model.isFull = true;
    await call('alarms', {});
    await play(150);
    // The calls have caused every error that the model has.
    expect([...errors]).toHaveLength(7);
  });

  test('when it sorts by creation, is restored, and ends a lease', async () => {
    const { call, clock, connected, etcd, model, watch } = await startBoth();
    for (const key of ['c', 'a', 'b', 'c']) await call('put', { key });
    await call('range', { ...ALL, ...BY_CREATION, limit: 2 });
    const restores = [model.snapshot(), await etcd.snapshot()];
    await connected(1);
    await call('put', { key: 'lost' });
    for (const restore of restores) await restore();
    await connected(2);
    const compareEvents = watch({ ...ALL, startRevision: 2 });
    await call('leaseGrant', { id: 4n, ttlSeconds: 9000 });
    await call('put', { key: 'c', lease: 4n });
    for (const key of ['c', 'missing']) {
      const success = [{ put: { key, value: 'kept', ignoreLease: true } }];
      const compare = [{ target: LEASE, key, lease: 4n }];
      await call('transaction', { success });
      await call('transaction', { success: [{ transaction: {} }, { transaction: { compare, success } }] });
    }
    await call('leaseGrant', { id: 5n, ttlSeconds: 3 });
    await call('transaction', { success: ['b', 'a'].map((key) => ({ put: { key, lease: 5n } })) });
    for (const id of [4n, 6n]) await call('leaseKeepAlive', { id });
    clock.nowMs = 3000;
    model.expireLeases();
    await compareEvents();
    await call('range', ALL);
  });
});
