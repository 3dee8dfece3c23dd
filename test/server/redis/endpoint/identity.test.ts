import { expect, test } from 'vitest';
import { startHost } from '../harness.js';

const QUESTIONS = ['HELLO 3 AUTH default secret', 'ROLE', 'INFO replication', 'INFO cluster', 'READONLY'];

test.for([
  ['no endpoint', 'PING', 'cluster', 'slave'],
  ['the endpoint', 'ENDPOINT CLUSTER 7404', 'cluster', 'master'],
  ['a standalone endpoint', 'ENDPOINT STANDALONE 7404', 'standalone', 'master'],
])('through %s, a follower keeps its mode and role after RESET', async ([, greeting = '', mode, role]) => {
  const host = await startHost({ password: 'secret' });
  host.engine.statusChanges = { role: 'follower', leader: 'n2' };
  const client = await host.connect();
  const expected = [
    expect.objectContaining({ mode, role: role === 'slave' ? 'replica' : role }),
    expect.arrayContaining([role]),
    expect.stringContaining(`\r\nrole:${role}\r\n`),
    `# Cluster\r\ncluster_enabled:${mode === 'cluster' ? 1 : 0}\r\n`,
    mode === 'cluster' ? 'OK' : '-ERR This instance has cluster support disabled',
  ];
  await client.call(greeting);
  expect(await client.call('ROLE')).toMatch(/^-NOAUTH/);
  expect(await client.ask(...QUESTIONS)).toEqual(expected);
  expect(await client.ask('RESET', ...QUESTIONS)).toEqual(['RESET', ...expected]);
});

test('a standalone endpoint names its own port, and no node', async () => {
  const host = await startHost();
  const client = await host.connect();
  expect(await client.ask('ENDPOINT STANDALONE 7404', 'ROLE', 'CONFIG GET port', 'INFO server')).toEqual([
    'OK',
    ['master', 0, []],
    ['port', '7404'],
    expect.stringContaining('tcp_port:7404\r\n'),
  ]);
  expect(await client.ask('ENDPOINT OTHER 1', 'ENDPOINT CLUSTER x')).toEqual(
    Array(2).fill('-ERR syntax error'),
  );
});

test('a client from beyond loopback is told only the address of the endpoint', async () => {
  const host = await startHost();
  host.engine.statusChanges = { role: 'follower', leader: 'n2' };
  const client = await host.connect();
  expect(await client.ask('ENDPOINT CLUSTER 1 name', 'ENDPOINT CLUSTER 1 ::1 x')).toEqual(
    Array(2).fill('-ERR syntax error'),
  );
  await client.call('ENDPOINT CLUSTER 7404 192.0.2.1');
  expect(await client.call('CLUSTER SLOTS')).toEqual([
    [0, 16_383, ['192.0.2.1', 7404, expect.any(String), []]],
  ]);
  for (const reply of await client.ask('CLUSTER NODES', 'CLUSTER SHARDS', 'SENTINEL MASTERS'))
    expect(
      JSON.stringify(reply)
        .match(/\d+(\.\d+){3}/g)
        ?.every((one) => one === '192.0.2.1'),
    ).toBe(true);
});
