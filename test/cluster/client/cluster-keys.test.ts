import { afterEach, expect, test, vi } from 'vitest';
import { ErrorReply, OK, type Reply } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import type { Keys } from '../../../src/cluster/api/keys.js';
import { ClusterClient } from '../../../src/cluster/client/cluster-client.js';
import { ClusterKeys } from '../../../src/cluster/client/cluster-keys.js';
import { ENGINES, type EngineName } from '../../../src/contracts/report/engines.js';
import { getKey, parseIncrement, putKey } from '../../../src/ui/cli/keys/key-operations.js';

afterEach(() => {
  vi.restoreAllMocks();
});

/** Keys of a cluster that replies from a list and records the commands it receives. */
function keysOf(replies: readonly Reply[], engine: EngineName = 'raft'): { keys: Keys; sent: string[] } {
  const sent: string[] = [];
  const left = [...replies];
  vi.spyOn(ClusterClient.prototype, 'call').mockImplementation(async (request) => {
    sent.push(request.join(' '));
    return left.shift() ?? null;
  });
  const options = {
    members: () => [],
    password: null,
    consistency: 'linearizable',
    timeoutMs: 1,
  } as const;
  return { keys: new ClusterKeys({ ...options, host: processHost }, ENGINES[engine]), sent };
}

test('put sends the condition and the expiry', async () => {
  const { keys, sent } = keysOf([OK, OK, OK]);
  await putKey(keys, 'k', 'v', {});
  await putKey(keys, 'k', 'v', { ifAbsent: true, ttlMs: 1500 });
  await putKey(keys, 'k', 'v', { ifValue: 'old' });
  expect(sent).toEqual(['SET k v', 'SET k v NX PX 1500', 'SET k v IFEQ old']);
});

test('put reports that nothing was written if the condition fails', async () => {
  await expect(putKey(keysOf([null]).keys, 'k', 'v', { ifAbsent: true })).rejects.toMatchObject({
    code: 'PRECONDITION_FAILED',
    message: expect.stringContaining('already exists'),
  });
});

test('get distinguishes a missing key from an empty value', async () => {
  expect(await getKey(keysOf(['']).keys, 'k')).toBe('');
  await expect(getKey(keysOf([null]).keys, 'k')).rejects.toMatchObject({ code: 'KEY_NOT_FOUND' });
});

test('an error in the command keeps its code', async () => {
  const wrongType = new ErrorReply(
    'WRONGTYPE Operation against a key holding the wrong kind of value',
    'received',
  );
  await expect(getKey(keysOf([wrongType]).keys, 'k')).rejects.toMatchObject({ code: 'WRONGTYPE' });
  const notANumber = new ErrorReply('ERR value is not an integer or out of range');
  await expect(keysOf([notANumber]).keys.increment('k', '1')).rejects.toMatchObject({
    code: 'REFUSED',
  });
});

test('incr keeps 64 bits and accepts only whole numbers', async () => {
  expect(await keysOf([2n ** 62n]).keys.increment('k', parseIncrement('+1'))).toBe('4611686018427387904');
  for (const text of ['1.5', '', '1e3', 'NaN', '9223372036854775808']) {
    expect(() => parseIncrement(text)).toThrow(expect.objectContaining({ kind: 'usage' }));
  }
});

test('del counts the deleted keys', async () => {
  const { keys, sent } = keysOf([2]);
  expect(await keys.delete(['a', 'b', 'c'])).toBe(2);
  expect(sent).toEqual(['DEL a b c']);
});

test('del sends a command for each key under Paxos', async () => {
  const { keys, sent } = keysOf([1, 0, 1], 'paxos');
  expect(await keys.delete(['a', 'b', 'c'])).toBe(2);
  expect(sent).toEqual(['DEL a', 'DEL b', 'DEL c']);
});

test('scan continues until the cursor is 0, lists each key once, and sorts them', async () => {
  const { keys, sent } = keysOf([
    ['7', ['b', 'a']],
    ['0', ['a', 'c']],
  ]);
  const found = await keys.scan('u*', 10);
  expect(found).toEqual(['a', 'b', 'c']);
  expect(sent[0]).toBe('SCAN 0 MATCH u\\** COUNT 1000');
  expect(sent[1]).toContain('SCAN 7');
});

test('scan stops at its limit', async () => {
  const { keys } = keysOf([['7', ['a', 'b', 'c']]]);
  expect(await keys.scan('', 2)).toEqual(['a', 'b']);
});

test.each([
  ['raft', [['1', null]], ['MGET a b']],
  ['paxos', [['1'], [null]], ['MGET a', 'MGET b']],
] as const)(
  '%s: values are read with the commands that the engine supports',
  async (engine, replies, requests) => {
    const { keys, sent } = keysOf(replies as readonly Reply[], engine);
    expect(await keys.read(['a', 'b'])).toEqual([
      { key: 'a', value: '1' },
      { key: 'b', value: null },
    ]);
    expect(sent).toEqual(requests);
  },
);

test('scan matches the prefix literally', async () => {
  const { keys, sent } = keysOf([['0', []]]);
  await keys.scan('a*b?[c]\\^', 1);
  expect(sent).toEqual(['SCAN 0 MATCH a\\*b\\?\\[c\\]\\\\\\^* COUNT 1000']);
});
