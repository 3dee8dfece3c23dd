/** `Keys` that stay open between the commands of a session. */
import { expect, test } from 'vitest';
import type { Backend } from '../../../../src/cluster/api/backend.js';
import type { Keys, KeysOptions } from '../../../../src/cluster/api/keys.js';
import { OpenKeys } from '../../../../src/ui/repl/session/open-keys.js';

/** A cluster that records which keys are open, by their timeout. */
function cluster(): { backend: Backend; open: Set<number> } {
  const open = new Set<number>();
  let count = 0;
  const keys = async ({ timeoutMs }: KeysOptions): Promise<Keys> => {
    const number = timeoutMs + count / 100;
    count += 1;
    open.add(number);
    return { close: () => void open.delete(number) } as unknown as Keys;
  };
  return { backend: { connectionKey: 'one', keys } as unknown as Backend, open };
}

const optionsFor = (timeoutMs: number): KeysOptions => ({
  nodes: null,
  consistency: 'linearizable',
  timeoutMs,
});

test('the same options share one connection, even for concurrent calls', async () => {
  const { backend, open } = cluster();
  const keys = new OpenKeys();
  const [one, other] = await Promise.all([keys.of(backend, optionsFor(1)), keys.of(backend, optionsFor(1))]);
  expect(other).toBe(one);
  expect(await keys.of(backend, optionsFor(1))).toBe(one);
  expect(open.size).toBe(1);
});

test('closes the oldest keys if more than eight are open, and all on close', async () => {
  const { backend, open } = cluster();
  const keys = new OpenKeys();
  for (let timeoutMs = 1; timeoutMs <= 9; timeoutMs += 1) await keys.of(backend, optionsFor(timeoutMs));
  expect([...open].map(Math.floor)).toEqual([2, 3, 4, 5, 6, 7, 8, 9]);
  keys.close();
  expect(open.size).toBe(0);
});
