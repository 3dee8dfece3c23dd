/** What happens to a command and to the state of its connection when the connection is lost. */
import { expect, test } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import type { Backend } from '../../../../src/cluster/api/backend.js';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import type { CallOptions, Keys, KeysOptions } from '../../../../src/cluster/api/keys.js';
import { RedisLine, type Route } from '../../../../src/ui/repl/session/redis-line.js';

/** A connection that fails during the next command after `lose` is called. */
function connection(): { route: Route; lose: () => void; callOptions: (CallOptions | undefined)[] } {
  const callOptions: (CallOptions | undefined)[] = [];
  let isLost = false;
  let connectedTo: string | null = 'n1';
  let given: KeysOptions | undefined;
  const keys = {
    get connectedTo() {
      return connectedTo;
    },
    send: async (words: readonly string[], options?: CallOptions) => {
      callOptions.push(options);
      if (!isLost) {
        given?.settings?.remember(words, OK);
        return OK;
      }
      connectedTo = null;
      throw new ClientError('UNKNOWN_OUTCOME', 'no answer came', 'look');
    },
    close: () => undefined,
  } as unknown as Keys;
  const open = async (options: KeysOptions): Promise<Keys> => {
    given = options;
    return keys;
  };
  const backend = { connectionKey: 'one', nodes: [{ id: 'n1' }], keys: open } as unknown as Backend;
  const lose = (): void => {
    isLost = true;
  };
  return {
    route: { backend, options: { nodes: null, consistency: 'linearizable', timeoutMs: 1 } },
    lose,
    callOptions,
  };
}

test('losing the connection before EXEC leaves a transaction that can only be ended', async () => {
  const { route, lose } = connection();
  const line = new RedisLine();
  await line.call(route, ['MULTI']);
  lose();
  await expect(line.call(route, ['SET', 'a', '1'])).rejects.toMatchObject({
    code: 'CONNECTION_LOST',
    message: expect.stringContaining('None of its commands were run'),
  });
  expect(line).toMatchObject({ inTransaction: true, lost: 'MULTI', boundTo: null });
});

test('losing the connection during EXEC leaves the outcome unknown, and ends the transaction', async () => {
  const { route, lose } = connection();
  const line = new RedisLine();
  await line.call(route, ['MULTI']);
  lose();
  await expect(line.call(route, ['EXEC'])).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  expect(line).toMatchObject({ inTransaction: false, boundTo: null });
});

test('losing the connection keeps the selected database', async () => {
  const { route, lose } = connection();
  const line = new RedisLine();
  await line.call(route, ['SELECT', '3']);
  lose();
  await expect(line.call(route, ['SET', 'a', '1'])).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  expect(line).toMatchObject({ database: 3, boundTo: null });
});

test('commands are bound to the connection while it has state', async () => {
  const { route, callOptions } = connection();
  const line = new RedisLine();
  for (const name of ['GET', 'WATCH', 'GET', 'UNWATCH', 'GET']) await line.call(route, [name, 'a']);
  expect(callOptions.map((options) => options?.isBound)).toEqual([false, false, true, true, false]);
});

test.each(['MULTI', 'WATCH'])('a %s that is lost on its way lets no transaction run', async (name) => {
  const { route, lose } = connection();
  const line = new RedisLine();
  lose();
  await expect(line.call(route, [name])).rejects.toThrow();
  expect(line.lost).toBe(name);
});
