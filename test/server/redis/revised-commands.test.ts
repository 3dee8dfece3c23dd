/** A node uses the commands of cluster version 4 only once it is in force, on every way that a command can take. */
import { expect, test } from 'vitest';
import { startHost } from './harness.js';

test('new commands and conditions wait until all nodes know them', async () => {
  const client = await (await startHost({ clusterVersion: () => 3 })).connect();
  for (const text of ['PFADD p', 'PFCOUNT p', 'SORT l', 'SORT_RO l', 'DELEX k', 'DIGEST k', 'set k v ifne w'])
    expect(await client.call(text)).toMatch(/^-NOTSUPPORTED .* needs cluster version 4/);
  expect(await client.call('SET k v IFEQ w XX')).toMatch(/^-NOTSUPPORTED SET with IFEQ and XX needs/);
  expect(await client.ask('SET k IFNE', 'SET k IFDEQ IFEQ IFNE')).toEqual(['OK', 'OK']);
});

test.each([
  [3, 3],
  [4, 2],
])('in cluster version %i, approximate trimming leaves %i entries', async (version, length) => {
  const client = await (await startHost({ clusterVersion: () => version })).connect();
  const large = 'v'.repeat(4090);
  const additions = (key: string): string[] => [
    ...[large, 'v', 'v'].map((value) => `XADD ${key} * f ${value}`),
    `XTRIM ${key} MAXLEN ~ 2`,
  ];
  await client.ask(...additions('alone'), 'MULTI', ...additions('queued'), 'EXEC');
  expect(await client.ask('XLEN alone', 'XLEN queued')).toEqual([length, length]);
});

test('the conditions of SET work alone and in a transaction', async () => {
  const client = await (await startHost()).connect();
  const replies = await client.ask('SET k v IFNE w', 'MULTI', 'SET k w IFNE w GET', 'DELEX k IFEQ w', 'EXEC');
  expect([replies[0], replies[4]]).toEqual(['OK', ['v', 1]]);
});
