import { expect, test, vi } from 'vitest';
import { ClientMemory, OWN_BYTES } from '../../../../src/server/redis/limits/client-memory.js';

const LIMIT = 100 * OWN_BYTES;

function outputWith(bytes: number) {
  const spool = { bytes: 0, isOpen: false, hasSlowReader: false };
  const output = {
    bytes,
    spool,
    builtBytes: 0,
    isCaughtUp: bytes === 0,
    isHurried: false,
    hurry: () => {
      output.isHurried = true;
    },
    evict: vi.fn(),
    flushSoon: vi.fn(),
  };
  return output;
}

/** Each connection has this many unread bytes. */
function memoryWith(...sizes: number[]) {
  const outputs = sizes.map(outputWith);
  const holders = outputs.map((output) => ({ output, unfinishedBytes: 0, isStuck: false, giveUpInput() {} }));
  const memory = new ClientMemory({ inputBytesTotalMax: LIMIT, outputBytesTotalMax: LIMIT }, () => holders);
  for (const bytes of sizes) memory.changeOutput(bytes, 0);
  return { memory, outputs, hurried: () => outputs.map(({ isHurried }) => isHurried) };
}

test('replies that wait for room do not wait for each other', () => {
  const { memory, outputs } = memoryWith(0.6 * LIMIT);
  memory.changeOutput(1.2 * LIMIT, 1.2 * LIMIT);
  expect(memory.hasRoom(outputs[0]!, 0.6 * LIMIT)).toBe(false);
  memory.changeOutput(-0.6 * LIMIT, 0);
  expect(memory.hasRoom(outputs[0]!, 0.6 * LIMIT)).toBe(true);
});

test('a reply that has found no room is tried again when another client has read', () => {
  const { memory, outputs } = memoryWith(LIMIT - 1, 1);
  expect(memory.hasRoom(outputs[1]!, OWN_BYTES)).toBe(false);
  memory.changeOutput(-OWN_BYTES, 0);
  expect(outputs[1]!.flushSoon).toHaveBeenCalledOnce();
});

test('only a client that has read all its replies may use the reserve, which has a bound', () => {
  const { memory, outputs } = memoryWith(LIMIT - 1, 1, 0);
  expect(outputs.map((output) => memory.hasRoom(output, LIMIT / 4))).toEqual([false, false, true]);
  expect(memory.hasRoom(outputs[2]!, LIMIT / 4 + 1)).toBe(false);
});

test.each([
  ['has unread replies itself, only the largest', 2, [true, false, false, false]],
  ['has read all, every large one', 3, [true, true, false, false]],
])('while a client waits that %s must hurry', (_, waiting, expected) => {
  const { hurried, memory, outputs } = memoryWith(0.7 * LIMIT, 0.6 * LIMIT, 1, 0);
  expect(memory.hasRoom(outputs[waiting]!, OWN_BYTES)).toBe(false);
  memory.sweep();
  expect(hurried()).toEqual(expected);
});

test.each(['endClaim', 'forget'] as const)(
  'room that becomes free is kept for a client that has read all, until %s',
  (end) => {
    const { memory, outputs } = memoryWith(1.25 * LIMIT, 0);
    const [behind, caughtUp] = [outputs[0]!, outputs[1]!];
    expect(memory.hasRoom(caughtUp, LIMIT / 2)).toBe(false);
    memory.changeOutput(-0.5 * LIMIT, 0);
    expect([memory.hasRoom(behind, OWN_BYTES), memory.hasRoom(caughtUp, LIMIT / 2)]).toEqual([false, true]);
    memory[end](caughtUp);
    expect(behind.flushSoon).toHaveBeenCalledOnce();
    expect(memory.hasRoom(behind, OWN_BYTES)).toBe(true);
  },
);
