/** The format of a node's status. Tools of other versions read it, so it must not change. */
import { expect, it } from 'vitest';
import { MapReply, type Reply, VerbatimReply } from '../../../src/base/resp/reply.js';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import type { PaxosStatus } from '../../../src/contracts/report/paxos-report.js';
import type { RaftStatus } from '../../../src/contracts/report/raft-report.js';
import { systemFacts } from '../../../src/server/node/front-end-host.js';
import type { NodeBehaviour } from '../../../src/server/redis/context/node-command.js';
import type { Client } from '../../../src/server/redis/context/server-context.js';
import { info } from '../../../src/server/redis/node-commands/info.js';
import { paxos } from '../../../src/server/redis/node-commands/paxos.js';
import { raft } from '../../../src/server/redis/node-commands/raft.js';
import type { Engine } from '../../../src/server/replica/contract/engine.js';

const RAFT: RaftStatus = {
  engine: 'raft',
  id: 'n1',
  role: 'leader',
  term: 3,
  votedFor: 'n1',
  leader: 'n1',
  commitIndex: 17,
  lastApplied: 16,
  lastLogIndex: 18,
  lastLogTerm: 3,
  snapshotIndex: 10,
  voters: ['n1', 'n2', 'n3'],
  learners: ['n4'],
  votersOutgoing: [],
  snapshotsSent: [],
  sharding: null,
  recovering: null,
  uncommittedBytes: 120,
  usesLeases: true,
  usesAdaptiveHeartbeat: true,
  idleHeartbeatMs: 1000,
  firstLogIndex: 11,
  termRuns: [
    { term: 2, firstIndex: 11 },
    { term: 3, firstIndex: 17 },
  ],
  heartbeatMs: 50,
  electionElapsedMs: 20,
  electionTimeoutMs: 400,
  votesGranted: ['n2'],
  isPreCandidate: null,
  votesRefused: ['n3'],
  followers: [
    {
      id: 'n2',
      state: 'replicate',
      matchIndex: 17,
      nextIndex: 18,
      inflightMessages: 1,
      recentlyActive: true,
    },
  ],
};

const PAXOS: PaxosStatus = {
  engine: 'paxos',
  id: 'n1',
  leader: null,
  nodes: ['n1', 'n2', 'n3', 'n4'],
  voters: ['n1', 'n2', 'n3'],
  votersOutgoing: ['n1', 'n2'],
  configurationVersion: 2,
  scanned: 30,
  toScan: 40,
  recovering: 'its log was cut off',
  ballotCounter: 9,
  age: 1,
  registers: 4,
  keys: 3,
  tombstones: 2,
  requests: 5,
  prepared: 6,
  lastLogIndex: 70,
  chosen: 100,
  unanswered: 8,
  rounds: 104,
  roundsWithoutPrepare: 90,
  conflicts: 7,
  promises: 220,
  acceptances: 210,
  rejections: 11,
  learned: 12,
  collected: 13,
};

const member = { id: 'n1', host: '127.0.0.1', clientPort: 7401, peerPort: 7501 };

function clientOf(status: RaftStatus | PaxosStatus): Client {
  const engine = {
    kind: status.engine,
    shards: null,
    transferLeadership: status.engine === 'paxos' ? null : () => undefined,
    status: () => status,
    digest: (answer: (digest: string, state: typeof status) => void) => answer('9f86d0', status),
  } as unknown as Engine;
  const configuration = {
    clusterName: 'default',
    clusterId: 'c0ffee',
    nodeId: 'n1',
    heartbeatMs: 50,
  };
  const information = {
    startedMs: performance.now(),
    address: member,
    members: () => [member],
    peers: () => [{ id: 'n2', connected: true }],
    version: '0.2.0',
    clusterVersion: () => 2,
    longestPauseMs: () => 320,
  };
  const server = {
    scheduler: processScheduler,
    system: systemFacts,
    engine,
    configuration,
    information,
    faults: { names: ['isolated'] },
  };
  return { server } as unknown as Client;
}

function ask(behaviour: NodeBehaviour<Client>, status: RaftStatus | PaxosStatus, ...words: string[]): Reply {
  let reply: Reply = null;
  behaviour.run(clientOf(status), words, (answer) => {
    reply = answer;
  });
  return reply;
}

/** Maps become lists of pairs, since their order matters. Values that vary between runs become their type. */
function shown(reply: Reply): unknown {
  if (Array.isArray(reply)) return reply.map(shown);
  if (!(reply instanceof MapReply)) return reply;
  return reply.entries.map(([name, value]) =>
    ['pid', 'uptimems', 'rssbytes'].includes(String(name)) ? [name, typeof value] : [name, shown(value)],
  );
}

