/** A gateway drops a waiting write that its client no longer wants. */
import { expect, it, onTestFinished } from 'vitest';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { EtcdEngine } from '../../../src/server/etcd/etcd-engine.js';
import { WITHDRAWN } from '../../../src/server/replica/contract/error-replies.js';
import { single } from '../replica/virtual-cluster.js';
import { startServer } from './client/grpc-server.js';
import { REAL_TIME } from './real-time.js';

/** A timer of Node.js can fire up to a millisecond before the clock shows its time. With this clock, every timer does. */
const LAGGING = { ...REAL_TIME, nowMs: () => performance.now() / 1000 };

it.each([
  ['timers agree with the clock', REAL_TIME],
  ['timers fire early', LAGGING],
])('a write that waits for etcd is dropped once it is no longer wanted, if %s', async (_, host) => {
  const { port } = await startServer(() => undefined);
  const access = {
    endpoints: [`http://127.0.0.1:${port}`],
    prefix: '',
    user: null,
    password: null,
    certificates: {},
  };
  const pin = { id: null, save: () => undefined };
  const settings = {
    id: 'n1',
    configuration: newConfiguration(['n1']),
    requestTimeoutMs: 60_000,
    access,
    pin,
  };
  // A read is repeated until its timeout, which would take hours by the lagging clock.
  let isOver = false;
  const after = (delayMs: number, action: () => void) => host.after(delayMs, () => isOver || action());
  const engine = new EtcdEngine(settings, { ...host, after });
  onTestFinished(async () => {
    await engine.close();
    isOver = true;
  });
  let tries = 0;
  const isWanted = (): boolean => ++tries < 3;
  expect(await new Promise((answer) => engine.write(single('SET a 1'), answer, isWanted))).toBe(WITHDRAWN);
});
