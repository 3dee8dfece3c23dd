import { expect, it, onTestFinished } from 'vitest';
import { processHost } from '../../../src/base/system/process-host.js';
import { clientsOf } from '../../../src/cluster/client/list-clients.js';
import { TOOL_NAME } from '../../../src/contracts/faults/tool-commands.js';
import { connectToNode } from '../../connect-to-node.js';
import { startHost } from './harness.js';

const TIMEOUT_MS = 30_000;

it("lists what each client waits for or subscribes to, without conclave's own connections", async () => {
  const host = await startHost();
  const member = { id: 'n1', host: '127.0.0.1', clientPort: host.port };
  const [worker, listener, tool, waiter] = [
    await host.connect(),
    await host.connect(),
    await host.connect(),
    await host.connect(),
  ];
  const probe = await connectToNode(member, { password: null, timeoutMs: TIMEOUT_MS });
  onTestFinished(() => probe.close());
  await tool.ask(`CLIENT SETNAME ${TOOL_NAME}`, 'LOCK ACQUIRE backup one 60000', 'SELECT 2');
  await worker.ask('CLIENT SETNAME worker', 'SELECT 2');
  await waiter.ask('CLIENT SETINFO LIB-VER 5.11.1', 'CLIENT SETINFO LIB-NAME ioredis');
  const popped = worker.ask('blpop urgent jobs 0', 'PING');
  const locked = waiter.ask('LOCK ACQUIRE backup two 60000 WAIT 60000');
  await listener.ask('SUBSCRIBE news', 'PSUBSCRIBE log.*');
  const list = () => clientsOf(member, { host: processHost, password: null, timeoutMs: TIMEOUT_MS });
  await expect.poll(list).toMatchObject({
    count: 3,
    failure: null,
    clients: [
      { name: 'worker', database: 2, command: 'BLPOP', keys: ['urgent', 'jobs'], keyCount: 2 },
      { library: 'ioredis 5.11.1', command: 'LOCK', keys: ['backup'] },
      { library: null, blockedMs: -1, channels: ['news'], patterns: ['log.*'], subscriptionCount: 2 },
    ],
  });
  await tool.ask('RPUSH jobs 1', 'LOCK BREAK backup');
  await Promise.all([popped, locked]);
  expect((await list()).clients.slice(1)).toMatchObject([
    { command: 'PING', blockedMs: -1, keys: [] },
    { blockedMs: -1, keys: [] },
  ]);
});
