import { describe, expect, it } from 'vitest';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import type { Consistency } from '../../../src/contracts/report/engines.js';
import type { Answer } from '../../../src/server/replica/contract/engine.js';
import type { ReadCommand } from '../../../src/server/store/command.js';
import { memberOf, startHost } from './harness.js';
import { LocalEngine } from './local-engine.js';

it('assigns all slots to the leader, with the other nodes that it reaches as its replicas', async () => {
  const host = await startHost();
  const client = await host.connect();
  host.engine.statusChanges = { role: 'follower', leader: 'n2' };
  const [[from, to, master, ...replicas]] = (await client.call('CLUSTER SLOTS')) as [
    [number, number, ...(readonly [string, number, string, unknown])[]],
  ];
  expect([from, to]).toEqual([0, 16_383]);
  expect(master?.slice(0, 2)).toEqual(['127.0.0.1', 7402]);
  expect(replicas.map((replica) => replica[1])).toEqual([host.port]);
  expect(master?.[2]).toMatch(/^[0-9a-f]{40}$/);
  expect(await client.call('CLUSTER MYID')).toBe(replicas[0]?.[2]);
});

it('lists this node as the master while no leader is known', async () => {
  const host = await startHost();
  const client = await host.connect();
  host.engine.statusChanges = { role: 'candidate', leader: null };
  const [[, , master]] = (await client.call('CLUSTER SLOTS')) as [[number, number, [string, number]]];
  expect(master[1]).toBe(host.port);
  expect(await client.call('CLUSTER INFO')).toMatch(/^cluster_state:fail\r\n.*cluster_slots_ok:0\r\n/s);
});

it.each([
  ['is isolated', 'n3', ['n2', 'n3'], [], 3],
  ['is cut off from the leader alone', 'n3', ['n3'], [], 3],
  ['receives nothing on open connections', 'n3', [], [], 3],
  ['was the leader and is isolated', 'n1', ['n2', 'n3'], [], 2],
  ['never knew a leader and is isolated', null, ['n2', 'n3'], [], 2],
  ['can replace a leader that crashed', 'n3', [], ['n3'], 1],
])(
  'a node that %s names a master that can serve',
  async (_, leader, cut: string[], down: string[], master) => {
    const peers = () =>
      ['n2', 'n3'].map((id) => {
        const link = cut.includes(id) ? ('cut' as const) : ('ok' as const);
        return { id, connected: link === 'ok' && !down.includes(id), sending: link, receiving: link };
      });
    const host = await startHost({ information: { peers } });
    host.events.record({ type: 'leaderChanged', term: 3, leader });
    host.events.record({ type: 'leaderChanged', term: 3, leader: null });
    host.engine.statusChanges = { role: 'candidate', leader: null };
    const [[, , first]] = (await (await host.connect()).call('CLUSTER SLOTS')) as [
      [number, number, unknown[]],
    ];
    expect(first[1]).toBe(memberOf(master, host.port).clientPort);
  },
);

it('lists nodes in the format of Redis', async () => {
  const host = await startHost();
  const lines = String(await (await host.connect()).call('CLUSTER NODES'))
    .trimEnd()
    .split('\n');
  expect(lines).toHaveLength(3);
  expect(lines[0]).toMatch(
    new RegExp(`^[0-9a-f]{40} 127.0.0.1:${host.port}@7501 myself,master - 0 0 3 connected 0-16383$`),
  );
  expect(lines[1]).toMatch(/^[0-9a-f]{40} 127.0.0.1:7402@7502 slave [0-9a-f]{40} 0 0 3 connected$/);
  expect(lines[2]).toMatch(/:7403@7503 slave,fail [0-9a-f]{40} 0 0 3 disconnected$/);
});

it('lists the members of the configuration in force, not those at startup', async () => {
  const members = () => [memberOf(2, 0), memberOf(4, 0)];
  const host = await startHost({ information: { members } });
  host.engine.statusChanges = { role: 'follower', leader: 'n4' };
  const client = await host.connect();
  const lines = String(await client.call('CLUSTER NODES'))
    .trimEnd()
    .split('\n');
  expect(lines.map((line) => /:(\d+)@/.exec(line)?.[1])).toEqual(['7402', '7404']);
  expect(await client.call('CLUSTER INFO')).toContain('cluster_known_nodes:2\r\n');
  expect(await client.call('INFO replication')).toContain('master_port:7404\r\n');
  await client.call('HELLO 3');
  expect(await client.call('RAFT STATUS NODIGEST')).toMatchObject({
    members: [
      { id: 'n2', port: 7402, peerport: 7502 },
      { id: 'n4', port: 7404, peerport: 7504 },
    ],
  });
});

