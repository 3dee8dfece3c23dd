/** The hint for a cluster without quorum suggests to start only nodes that can start. */
import { appendFileSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import { explainRefusal } from '../../../../src/cluster/local/backend/explain-refusal.js';
import { stopNodes } from '../../../../src/cluster/local/processes/stop-nodes.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { nodeDataFolder } from '../../../../src/cluster/local/registry/cluster-record.js';
import { World } from '../world.js';

let world: World;
let record: ClusterRecord;

beforeEach(async () => {
  world = new World();
  record = (await world.up()).record;
});

afterEach(() => world.remove());

const stop = (...ids: string[]) => stopNodes(world.home, 'default', ids, 1000);

/** Writes the log line of a node that failed to start. */
function logFailure(id: string): void {
  const line = { level: 60, time: Date.now(), code: 'DISK_FAILURE', msg: 'its disk is full' };
  appendFileSync(world.home.nodeLogFile('default', id), `${JSON.stringify(line)}\n`);
}

function loseData(id: string): void {
  rmSync(nodeDataFolder(world.home, record, id), { recursive: true });
}

const adviceFor = async (asked: readonly string[] | null = null) => {
  const refusal = new ClientError('NO_QUORUM', 'no leader', 'wait');
  return ((await explainRefusal(refusal, world.home, record, asked, 0)) as ClientError).hint;
};

test('suggests to start nodes that are down, but not one that lost its data', async () => {
  await stop('n1', 'n2');
  expect(await adviceFor()).toBe('Run: conclave node start n1,n2');
  loseData('n2');
  expect(await adviceFor()).toBe('Run: conclave node start n1');
  await stop('n3');
  expect(await adviceFor()).toBe('Run: conclave node start n1,n3');
});

test('suggests doctor if nodes that failed to start are needed', async () => {
  await stop('n2');
  logFailure('n2');
  expect(await adviceFor(['n2'])).toBe('Run: conclave doctor');
  await stop('n1');
  expect(await adviceFor()).toBe('Run: conclave node start n1');
  logFailure('n1');
  expect(await adviceFor()).toBe('Run: conclave doctor');
});

test('suggests to recover from an intact node if the data of the others is lost', async () => {
  await stop('n1', 'n2');
  for (const id of ['n1', 'n2']) loseData(id);
  expect(await adviceFor()).toMatch(/Run: conclave recover --from n3$/);
});
