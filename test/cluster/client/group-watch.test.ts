/** A watch against nodes that answer as the test says. The clock moves only when the test moves it. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PushReply } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { GroupWatch } from '../../../src/cluster/client/watch/group-watch.js';
import { useFakeClock } from '../../steady-clock.js';
import { greeting, ListeningNode } from './listening-node.js';

test('a running watch reports missed changes if one node lacks them and the other stays down', async () => {
  useFakeClock();
  const following = greeting(() => new PushReply(['following', 7, 'history']));
  const up = await ListeningNode.start('n1', following);
  const down = await ListeningNode.start('n2', (_, socket) => void socket.destroy());
  const ending = new AbortController();
  onTestFinished(async () => {
    ending.abort();
    await Promise.all([up.stop(), down.stop()]);
  });
  const members = () => [up.address, down.address];
  const watch = new GroupWatch(
    { host: processHost, members, password: null, consistency: 'linearizable', timeoutMs: 1000 },
    { key: 'k' },
    ending.signal,
  );
  await watch.begun();
  let failure: unknown = null;
  watch.next().catch((error: unknown) => (failure = error));
  up.send(new PushReply(['ended', 7, 'COMPACTED the changes are gone']));
  while (down.requests.length === 0) await nextTurn();
  expect(failure).toBeNull();
  for (let step = 0; step < 100 && failure === null; step += 1) await vi.advanceTimersByTimeAsync(100);
  expect(failure).toMatchObject({ code: 'COMPACTED' });
});

test.each([
  ['n1', ['p1', 'n1']],
  ['p1', ['p1']],
])('a watch runs on %s if it is given %j', async (expected, ids) => {
  const following = greeting(() => new PushReply(['following', 7, 'history']));
  const nodes = await Promise.all(ids.map((id) => ListeningNode.start(id, following)));
  const ending = new AbortController();
  onTestFinished(async () => {
    ending.abort();
    await Promise.all(nodes.map((node) => node.stop()));
  });
  const members = () =>
    nodes.map(({ address }) => (address.id === 'p1' ? { ...address, role: 'proxy' as const } : address));
  await new GroupWatch(
    { host: processHost, members, password: null, consistency: 'linearizable', timeoutMs: 30_000 },
    { key: 'k' },
    ending.signal,
  ).begun();
  const asked = nodes.filter(({ requests }) => requests.length > 0);
  expect(asked.map(({ address }) => address.id)).toEqual([expected]);
});
