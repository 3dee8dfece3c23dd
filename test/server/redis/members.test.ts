/** The subcommands of `RAFT` about members; those of `PAXOS` share their code. */
import { expect, test } from 'vitest';
import { startHost } from './harness.js';

test.each([
  ['RAFT PROMOTE REPLACING n1'],
  ['RAFT PROMOTE n2 REPLACING'],
  ['RAFT PROMOTE REPLACING'],
  ['RAFT PROMOTE n2 DEMOTING'],
  ['RAFT ADD n4 127.0.0.1 7404 7504 WEIGHT'],
  ['RAFT ADD n4 127.0.0.1 7404 7504 n5'],
  ['RAFT ADD n4 127.0.0.1 7404 none'],
])('%s is a syntax error, and changes nothing', async (command) => {
  const host = await startHost();
  expect(await (await host.connect()).ask(command)).toEqual(['-ERR syntax error']);
  expect(host.engine.memberChanges).toEqual([]);
});

test.each([
  ['leader', /it has another meaning in commands/],
  ['f1', /fault/],
  ['N1', /differs from n1 only in case/],
  ['a,b', /a name has up to 32 letters/],
])('a node called %s cannot be added', async (name, reason) => {
  const host = await startHost();
  const [reply] = await (await host.connect()).ask(`RAFT ADD ${name} 127.0.0.1 7404 7504`);
  expect(reply).toMatch(reason);
  expect(host.engine.memberChanges).toEqual([]);
});

test('a new node needs two different ports', async () => {
  const host = await startHost();
  const client = await host.connect();
  expect(await client.ask('RAFT ADD n4 127.0.0.1 7404 7404', 'RAFT ADD n4 127.0.0.1 7404 7504')).toEqual([
    '-ERR n4 needs two different ports',
    'OK',
  ]);
});

test('a weight needs shards, and has bounds: every node builds a ring from it', async () => {
  const host = await startHost();
  const client = await host.connect();
  const add = async (weight: string) =>
    (await client.ask(`RAFT ADD n4 127.0.0.1 7404 7504 WEIGHT ${weight}`))[0];
  expect(await add('2')).toMatch(/^-ERR a weight needs shards/);
  Object.assign(host.engine.configuration, { placement: { version: 1 } });
  for (const weight of ['0', '-1', '1e9', 'Infinity', 'heavy'])
    expect(await add(weight)).toMatch(/from 0.1 to 10/);
  expect(await add('0.5')).toBe('OK');
  expect(host.engine.memberChanges).toMatchObject([{ placement: { weights: { n4: 0.5 } } }]);
});

test('in a cluster with zones, each new node gets one, and a node without one cannot vote', async () => {
  const host = await startHost();
  const client = await host.connect();
  const ask = async (command: string) => (await client.ask(command))[0];
  const add = 'RAFT ADD n4 127.0.0.1 7404 7504 ZONES';
  expect(await ask(`${add} a`)).toMatch(/has no zones/);
  const address = { host: '127.0.0.1', clientPort: 1, peerPort: 2 };
  Object.assign(host.engine.configuration, {
    addresses: [
      { ...address, id: 'n1', zone: 'a' },
      { ...address, id: 'p1' },
    ],
  });
  for (const zones of ['a,b', 'a:b']) expect(await ask(`${add} ${zones}`)).toMatch(/invalid zones/);
  expect(await ask('RAFT PROMOTE p1')).toMatch(/p1 has no zone/);
  expect(await ask(`${add} b`)).toBe('OK');
  expect(host.engine.memberChanges).toMatchObject([{ add: [{ id: 'n4', zone: 'b' }] }]);
});
