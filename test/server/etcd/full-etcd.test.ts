/** An etcd that has reached its quota treats writes that share a call as it treats single ones. */
import { expect, test } from 'vitest';
import { simulate } from './sim/world.js';

test.each([
  [
    ['HSET a f 2', 'HSET b f 2'],
    ['MISCONF', 'MISCONF'],
    ['a', 'b'],
  ],
  [
    ['MSET c 1 d 1', 'MSET e 1 f 1'],
    ['MISCONF', 'MISCONF'],
    ['a', 'b'],
  ],
  [['DEL a', 'HSET b f 2'], ['1', 'MISCONF'], ['b']],
  [['DEL a', 'DEL b'], ['1', '1'], []],
])('a full etcd answers %j with %j', (lines, replies, keys) =>
  simulate(async (world) => {
    const gateway = world.gateway();
    await gateway.ask('HSET a f 1', 'HSET b f 1');
    world.etcd.isFull = true;
    await world.until(async () => String(await gateway.ask('SET x 1')).startsWith('MISCONF'));
    const answers = await Promise.all(lines.map((line) => gateway.ask(line)));
    expect([
      answers.map((answer) => String(answer).split(' ')[0]),
      world.etcd.names(/^p\/0/).map((name) => name.at(-1)),
    ]).toEqual([replies, keys]);
  }),
);
