/** The subcommands of `RAFT` about members; those of `PAXOS` share their code. */
import { expect, test } from 'vitest';
import { startHost } from './harness.js';

test.each([
  ['RAFT PROMOTE REPLACING n1'],
  ['RAFT PROMOTE n2 REPLACING'],
  ['RAFT PROMOTE REPLACING'],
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