const PROCESS_FIELDS = [
  ['cluster', 'default'],
  ['clusterid', 'c0ffee'],
  ['pid', 'number'],
  ['uptimems', 'number'],
  ['rssbytes', 'number'],
  ['longestpausems', 320],
  ['host', '127.0.0.1'],
  ['port', 7401],
  ['peerport', 7501],
  [
    'peers',
    [
      [
        ['id', 'n2'],
        ['connected', true],
      ],
    ],
  ],
  [
    'members',
    [
      [
        ['id', 'n1'],
        ['host', '127.0.0.1'],
        ['port', 7401],
        ['peerport', 7501],
      ],
    ],
  ],
  ['faults', ['isolated']],
  ['conclaveversion', '0.2.0'],
  ['clusterversion', 2],
];

const RAFT_FIELDS = [
  ['id', 'n1'],
  ['engine', 'raft'],
  ['role', 'leader'],
  ['term', 3],
  ['votedfor', 'n1'],
  ['leader', 'n1'],
  ['commitindex', 17],
  ['lastapplied', 16],
  ['lastlogindex', 18],
  ['lastlogterm', 3],
  ['snapshotindex', 10],
  ['voters', ['n1', 'n2', 'n3']],
  ['learners', ['n4']],
  ['recovering', null],
  ['uncommittedbytes', 120],
  ['usesleases', true],
  ['firstlogindex', 11],
  ['termruns', [2, 11, 3, 17]],
  ['heartbeatms', 50],
  ['usesadaptiveheartbeat', true],
  ['idleheartbeatms', 1000],
  ['electionelapsedms', 20],
  ['electiontimeoutms', 400],
  ['votesgranted', ['n2']],
  ['votesrefused', ['n3']],
  [
    'followers',
    [
      [
        ['id', 'n2'],
        ['state', 'replicate'],
        ['matchindex', 17],
        ['nextindex', 18],
        ['inflight', 1],
        ['active', true],
      ],
    ],
  ],
  ...PROCESS_FIELDS,
];

it('RAFT STATUS returns the documented fields in order', () => {
  expect(shown(ask(raft, RAFT, 'RAFT', 'STATUS'))).toEqual([...RAFT_FIELDS, ['digest', '9f86d0']]);
  expect(shown(ask(raft, RAFT, 'RAFT', 'STATUS', 'nodigest'))).toEqual(RAFT_FIELDS);
});

it('PAXOS STATUS returns the documented fields in order', () => {
  expect(shown(ask(paxos, PAXOS, 'PAXOS', 'STATUS'))).toEqual([
    ['id', 'n1'],
    ['engine', 'paxos'],
    ['leader', null],
    ['nodes', ['n1', 'n2', 'n3', 'n4']],
    ['voters', ['n1', 'n2', 'n3']],
    ['votersoutgoing', ['n1', 'n2']],
    ['configurationversion', 2],
    ['scanned', 30],
    ['toscan', 40],
    ['recovering', 'its log was cut off'],
    ['ballotcounter', 9],
    ['age', 1],
    ['registers', 4],
    ['keys', 3],
    ['tombstones', 2],
    ['requests', 5],
    ['prepared', 6],
    ['lastlogindex', 70],
    ['chosen', 100],
    ['unanswered', 8],
    ['rounds', 104],
    ['roundswithoutprepare', 90],
    ['conflicts', 7],
    ['promises', 220],
    ['acceptances', 210],
    ['rejections', 11],
    ['learned', 12],
    ['collected', 13],
    ...PROCESS_FIELDS,
  ]);
});

function section(status: RaftStatus | PaxosStatus, name: string): readonly string[] {
  const reply = ask(info, status, 'INFO', name);
  return reply instanceof VerbatimReply ? reply.text.trimEnd().split('\r\n') : [];
}

it('INFO raft returns the documented fields in order', () => {
  expect(section({ ...RAFT, leader: null }, 'raft')).toEqual([
    '# Raft',
    'raft_id:n1',
    'raft_role:leader',
    'raft_term:3',
    'raft_voted_for:n1',
    'raft_leader:',
    'raft_commit_index:17',
    'raft_last_applied:16',
    'raft_last_log_index:18',
    'raft_last_log_term:3',
    'raft_snapshot_index:10',
    'raft_voters:n1,n2,n3',
    'raft_uncommitted_bytes:120',
    'raft_uses_leases:true',
  ]);
});

it('INFO paxos returns the documented fields in order', () => {
  expect(section(PAXOS, 'paxos')).toEqual([
    '# Paxos',
    'paxos_id:n1',
    'paxos_nodes:n1,n2,n3,n4',
    'paxos_voters:n1,n2,n3',
    'paxos_configuration_version:2',
    'paxos_scanned:30',
    'paxos_to_scan:40',
    'paxos_ballot_counter:9',
    'paxos_age:1',
    'paxos_registers:4',
    'paxos_tombstones:2',
    'paxos_requests:5',
    'paxos_prepared:6',
    'paxos_chosen:100',
    'paxos_unanswered:8',
    'paxos_rounds:104',
    'paxos_rounds_without_prepare:90',
    'paxos_conflicts:7',
    'paxos_promises:220',
    'paxos_acceptances:210',
    'paxos_rejections:11',
    'paxos_learned:12',
    'paxos_collected:13',
    'paxos_rounds_per_operation:1.04',
  ]);
});
