/** NOLOOP hides one change for each that a reply proves, so a wrong proof would hide the write of another client. */
import { expect, it } from 'vitest';
import { certainlyChanged, keyUseOf } from '../../../../../src/server/replica/services/tracking/key-use.js';
import { LocalEngine } from '../../../redis/local-engine.js';

const STATES = ['DEL k', 'SET k 1', 'SET k 1 EX 100', 'HSET k f 1', 'RPUSH k 1', 'SADD k 1', 'ZADD k 1 1'];
/** Where they can, these write what is there already. */
const WRITES = [
  ...[
    'SET k 1',
    'SET k 1 NX',
    'SET k 1 XX',
    'SET k 1 GET',
    'SET k 1 KEEPTTL',
    'SET k 1 PXAT 1',
    'SET k 1 IFEQ 2',
  ],
  ...['SETEX k 100 1', 'PSETEX k 100 1', 'MSET k 1 other 1', 'GETSET k 1', 'SETNX k 1', 'INCR k', 'DECR k'],
  ...['INCRBY k 0', 'DECRBY k 0', 'INCRBYFLOAT k 0', 'DEL k', 'DEL k other', 'UNLINK k k', 'PERSIST k'],
  ...[
    'EXPIRE k 100',
    'EXPIRE k -1',
    'PEXPIRE k 100 NX',
    'HSET k f 1',
    'HMSET k f 1',
    'HSETNX k f 1',
    'HDEL k f',
  ],
  ...[
    'HINCRBY k f 0',
    'HINCRBYFLOAT k f 0',
    'LPUSH k 1',
    'RPUSH k 1',
    'LSET k 0 1',
    'LREM k 0 1',
    'SADD k 1',
  ],
  ...['SREM k 1', 'ZADD k 1 1', 'ZADD k CH 2 1', 'ZADD k INCR 0 1', 'ZREM k 1'],
];

const commandOf = (text: string) => ({ kind: 'single', database: 0, arguments: text.split(' ') }) as const;

it('the feed reports every change that a reply proves', () => {
  const engine = new LocalEngine();
  let reported: string[] = [];
  engine.changes.subscribe({
    changed: ({ changes }) =>
      reported.push(...changes.flatMap((change) => ('key' in change ? change.key : []))),
    missed: () => undefined,
  });
  let provenCount = 0;
  for (const state of STATES) {
    for (const write of WRITES) {
      for (const text of ['FLUSHALL', state]) engine.apply(commandOf(text));
      reported = [];
      const command = commandOf(write);
      const proven = certainlyChanged(command, keyUseOf(command), engine.apply(command));
      expect(reported, `${state}; ${write}`).toEqual(expect.arrayContaining([...proven]));
      provenCount += proven.length;
    }
  }
  expect(provenCount).toBeGreaterThan(100);
});