it('does not list connected nodes that are not members, but can disturb the links to them', async () => {
  const peers = () =>
    ['n2', 'n8', 'n9'].map((id) => ({
      id,
      connected: id !== 'n2',
      sending: 'ok' as const,
      receiving: 'ok' as const,
    }));
  const host = await startHost({ information: { peers } });
  const client = await host.connect();
  expect(await client.call('INFO replication')).toContain('connected_slaves:0\r\n');
  expect(await client.call('ROLE')).toEqual(['master', expect.any(Number), []]);
  expect(await client.call('CLUSTER NODES')).not.toMatch(/n8|n9/);
  expect(await client.call('FAULT LINK n9 BOTH CUT')).toBe('OK');
});

it('names its port as one for TLS, and has no other, if it speaks TLS', async () => {
  const host = await startHost({ configuration: { tls: true } });
  const client = await host.connect();
  await client.call('HELLO 3');
  const [{ nodes }] = (await client.call('CLUSTER SHARDS')) as [{ nodes: object[] }];
  expect(nodes[0]).toHaveProperty('tls-port', host.port);
  expect(nodes[0]).not.toHaveProperty('port');
  expect(await client.call('CONFIG GET port tls-port')).toEqual({ port: '0', 'tls-port': `${host.port}` });
});

it('reports its shard, its state and the slots of keys', async () => {
  const host = await startHost();
  const client = await host.connect();
  await client.ask('HELLO 3', 'SET foo 1', 'SET {foo}bar 1', 'SET other 1');
  expect(await client.call('CLUSTER SHARDS')).toEqual([
    {
      slots: [0, 16_383],
      nodes: [
        expect.objectContaining({
          port: host.port,
          role: 'master',
          health: 'online',
          'replication-offset': 3,
        }),
        expect.objectContaining({ port: 7402, role: 'replica', health: 'online' }),
        expect.objectContaining({ port: 7403, role: 'replica', health: 'fail' }),
      ],
    },
  ]);
  expect(await client.call('CLUSTER INFO')).toMatch(/^cluster_state:ok\r\ncluster_slots_assigned:16384\r\n/);
  expect(
    await client.ask('CLUSTER KEYSLOT foo', 'CLUSTER COUNTKEYSINSLOT 12182', 'CLUSTER COUNTKEYSINSLOT 1'),
  ).toEqual([12_182, 2, 0]);
  expect(
    await client.ask('CLUSTER COUNTKEYSINSLOT 16384', 'CLUSTER COUNTKEYSINSLOT x', 'CLUSTER MEET a b'),
  ).toEqual([
    '-ERR Invalid slot',
    '-ERR value is not an integer or out of range',
    "-ERR unknown subcommand 'MEET'. Try CLUSTER HELP.",
  ]);
});

describe('the keys of a slot, on a follower that has not applied an acknowledged write', () => {
  class LaggingEngine extends LocalEngine {
    hasMajority = true;
    private readonly ownCopy = new LocalEngine();

    override read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
      if (consistency === 'stale') this.ownCopy.read(command, consistency, answer);
      else if (this.hasMajority) super.read(command, consistency, answer);
      else answer(new ErrorReply('CLUSTERDOWN no majority'));
    }
  }

  const inspect = ['CLUSTER COUNTKEYSINSLOT 12182', 'CLUSTER GETKEYSINSLOT 12182 10'];

  async function afterWrite() {
    const engine = new LaggingEngine();
    const client = await (await startHost({ engine })).connect();
    await client.call('SET foo 1');
    return { client, engine };
  }

  it('include that write', async () => {
    const { client } = await afterWrite();
    expect(await client.ask(...inspect)).toEqual([1, ['foo']]);
  });

  it('are those of the node after READONLY', async () => {
    const { client } = await afterWrite();
    expect(await client.ask('READONLY', ...inspect)).toEqual(['OK', 0, []]);
  });

  it('are those of the node without a majority', async () => {
    const { client, engine } = await afterWrite();
    engine.hasMajority = false;
    expect(await client.ask(...inspect)).toEqual([0, []]);
  });
});

