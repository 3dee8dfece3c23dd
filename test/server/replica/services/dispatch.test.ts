import { expect, it } from 'vitest';
import { Dispatcher, routeOf } from '../../../../src/server/replica/services/dispatch.js';
import { FENCE_CHECK } from '../../../../src/server/store/locks/handlers.js';
import { LocalEngine } from '../../redis/local-engine.js';

const dispatcher = new Dispatcher(new LocalEngine());

it.each([
  ['GET k', { type: 'read', mayBeLogged: true }],
  ['KEYS *', { type: 'read', mayBeLogged: false }],
  ['SET k v', { type: 'write', isScript: false, choosesKeys: false }],
  ['MSET k v other v', { type: 'write', choosesKeys: false }],
  ['MSETNX k v other v', { type: 'write', choosesKeys: true }],
  ['EVAL return 0', { type: 'write', isScript: true, choosesKeys: true }],
  ['SORT k', { type: 'read' }],
  ['SORT k STORE other', { type: 'write', choosesKeys: true }],
  ['GEORADIUS k 0 0 1 m', { type: 'read' }],
  ['GEORADIUSBYMEMBER k STORE 1 m', { type: 'read' }],
  ['GEORADIUS k 0 0 1 m storedist other', { type: 'write', choosesKeys: true }],
  ['LMPOP 2 k other LEFT', { type: 'write', choosesKeys: true }],
  ['BLPOP k 0', { type: 'blocking' }],
  ['BLPOP k soon', { type: 'write' }],
  ['XREAD STREAMS k 0', { type: 'read' }],
  ['XREAD BLOCK 0 STREAMS k 0', { type: 'blocking' }],
])('dispatches %s as %o', (line, expected) => {
  const words = line.split(' ');
  const route = routeOf(words[0] ?? '');
  const request = route && dispatcher.requestFor(route, dispatcher.commandOf(0, words), 'linearizable');
  expect(request).toMatchObject(expected);
});

it('puts the fences of a transaction first, and follows each valid SELECT', () => {
  const queued = ['GET a', 'SELECT 2', 'GET b', 'SELECT 99', 'FENCE lock 1', 'GET c'];
  const { commands } = dispatcher.transactionOf(
    1,
    queued.map((line) => line.split(' ')),
    [],
  );
  expect(commands.map(({ arguments: words, database }) => [database, ...words])).toEqual([
    [0, FENCE_CHECK, 'lock', '1'],
    [1, 'GET', 'a'],
    [2, 'GET', 'b'],
    [2, 'GET', 'c'],
  ]);
});
