/** A node marks revised commands on every way that a command can take. */
import { expect, test } from 'vitest';
import { startHost } from './harness.js';

test('approximate trimming deletes whole batches, alone and in a transaction', async () => {
  const client = await (await startHost()).connect();
  const large = 'v'.repeat(4090);
  const additions = (key: string): string[] => [
    ...[large, 'v', 'v'].map((value) => `XADD ${key} * f ${value}`),
    `XTRIM ${key} MAXLEN ~ 2`,
  ];
  await client.ask(...additions('alone'), 'MULTI', ...additions('queued'), 'EXEC');
  expect(await client.ask('XLEN alone', 'XLEN queued')).toEqual([2, 2]);
});

test('the conditions of SET work alone and in a transaction', async () => {
  const client = await (await startHost()).connect();
  const replies = await client.ask('SET k v IFNE w', 'MULTI', 'SET k w IFNE w GET', 'DELEX k IFEQ w', 'EXEC');
  expect([replies[0], replies[4]]).toEqual(['OK', ['v', 1]]);
});
