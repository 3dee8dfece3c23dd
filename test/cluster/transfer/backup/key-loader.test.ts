/** The commands that write copied keys, and how they reach a cluster. */
import { expect, test } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import type { BinaryString } from '../../../../src/base/resp/reply.js';
import type { CallOptions, Keys } from '../../../../src/cluster/api/keys.js';
import { KeyLoader } from '../../../../src/cluster/transfer/backup/key-loader.js';
import type { ArchivedKey } from '../../../../src/contracts/archive/record.js';
import { ENGINES } from '../../../../src/contracts/report/engines.js';

interface Sent {
  readonly command: readonly BinaryString[];
  readonly isBound: boolean;
}

/** Collects all commands, and answers each in a later turn. */
function recordingKeys(refusal: UserError | null = null): {
  keys: Keys;
  sent: Sent[];
  openMax: () => number;
} {
  const sent: Sent[] = [];
  let [open, openMax] = [0, 0];
  const send = async (command: readonly BinaryString[], options?: CallOptions): Promise<null> => {
    if (command[0] === 'EXISTS') return null;
    sent.push({ command, isBound: options?.isBound === true });
    open += 1;
    openMax = Math.max(open, openMax);
    await new Promise((resolve) => setImmediate(resolve));
    open -= 1;
    if (refusal !== null && command[0] !== 'SELECT') throw refusal;
    return null;
  };
  return { keys: { send } as unknown as Keys, sent, openMax: () => openMax };
}

function keysIn(database: number, count: number, value = 'v'): ArchivedKey[] {
  return Array.from({ length: count }, (_, number) => ({
    database,
    key: `k${number}`,
    value,
    expiresAtMs: null,
  }));
}

test('every database is selected before its keys, which all depend on that connection', async () => {
  const { keys, sent } = recordingKeys();
  const loader = new KeyLoader(keys, ENGINES.paxos);
  await loader.load([...keysIn(0, 1), ...keysIn(3, 2)]);
  await loader.delete(keysIn(0, 1));
  await loader.finish();
  expect(sent).toEqual([
    { command: ['SELECT', '0'], isBound: false },
    { command: ['SET', 'k0', 'v'], isBound: true },
    { command: ['SELECT', '3'], isBound: false },
    { command: ['SET', 'k0', 'v'], isBound: true },
    { command: ['SET', 'k1', 'v'], isBound: true },
    { command: ['SELECT', '0'], isBound: false },
    { command: ['DEL', 'k0'], isBound: true },
  ]);
  expect(loader.counts).toEqual({ written: 3, deleted: 1, expired: 0 });
});

test('keys share commands of at most 100 keys if the engine allows it', async () => {
  const { keys, sent } = recordingKeys();
  const loader = new KeyLoader(keys, ENGINES.raft);
  await loader.load(keysIn(0, 250));
  await loader.delete(keysIn(0, 250));
  await loader.finish();
  expect(sent.map(({ command: [name], command }) => `${name} ${command.length - 1}`)).toEqual([
    ...['SELECT 1', 'MSET 200', 'MSET 200', 'MSET 100'],
    ...['DEL 100', 'DEL 100', 'DEL 50'],
  ]);
});

test('expired keys are left out, and expiry times are sent as they are', async () => {
  const { keys, sent } = recordingKeys();
  const loader = new KeyLoader(keys, ENGINES.raft);
  const [key] = keysIn(0, 1) as [ArchivedKey];
  const laterMs = Date.now() + 60_001;
  await loader.load([
    { ...key, expiresAtMs: Date.now() - 1 },
    { ...key, expiresAtMs: laterMs },
  ]);
  await loader.finish();
  expect(sent.slice(1).map(({ command }) => command)).toEqual([['SET', 'k0', 'v', 'PXAT', String(laterMs)]]);
  expect(loader.counts).toEqual({ written: 1, deleted: 0, expired: 1 });
});

test('only some keys are on their way at a time', async () => {
  const { keys, openMax, sent } = recordingKeys();
  const loader = new KeyLoader(keys, ENGINES.paxos);
  await loader.load(keysIn(0, 10_000));
  await loader.finish();
  expect(sent).toHaveLength(10_001);
  expect(openMax()).toBe(2000);
});

test('a refusal names the longest value, if it is long', async () => {
  const refusal = new UserError('REFUSED', 'The cluster rejected the command: too large');
  for (const [value, message] of [
    ['v', refusal.message],
    ['v'.repeat(2 ** 20), `${refusal.message}. The longest value that was sent has 1.0 MiB; its key is k0.`],
  ] as const) {
    const loader = new KeyLoader(recordingKeys(refusal).keys, ENGINES.raft);
    await loader.load(keysIn(0, 1, value));
    await expect(loader.finish()).rejects.toMatchObject({ code: 'REFUSED', message });
    expect(loader.counts.written).toBe(0);
  }
});
