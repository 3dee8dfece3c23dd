/** WAITAOF claims only what is on disk. */
import { expect, test } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import type { NodeConfiguration } from '../../../../src/contracts/configuration/configuration.js';
import { startHost, until } from '../harness.js';

async function connect(configuration: Partial<NodeConfiguration>) {
  const host = await startHost({ configuration });
  host.engine.replicas = 2;
  return { engine: host.engine, client: await host.connect() };
}

test.each([
  [{}, [1, 2]],
  [{ skipsSync: true }, [0, 0]],
])('a cluster with %j answers %j without a write', async (configuration, counts) => {
  const { client, engine } = await connect(configuration);
  expect([await client.call('WAITAOF 1 1 0'), engine.asked]).toEqual([counts, []]);
});

test('with sync off, nothing counts until a barrier is committed', async () => {
  const { client, engine } = await connect({ sync: false });
  expect((await client.ask('MULTI', 'WAITAOF 1 0 0', 'EXEC')).at(-1)).toEqual([[0, 0]]);
  engine.refusal = new ErrorReply('TRYAGAIN the leader has changed');
  expect(await client.call('WAITAOF 1 0 20')).toEqual([0, 0]);
  client.send('WAITAOF 1 0 0');
  await until(() => engine.asked.length > 2);
  engine.refusal = null;
  expect([await client.next(1), engine.openCounts]).toEqual([[[1, 2]], 0]);
});
