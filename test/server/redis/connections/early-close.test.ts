/** A client that closes before its requests have started leaves no connection behind. The endpoint passes on every close like that. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { startHost, turns, until } from '../harness.js';
import { LocalEngine } from '../local-engine.js';

/** The client has closed its side while `first` still runs. */
async function closeEarly(first: string, ...later: string[]) {
  const host = await startHost({ engine: new LocalEngine('manually'), limits: { requestTimeoutMs: 50 } });
  const client = await host.connect();
  client.send(first, ...later);
  client.socket.end();
  await until(() => host.engine.open > 0);
  await turns();
  host.engine.answers = 'soon';
  return { client, engine: host.engine };
}

it.each(['SUBSCRIBE news', 'PSUBSCRIBE n*', 'WATCH k'])(
  '%s on a node whose turn is used up',
  async (command) => {
    const { client, engine } = await closeEarly(command, command);
    // Every look at the clock takes more than half a turn.
    let nowMs = performance.now();
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
      nowMs += 6;
      return nowMs;
    });
    onTestFinished(() => clock.mockRestore());
    engine.answers = 'at once';
    engine.release();
    await until(() => client.ended, 10_000);
  },
);

it('SUBSCRIBE without a majority', async () => {
  const { client, engine } = await closeEarly('SET k 1', 'SUBSCRIBE news');
  engine.refusal = new ErrorReply('CLUSTERDOWN no majority');
  engine.release();
  await until(() => client.ended, 10_000);
  expect(client.replies).toHaveLength(2);
});

it('WAIT without a timeout, for more replicas than there are', async () => {
  const { client, engine } = await closeEarly('SET k 1', 'WAIT 9 0');
  engine.release();
  await until(() => client.ended, 10_000);
  expect(await client.next(2)).toEqual(['OK', 0]);
});
