import { expect, it } from 'vitest';
import { startHost } from './harness.js';

it('rejects a command of a later cluster version, also in a transaction, until the version rises', async () => {
  // At version 0, every command is one of a later version.
  let inForce = 1;
  const host = await startHost({ clusterVersion: () => inForce });
  const client = await host.connect();
  const refusal = expect.stringMatching(/^-NOTSUPPORTED SET needs cluster version 1.*conclave upgrade$/);
  await client.ask('MULTI');
  inForce = 0;
  expect(await client.ask('SET a 1')).toEqual([refusal]);
  inForce = 1;
  expect(await client.ask('EXEC')).toEqual([expect.stringMatching(/^-EXECABORT/)]);
  inForce = 0;
  expect(await client.ask('SET a 1')).toEqual([refusal]);
  expect(host.engine.asked).toEqual([]);
  inForce = 1;
  expect(await client.ask('SET a 1')).toEqual(['OK']);
});
