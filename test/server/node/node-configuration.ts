/** Configurations of single nodes, for tests that start them without the cluster manager. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { MemberAddress, NodeConfiguration } from '../../../src/contracts/configuration/configuration.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { CLUSTER_ID, SECRET } from '../peers/harness.js';

const limits = {
  connectionsMax: 10,
  requestBytesMax: 1000,
  pipelineDepthMax: 10,
  outputBytesMax: 1000,
  inputBytesTotalMax: 1000,
  outputBytesTotalMax: 1000,
  halfRequestMs: 1000,
  requestTimeoutMs: 1000,
  snapshotLogBytes: 1_000_000,
};

/** For the first of `members`, with a new data folder that is removed when the test ends. */
export async function configurationOf(
  members: readonly [MemberAddress, ...MemberAddress[]],
): Promise<NodeConfiguration> {
  const dataFolder = mkdtempSync(join(tmpdir(), 'node-'));
  onTestFinished(() => rmSync(dataFolder, { recursive: true }));
  const [self, ...others] = members;
  return {
    version: 1,
    clusterName: 'c',
    clusterId: CLUSTER_ID,
    clusterSecret: SECRET,
    nodeId: self.id,
    engine: 'raft',
    heartbeatMs: 50,
    messageDelayMs: 0,
    electionTimeoutMs: 300,
    password: null,
    dataFolder,
    limits,
    members: [{ ...self, clientPort: await freePort() }, ...others],
    founders: members.map(({ id }) => id),
  };
}