describe('RAFT', () => {
  it('reports the complete status of this node', async () => {
    const host = await startHost();
    const client = await host.connect();
    host.engine.statusChanges = {
      votesGranted: ['n2'],
      isPreCandidate: null,
      votesRefused: ['n3'],
      followers: [
        {
          id: 'n2',
          state: 'replicate',
          matchIndex: 5,
          nextIndex: 6,
          inflightMessages: 1,
          recentlyActive: true,
        },
      ],
    };
    await client.call('HELLO 3');
    expect(await client.call('RAFT STATUS')).toMatchObject({
      id: 'n1',
      cluster: 'test',
      clusterid: 'cluster-1',
      engine: 'raft',
      role: 'leader',
      term: 3,
      votedfor: 'n1',
      leader: 'n1',
      voters: ['n1', 'n2', 'n3'],
      digest: expect.stringMatching(/^[0-9a-f]{16}$/),
      firstlogindex: 1,
      termruns: [3, 1],
      heartbeatms: 50,
      electionelapsedms: 20,
      electiontimeoutms: 400,
      votesgranted: ['n2'],
      votesrefused: ['n3'],
      pid: process.pid,
      port: host.port,
      peerport: 7501,
      followers: [{ id: 'n2', state: 'replicate', matchindex: 5, nextindex: 6, inflight: 1, active: true }],
      peers: [
        { id: 'n2', connected: true },
        { id: 'n3', connected: false },
      ],
    });
    const brief = (await client.call('RAFT STATUS nodigest')) as Record<string, unknown>;
    expect(brief).toMatchObject({ id: 'n1', term: 3 });
    expect(brief).not.toHaveProperty('digest');
    expect(await client.call('RAFT STATUS ALL')).toBe('-ERR syntax error');
    expect(await client.call('RAFT LEADER')).toEqual({ leader: 'n1', term: 3 });
    host.engine.statusChanges = { leader: null, votedFor: null };
    expect(await client.call('RAFT LEADER')).toEqual({ leader: null, term: 3 });
  });

  it('shows log entries in readable form', async () => {
    const host = await startHost();
    const client = await host.connect();
    await client.ask(
      ...Array.from({ length: 12 }, (_, at) => `SET k${at} v`),
      'HELLO 3',
      'MULTI',
      'GET k0',
      'EXEC',
    );
    await client.call(['SET', 'b\xffn "q"', 'x'.repeat(1000)]);
    const newest = (await client.call('RAFT LOG')) as { index: number; command: string }[];
    expect(newest.map((entry) => entry.index)).toEqual([5, 6, 7, 8, 9, 10, 11, 12, 13, 14]);
    expect(newest[8]?.command).toBe('MULTI; GET k0; EXEC');
    expect(newest[9]?.command.length).toBeLessThan(300);
    expect(await client.call('RAFT LOG 2 1')).toEqual([
      { index: 2, term: 3, kind: 'command', command: 'SET k1 v', time: expect.any(Number) },
    ]);
    expect(await client.ask('RAFT LOG x', 'RAFT LOG 1 x', 'RAFT LOG 100')).toEqual([
      '-ERR value is not an integer or out of range',
      '-ERR value is not an integer or out of range',
      [],
    ]);
  });

  it('cuts long arguments in the log between characters', async () => {
    const client = await (await startHost()).connect();
    await client.call('HELLO 3');
    const shown = async (argument: string) => {
      await client.call(['SET', argument, 'v']);
      return ((await client.call('RAFT LOG')) as { command: string }[]).at(-1)?.command;
    };
    const utf8 = (text: string) => Buffer.from(text).toString('latin1');
    expect(await shown(utf8('漢'.repeat(60)))).toBe(utf8(`SET "${'漢'.repeat(42)}… (180 bytes)" v`));
    expect(await shown(utf8('😀'.repeat(40)))).toBe(utf8(`SET "${'😀'.repeat(32)}… (160 bytes)" v`));
    expect(await shown('\x80'.repeat(200))).toBe(`SET "${'\x80'.repeat(128)}${utf8('…')} (200 bytes)" v`);
  });

  it('shows only the first thousand words of an entry', async () => {
    const client = await (await startHost()).connect();
    await client.call('HELLO 3');
    await client.call(`DEL${' k'.repeat(5000)}`);
    await client.ask('MULTI', ...Array.from({ length: 600 }, () => 'DEL k'), 'EXEC');
    const entries = (await client.call('RAFT LOG')) as { command: string }[];
    expect(entries.map(({ command }) => Buffer.from(command, 'latin1').toString())).toEqual([
      `DEL${' k'.repeat(999)} … (10016 bytes in all)`,
      `MULTI${'; DEL k'.repeat(500)} … (4812 bytes in all); EXEC`,
    ]);
  });

  it('transfers leadership', async () => {
    const host = await startHost();
    expect(await (await host.connect()).call('RAFT TRANSFER n2')).toBe('OK');
    expect(host.engine.transfers).toEqual(['n2']);
  });
});

it('lists the replicas of the master as CLUSTER NODES does, and refuses other ids', async () => {
  const client = await (await startHost()).connect();
  const [master = '', ...replicas] = String(await client.call('CLUSTER NODES'))
    .trim()
    .split('\n');
  const idOf = (line = ''): string => line.slice(0, 40);
  expect(replicas).toHaveLength(2);
  expect(
    await client.ask(
      `CLUSTER REPLICAS ${idOf(master)}`,
      `CLUSTER SLAVES ${idOf(master)}`,
      `CLUSTER REPLICAS ${idOf(replicas[0])}`,
      'CLUSTER REPLICAS n\r\n1',
    ),
  ).toEqual([replicas, replicas, '-ERR The specified node is not a master', '-ERR Unknown node n  1']);
});

it.each([
  ['COUNTKEYSINSLOT -1', 'Invalid slot'],
  ['GETKEYSINSLOT 1 x', 'value is not an integer or out of range'],
  ['GETKEYSINSLOT 16384 1', 'Invalid slot or number of keys'],
  ['GETKEYSINSLOT 1 -1', 'Invalid slot or number of keys'],
])('refuses CLUSTER %s as Redis does', async (words, error) => {
  const client = await (await startHost()).connect();
  expect(await client.call(`CLUSTER ${words}`)).toBe(`-ERR ${error}`);
});
