/** Runs each command of the catalogue twice on a real store, with and without its keys, and checks what its description declares. */
import { expect, test } from 'vitest';
import { describedWrite } from '../../../../src/base/resp/catalog/catalog.js';
import { keysOf } from '../../../../src/base/resp/catalog/command-keys.js';
import { isScriptCommand } from '../../../../src/base/resp/catalog/scripts.js';
import { isIdempotentWrite, type WriteEffect } from '../../../../src/base/resp/catalog/traits.js';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { ErrorReply, NULL_ARRAY, type Reply } from '../../../../src/base/resp/reply.js';
import { mayBlock } from '../../../../src/server/replica/services/blocking/parse-wait.js';
import { commandTable, longHandlerOf } from '../../../../src/server/store/commands/command-table.js';
import { DENSE_BYTES } from '../../../../src/server/store/commands/hyperloglog/dense.js';
import { CASES, commandOf, requestsIn } from '../../../benchmarks/complexity/cases.js';
import { Machine, plain } from '../../../server/store/machine.js';

const SIZE = 40;
const FILLING = [
  `SET string ${'x'.repeat(5000)}; SET line x; MSET <key# v>; HSET hash <m# #>; RPUSH list <m# m#>; SADD set <m#>`,
  'ZADD zset <# m#>; ZADD words <0 m#>; PFADD counter <m#>; PFDEBUG TODENSE counter',
  ...Array.from({ length: SIZE }, (_, at) => `XADD stream ${at + 1} f v`),
  'XGROUP CREATE stream fresh 0; XGROUP CREATE stream busy 0; XREADGROUP GROUP busy c STREAMS stream >',
].join('; ');
const FILLING_REQUESTS = requestsIn(FILLING, SIZE);
const READS: Readonly<Record<string, readonly [size: string, value: string]>> = {
  string: ['STRLEN', 'GET @'],
  hash: ['HLEN', 'HGETALL @'],
  list: ['LLEN', 'LRANGE @ 0 -1'],
  set: ['SCARD', 'SMEMBERS @'],
  zset: ['ZCARD', 'ZRANGE @ 0 -1 WITHSCORES'],
  stream: ['XLEN', 'XINFO STREAM @ FULL COUNT 0'],
};

function stateOf(machine: Machine) {
  const keys = (machine.run('KEYS *') as string[]).sort();
  const contents: unknown[] = [];
  let size = 0;
  for (const key of keys) {
    const [readSize, readValue] = READS[`${plain(machine.call('TYPE', key))}`] ?? expect.unreachable();
    size += Number(machine.call(readSize, key));
    contents.push([key, machine.run(readValue.replace('@', key))]);
  }
  const values = JSON.stringify(contents);
  const data = values + keys.map((key) => machine.call('PTTL', key)).join();
  return { keys, values, data, size, bytes: machine.store.dataBytes };
}

type State = ReturnType<typeof stateOf>;

function isEmpty(reply: Reply): boolean {
  return (
    reply === NULL_ARRAY ||
    plain(reply) === 'none' ||
    ['null', '0', '[]'].includes(JSON.stringify(flatReply(reply)))
  );
}

/** Returns the state after the command. */
function runAndCheck(machine: Machine, words: string[], before: State, isRepeat: boolean): State {
  const [name = ''] = words;
  const { description, lookup } = commandTable.get(name)?.specification ?? expect.unreachable();
  const keys = keysOf(description, words);
  const written: string[] = [];
  const stop = machine.store.changes.subscribe({
    changed: ({ changes }) =>
      written.push(...changes.flatMap((change) => ('key' in change ? [change.key] : []))),
    missed: () => expect.unreachable(),
  });
  const reply = machine.call(...words);
  stop();
  const after = stateOf(machine);
  const hasChanged = before.data !== after.data;
  const write = describedWrite(name);
  if (write === undefined || reply instanceof ErrorReply) expect(hasChanged).toBe(false);
  if (reply instanceof ErrorReply) return after;

  const found = keys.map((key) => before.keys.includes(key));
  if (lookup === 'value') expect([reply !== null]).toEqual(found);
  if (lookup === 'values') expect((reply as Reply[]).map((value) => value !== null)).toEqual(found);
  if (lookup === 'count') expect(reply).toBe(found.filter(Boolean).length);
  if (lookup === 'whole') expect([!isEmpty(reply)]).toEqual(found);
  if (lookup === 'page') expect(reply).toEqual([expect.any(String), expect.any(Array)]);
  if (write === undefined) return after;

  const { effect, growth, proof = '' } = write;
  const holds: Record<WriteEffect, boolean> = {
    adds: hasChanged,
    pushes: isEmpty(reply) || words.includes('MINID') || words.includes('MAXLEN') || after.size > before.size,
    takes:
      isEmpty(Array.isArray(reply) ? reply.filter((item) => item !== null) : reply) ||
      after.size < before.size,
    reserves: after.size === before.size,
    combines: new Set(written).size <= 1 && growth !== undefined,
    claims: !isRepeat || isEmpty(reply),
    replaces: words.includes('NX') || keys.every((key) => written.includes(key)),
    deletes: keys.every((key) => !after.keys.includes(key)),
    flushes: after.keys.length === 0,
    'sets-members': after.size >= before.size && keys.every((key) => after.keys.includes(key)),
    'removes-members': before.size - after.size === reply,
    expires: after.values === before.values,
    updates: !isRepeat || !hasChanged,
    other: true,
  };
  expect(holds[effect], effect).toBe(true);
  if (isRepeat && isIdempotentWrite(write)) expect(hasChanged, 'a repeat changes data').toBe(false);
  if (proof === 'always-changes') expect(hasChanged, proof).toBe(true);
  // A consumer that reads its own history is the one exception, which `showsChange` knows.
  const readsHistory = name === 'XREADGROUP' && !words.includes('>');
  if (proof === 'counts-changes' || (proof === 'empty-if-unchanged' && !readsHistory))
    expect(hasChanged, proof).toBe(!isEmpty(reply));
  if (proof.startsWith('always') || (proof.startsWith('counts') && Number(reply) >= keys.length))
    expect(written, proof).toEqual(expect.arrayContaining([...keys]));
  // Each word may cost some bookkeeping, and a read by a group creates pending entries.
  if (effect !== 'reserves')
    expect(after.bytes - before.bytes, 'growth').toBeLessThanOrEqual(
      200 * words.length + (growth?.(words) ?? 0),
    );
  if (write.isLong) expect(longHandlerOf(name), 'a handler that pauses').not.toBeNull();
  return after;
}

test.each([...commandTable.keys()].filter((name) => !isScriptCommand(name)))(
  '%s does what it declares',
  (name) => {
    const cases = CASES.filter((each) => commandOf(each) === name);
    expect(cases).not.toEqual([]);
    expect(mayBlock(name)).toBe(commandTable.get(name)?.specification.flags.includes('blocking'));
    for (const requests of cases
      .map(({ text }) => requestsIn(text, SIZE))
      .flatMap((own) => [own, [...FILLING_REQUESTS, ...own]])) {
      const machine = new Machine();
      const words = requests.pop() ?? [];
      for (const request of requests) machine.call(...request);
      const between = runAndCheck(machine, words, stateOf(machine), false);
      runAndCheck(machine, words, between, true);
    }
  },
);

test('a HyperLogLog grows to the size of a dense counter', () => {
  expect(describedWrite('PFADD')?.growth?.([])).toBe(DENSE_BYTES);
});
