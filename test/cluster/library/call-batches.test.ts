/** Calls and answers cross between threads in batches. */
import { MessageChannel } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { serveCalls } from '../../../src/cluster/library/call-batches.js';
import type { Answer } from '../../../src/cluster/library/thread-messages.js';

/** Returns the messages that answer `count` calls. */
async function call(count: number, answerOf: (id: number) => Promise<unknown>): Promise<Answer[][]> {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const messages: Answer[][] = [];
  serveCalls(port2, async ({ id }) => JSON.stringify({ id, value: await answerOf(id) }));
  for (let id = 0; id < count; id += 1) port1.postMessage({ id, name: 'get', values: [] });
  await new Promise<void>((resolve) => {
    port1.on('message', (text: string) => {
      messages.push(JSON.parse(text));
      if (messages.flat().length === count) resolve();
    });
  });
  return messages;
}

test('a flood of calls starts in order, lets other work run, and is answered in few messages', async () => {
  const started: number[] = [];
  let startedByNextTurn = 0;
  const messages = await call(2000, async (id) => {
    if (started.push(id) === 1) setImmediate(() => (startedByNextTurn = started.length));
  });
  expect(started).toEqual(Array.from({ length: 2000 }, (_, id) => id));
  expect(startedByNextTurn).toBeLessThan(1000);
  expect(messages.length).toBeLessThan(20);
});

test('an answer does not wait for an earlier call', async () => {
  const second = Promise.withResolvers<void>();
  const messages = await call(2, async (id) =>
    id === 0 ? second.promise : void setImmediate(second.resolve),
  );
  expect(messages.map((answers) => answers.map(({ id }) => id))).toEqual([[1], [0]]);
});

test('large answers are not joined', async () => {
  expect(await call(3, async () => 'x'.repeat(600_000))).toHaveLength(3);
});
