/** A call that reaches a real etcd only after its gateway has given it up does not undo later writes. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { METHODS } from '../../../src/contracts/etcd/messages.js';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { failureOf } from '../../../src/server/etcd/client/call-failure.js';
import { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { EtcdEngine } from '../../../src/server/etcd/etcd-engine.js';
import { single } from '../replica/virtual-cluster.js';
import { plain } from '../store/machine.js';
import { EtcdCluster, hasEtcd } from './etcd-cluster.js';
import { portsFor } from './ready-gateways.js';
import { REAL_TIME } from './real-time.js';

/** Keeps the next transaction that writes on its way, as a paused member would. */
function delayNextWrite(): Promise<{
  giveUp(): void;
  refuse(): void;
  deliver(): void;
  deliverUnanswered(): Promise<unknown>;
}> {
  const { call } = EtcdClient.prototype;
  return new Promise((caught) => {
    const spy = vi.spyOn(EtcdClient.prototype, 'call');
    spy.mockImplementation(function (this: EtcdClient, method, request, options, done, failed) {
      const deliver = () => call.call(this, method, request, options, done, failed);
      const { success = [] } = request as { success?: object[] };
      if (method !== METHODS.transaction || success.every((each) => 'range' in each)) return deliver();
      spy.mockRestore();
      caught({
        deliver,
        refuse: () =>
          failed(failureOf({ status: 8, text: 'etcdserver: too many requests', isUnsent: false })),
        giveUp: () => failed({ type: 'unknown', text: 'no answer' }),
        deliverUnanswered: () =>
          new Promise((end, fail) => call.call(this, method, request, options, end, fail)),
      });
    });
  });
}

describe.skipIf(!hasEtcd)('the write barrier on etcd', () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = EtcdCluster.start(await portsFor(1));
  });
  afterAll(() => etcd.stop());

  async function openGateway() {
    const endpoints = etcd.nodes.map(({ endpoint }) => endpoint);
    const access = { endpoints, prefix: 'p/', user: null, password: null, certificates: {} };
    const pin = { id: null, save: () => undefined };
    const configuration = newConfiguration(['n1']);
    const engine = new EtcdEngine(
      { id: 'n1', configuration, requestTimeoutMs: 60_000, access, pin },
      REAL_TIME,
    );
    onTestFinished(() => engine.close());
    const write = (text: string) =>
      new Promise((done) => engine.write(single(text), (reply) => done(plain(reply))));
    const read = (text: string) =>
      new Promise((done) => engine.read(single(text), 'linearizable', (reply) => done(plain(reply))));
    await write('MSET a old b old');
    return { read, write };
  }

  const CALLS = [
    { texts: ['SET a late'], values: ['late', 'old'] },
    { texts: ['SET a late', 'SET b late'], values: ['late', 'late'] },
    { texts: ['FLUSHALL'], values: [null, null] },
  ];

  it.each(CALLS)('$texts does nothing after a later write', async ({ texts }) => {
    const { read, write } = await openGateway();
    const delayed = delayNextWrite();
    const [first] = texts.map(write);
    (await delayed).giveUp();
    expect(await first).toContain('UNKNOWNOUTCOME');
    await write('SET a new');
    await (await delayed).deliverUnanswered();
    expect(await read('GET a')).toBe('new');
  });

  it('stays due if etcd is too busy for it', async () => {
    const { read, write } = await openGateway();
    const [late, first] = [delayNextWrite(), write('SET a late')];
    (await late).giveUp();
    await first;
    const [barrier, second] = [delayNextWrite(), write('SET a refused')];
    (await barrier).refuse();
    expect(await second).toMatch(/^TRYAGAIN/);
    await write('SET a new');
    await (await late).deliverUnanswered();
    expect(await read('GET a')).toBe('new');
  });

  it.each(CALLS)('$texts is still done if another gateway writes the barrier', async ({ texts, values }) => {
    const [one, other] = [await openGateway(), await openGateway()];
    const slow = delayNextWrite();
    const replies = Promise.all(texts.map(one.write));
    await slow;
    const lost = delayNextWrite();
    void other.write('SET c 1');
    (await lost).giveUp();
    await other.write('SET c 2');
    (await slow).deliver();
    await replies;
    expect(await other.read('MGET a b')).toEqual(values);
  });
});
