/** Every acknowledged write must be in the last read of its key, unless a later one replaced it. */
import { expect, it } from 'vitest';
import type { Reply } from '../../../../src/base/resp/reply.js';
import type { HistoryCommand } from '../../../../src/verify/check/history.js';
import { judgeFinalValues } from '../../../../src/verify/torture/checks/final-values.js';
import type { Outcome, RunOperation } from '../../../../src/verify/torture/run.js';

/** Takes from `atMs` to 5 ms later. */
function operation(
  atMs: number,
  command: string | HistoryCommand,
  response: Reply,
  outcome: Outcome = 'acknowledged',
): RunOperation {
  return {
    ...{ client: 'c1', node: 'n1', invokedMs: atMs, endedMs: atMs + 5, outcome, response },
    command: typeof command === 'string' ? { kind: 'single', words: command.split(' ') } : command,
  };
}

const finalRead = (key: string, value: string | null): RunOperation => operation(1000, `GET ${key}`, value);
const transaction: HistoryCommand = {
  kind: 'transaction',
  commands: [
    ['SET', 'k', 'v2'],
    ['INCR', 'c'],
  ],
};

const KEPT: readonly (readonly [string, readonly RunOperation[], RunOperation])[] = [
  ['the last write', [operation(0, 'SET k v1', 'OK'), operation(10, 'SET k v2', 'OK')], finalRead('k', 'v2')],
  [
    'either of two concurrent writes',
    [operation(0, 'SET k v1', 'OK'), operation(3, 'SET k v2', 'OK')],
    finalRead('k', 'v1'),
  ],
  [
    'a write of unknown outcome',
    [operation(0, 'SET k v1', null, 'unknown'), operation(10, 'SET k v2', 'OK')],
    finalRead('k', 'v1'),
  ],
  [
    'what a condition left as it was',
    [operation(0, 'SET k v1', 'OK'), operation(10, 'SET k v2 IFEQ v0', null)],
    finalRead('k', 'v1'),
  ],
  [
    'no value after a deletion',
    [operation(0, 'SET k v1', 'OK'), operation(10, 'DEL k', 1)],
    finalRead('k', null),
  ],
  [
    'increments, with those of unknown outcome or without',
    [
      operation(0, 'INCR c', 1),
      operation(10, 'INCR c', null, 'unknown'),
      operation(20, transaction, ['OK', 2]),
    ],
    finalRead('c', '2'),
  ],
];
it.each(KEPT)('accepts %s', (_, operations, read) => {
  expect(judgeFinalValues(operations, [read])).toEqual([]);
});

const LOST: readonly (readonly [string, readonly RunOperation[], RunOperation, string])[] = [
  [
    'a lost write',
    [operation(0, 'SET k v1', 'OK'), operation(10, 'MSET j v0 k v2', 'OK')],
    finalRead('k', 'v1'),
    'it has v1; v2 was acknowledged later',
  ],
  [
    'a lost transaction',
    [operation(0, 'SET k v1', 'OK'), operation(10, transaction, ['OK', 1])],
    finalRead('k', 'v1'),
    'it has v1; v2 was acknowledged later',
  ],
  [
    'a refused write that was done',
    [operation(0, 'SET k v1', null, 'refused')],
    finalRead('k', 'v1'),
    'it has v1, which was never written',
  ],
  [
    'a lost increment',
    [operation(0, 'INCR c', 1), operation(10, 'INCR c', 2), operation(20, 'INCR c', null, 'unknown')],
    finalRead('c', '1'),
    'it has 1, but the acknowledged increments add up to 2, and 1 more may have happened',
  ],
  [
    'an increment that was done twice',
    [operation(0, 'INCR c', 1)],
    finalRead('c', '2'),
    'it has 2, but the acknowledged increments add up to 1',
  ],
];
it.each(LOST)('finds %s', (_, operations, read, message) => {
  expect(judgeFinalValues(operations, [read])).toMatchObject([{ type: 'wrong final value', message }]);
});
