import { expect, it, onTestFinished, vi } from 'vitest';
import type { NodeConfiguration } from '../../../src/contracts/configuration/configuration.js';
import { memoryShare, paxosSettings, raftSettings } from '../../../src/server/node/open-replica.js';
import { asFatal } from '../../../src/server/node/process/fatal-error.js';

function configurationOf(nodeId: string): NodeConfiguration {
  const members = ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id, host: '127.0.0.1', peerPort: 7501 }));
  const limits = { snapshotLogBytes: 1000, requestTimeoutMs: 1000 };
  const fields = { nodeId, members, limits, heartbeatMs: 50, electionTimeoutMs: 300, dataFolder: '' };
  return fields as unknown as NodeConfiguration;
}

it('makes the nodes take their snapshots one after the other', () => {
  const configurations = ['n1', 'n2', 'n3', 'n4'].map(configurationOf);
  for (const settings of [raftSettings, paxosSettings]) {
    const bytes = configurations.map((configuration) => settings(configuration).snapshotLogBytes);
    expect(bytes).toEqual([1000, 1125, 1250, 1375]);
  }
});

it('the nodes share the memory of their container', () => {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(768 * 2 ** 20);
  onTestFinished(() => limit.mockRestore());
  expect([1, 3, 9].map((nodes) => memoryShare(nodes) / 2 ** 20)).toEqual([320, 64, 16]);
  limit.mockReturnValue(0);
  expect(memoryShare(1) / 2 ** 20).toBeGreaterThan(320);
});

it('a failed allocation is not reported as a bug', () => {
  expect(asFatal(new RangeError('Array buffer allocation failed')).code).toBe('OUT_OF_MEMORY');
});
