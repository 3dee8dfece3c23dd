import { afterEach, expect, it } from 'vitest';
import { ErrorReply, MapReply, type Reply } from '../../../src/base/resp/reply.js';
import { nodeReport, type ReportDetail } from '../../../src/cluster/client/node-report.js';
import { parseReport } from '../../../src/contracts/report/node-report.js';
import { connectToNode } from '../../connect-to-node.js';
import { greeting, ListeningNode } from './listening-node.js';
import { raftStatus } from './raft-status.js';

const nodes: ListeningNode[] = [];
afterEach(() => Promise.all(nodes.splice(0).map((node) => node.stop())));

async function ask(reply: Reply, detail?: ReportDetail): ReturnType<typeof nodeReport> {
  const node = await ListeningNode.start(
    'n2',
    greeting(() => reply),
  );
  nodes.push(node);
  const connection = await connectToNode(node.address, { password: null, timeoutMs: 2000 });
  try {
    return await nodeReport(connection, 'raft', 2000, detail);
  } finally {
    connection.close();
    expect(node.requests.at(-1)).toEqual(
      detail === 'with digest' ? ['RAFT', 'STATUS'] : ['RAFT', 'STATUS', 'NODIGEST'],
    );
  }
}

it('parses every field with its type', async () => {
  expect(await ask(raftStatus(), 'with digest')).toEqual({
    id: 'n2',
    cluster: 'default',
    clusterId: 'c0ffee',
    engine: 'raft',
    role: 'leader',
    term: 3,
    votedFor: 'n2',
    leader: 'n2',
    commitIndex: 17,
    lastApplied: 16,
    lastLogIndex: 18,
    lastLogTerm: 3,
    snapshotIndex: 10,
    voters: ['n1', 'n2', 'n3'],
    learners: [],
    votersOutgoing: [],
    recovering: null,
    uncommittedBytes: 120,
    usesLeases: false,
    usesAdaptiveHeartbeat: false,
    idleHeartbeatMs: 0,
    digest: '9f86d0',
    firstLogIndex: 11,
    termRuns: [
      { term: 2, firstIndex: 11 },
      { term: 3, firstIndex: 17 },
    ],
    heartbeatMs: 50,
    electionElapsedMs: 20,
    electionTimeoutMs: 400,
    votesGranted: ['n1'],
    isPreCandidate: null,
    votesRefused: [],
    writeNumberMin: null,
    pid: 4242,
    uptimeMs: 90_210,
    rssBytes: 61_000_000,
    dataBytes: null,
    dataBytesMax: null,
    longestPauseMs: 320,
    conclaveVersion: '0.14.0',
    clusterVersion: 13,
    host: '127.0.0.1',
    port: 7402,
    peerPort: 7502,
    followers: [
      {
        id: 'n1',
        state: 'replicate',
        matchIndex: 17,
        nextIndex: 18,
        inflightMessages: 1,
        recentlyActive: true,
      },
      { id: 'n3', state: 'probe', matchIndex: 0, nextIndex: 1, inflightMessages: 0, recentlyActive: false },
    ],
    snapshotsSent: [],
    sharding: null,
    faults: ['isolated'],
    members: [{ id: 'n1', host: '127.0.0.1', port: 7401, peerPort: 7501 }],
    peers: [
      { id: 'n1', connected: true, sending: 'ok', receiving: 'ok' },
      { id: 'n3', connected: false, sending: 'ok', receiving: 'ok' },
    ],
  });
});

it('does not need the digest unless it was requested', async () => {
  expect(await ask(raftStatus({ digest: undefined }))).toMatchObject({ id: 'n2', digest: null });
});

it.each([null, ''])('reads %j as no node', (none) => {
  expect(parseReport('raft', raftStatus({ leader: none, votedfor: none }))).toMatchObject({
    leader: null,
    votedFor: null,
  });
});

const OPTIONAL = ['digest', 'members', 'longestpausems'];
const REQUIRED = raftStatus()
  .entries.map(([name]) => String(name))
  .filter((name) => !OPTIONAL.includes(name));

it.each(REQUIRED)('requires the field %s', (name) => {
  expect(() => parseReport('raft', raftStatus({ [name]: undefined }))).toThrow(
    new TypeError(`the field ${name} is missing or of the wrong type`),
  );
  expect(() => parseReport('raft', raftStatus({ [name]: [[]] }))).toThrow(TypeError);
});

it.each<[string, Reply]>([
  ['role', 'king'],
  ['term', '3'],
  ['voters', [1]],
  ['followers', ['n1']],
  ['members', ['n1']],
  [
    'peers',
    [
      new MapReply([
        ['id', 'n1'],
        ['connected', 'yes'],
      ]),
    ],
  ],
])('rejects a %s of the wrong type', (name, value) => {
  expect(() => parseReport('raft', raftStatus({ [name]: value }))).toThrow(TypeError);
});

it('an invalid answer is a protocol error', async () => {
  await expect(ask('fine, thanks')).rejects.toMatchObject({ code: 'PROTOCOL' });
  await expect(ask(new ErrorReply("ERR unknown command 'RAFT'"))).rejects.toMatchObject({ code: 'PROTOCOL' });
});

it('passes on a refusal', async () => {
  await expect(ask(new ErrorReply('NOAUTH Authentication required.'))).rejects.toMatchObject({
    code: 'WRONG_PASSWORD',
  });
});
