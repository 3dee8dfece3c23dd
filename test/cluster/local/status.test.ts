/** What `status` says of a cluster, from the reports of its nodes. */

import { expect, test } from 'vitest';
import { packageVersion } from '../../../src/base/system/package-version.js';
import { type ObservedNode, summarize } from '../../../src/cluster/local/state/status.js';
import type { NodeReport } from '../../../src/contracts/report/node-report.js';
import { paxosReport, report } from '../../ui/dashboard/cluster.js';
import { clusterRecord } from './cluster-record.js';

const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];
const record = clusterRecord(IDS.map((id, place) => ({ id, host: '127.0.0.1', clientPort: 7401 + place })));

/** All nodes of the record; those that are not in `running` are stopped. */
function observed(running: readonly string[], reportOf: (id: string) => object): readonly ObservedNode[] {
  return record.members.map((member) => {
    const isRunning = running.includes(member.id);
    const answer = isRunning
      ? ({ ...reportOf(member.id), conclaveVersion: packageVersion() } as NodeReport)
      : null;
    return { member, process: isRunning ? 'running' : 'stopped', identity: null, report: answer };
  });
}

test('members without a vote are no part of the quorum, under Paxos as under Raft', () => {
  const voters = ['n1', 'n2', 'n3'];
  const paxos = (id: string): object => paxosReport({ id, nodes: IDS, voters });
  const raft = (id: string): object => report({ id, voters, learners: ['n4', 'n5'] });
  for (const reportOf of [paxos, raft]) {
    expect(summarize(record, observed(['n1', 'n2'], reportOf)).quorum).toBe(true);
    expect(summarize(record, observed(['n1', 'n4', 'n5'], reportOf)).quorum).toBe(false);
  }
});

test('while the voters change, the cluster needs both majorities', () => {
  const change = { voters: ['n1', 'n4', 'n5'], votersOutgoing: ['n1', 'n2', 'n3'] };
  const reportOf = (id: string): object => report({ id, ...change });
  expect(summarize(record, observed(['n1', 'n4', 'n5'], reportOf)).quorum).toBe(false);
  expect(summarize(record, observed(['n1', 'n2', 'n4'], reportOf)).quorum).toBe(true);
});

test('nodes that refuse clients count toward the quorum while another node is connected to them', () => {
  const quorumWith = (connected: readonly string[]): boolean => {
    const peers = IDS.map((id) => {
      return { id, connected: connected.includes(id), sending: 'ok', receiving: 'ok' } as const;
    });
    const nodes = observed(['n1'], (id) => report({ id, voters: IDS, peers })).map((node) =>
      node.report === null
        ? { ...node, process: 'running' as const, savedFaults: ['clients cannot connect'] }
        : node,
    );
    return summarize(record, nodes).quorum;
  };
  expect(quorumWith(['n2', 'n3'])).toBe(true);
  expect(quorumWith(['n2'])).toBe(false);
});
