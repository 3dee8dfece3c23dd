import { expect, it, onTestFinished } from 'vitest';
import { TOOL_NAME } from '../../../../src/contracts/faults/tool-commands.js';
import { readFields } from '../../../../src/contracts/report/fields.js';
import { USAGE_FIELDS } from '../../../../src/contracts/report/usage-report.js';
import { connectToNode } from '../../../connect-to-node.js';
import { startHost } from '../harness.js';

const TIMEOUT_MS = 30_000;

async function observed() {
  const host = await startHost();
  const probe = await connectToNode(
    { id: 'n1', host: '127.0.0.1', clientPort: host.port },
    { password: null, timeoutMs: TIMEOUT_MS },
  );
  onTestFinished(() => probe.close());
  const usage = async () => readFields(USAGE_FIELDS, await probe.call(['TRACE', 'USAGE'], TIMEOUT_MS));
  return { client: await host.connect(), probe, usage };
}

it('counts the reads and writes that ran, and the keys of all databases', async () => {
  const { client, usage } = await observed();
  await client.ask('SET a 1', 'GET a', 'GET', 'PING', 'MULTI', 'SET b 1', 'DISCARD');
  expect(await usage()).toMatchObject({ clients: 1, reads: 1, writes: 1 });
  await client.ask('SELECT 3', 'MULTI', 'SET b 1', 'GET b', 'GET c', 'EXEC', 'CONFIG RESETSTAT');
  expect(await usage()).toMatchObject({ reads: 3, writes: 2 });
  await expect.poll(usage).toMatchObject({ keyCounts: [{ shard: 0, keys: 2 }] });
});

it("counts the commands that a user sends with conclave, but not conclave's connections and own requests", async () => {
  const { client, probe, usage } = await observed();
  for (const line of ['SCAN 0', 'MULTI', 'GET a', 'EXEC']) await probe.call(line.split(' '), TIMEOUT_MS);
  await client.ask(`CLIENT SETNAME ${TOOL_NAME}`, 'RAFT LEADER', 'SET a 1');
  expect(await usage()).toMatchObject({ clients: 0, reads: 0, writes: 1 });
});
