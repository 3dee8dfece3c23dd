/** The order of a rolling restart, what it waits for, what it refuses, and what it says when it ends early. */
import { describe, expect, it } from 'vitest';
import { NodesFailedError } from '../../../../src/cluster/api/control.js';
import { libraryHint } from '../../../../src/cluster/library/hints.js';
import { roll } from '../../../../src/cluster/local/nodes/rolling-restart.js';
import { describeError, reportToJson } from '../../../../src/ui/cli/error-report.js';
import { type Scene, ScriptedCluster } from './scripted-cluster.js';

/** A group of these voters. The first one leads. */
const on = (voters: string) => ({ voters: voters.split(',') });

async function orderOf(cluster: ScriptedCluster, ids = cluster.ids) {
  await roll(cluster, ids, {});
  return cluster.restarts.join(' ');
}

/** What the command line makes of the error. */
function failureOf(cluster: ScriptedCluster, ids = cluster.ids) {
  return roll(cluster, ids, {}).then(() => expect.unreachable('It has not failed.'), describeError);
}

/** For each wait, the restarts until then and what was missing. `relieve` is called at each. */
async function waitsOf(cluster: ScriptedCluster, relieve: () => void, ids = cluster.ids) {
  const waits: string[] = [];
  const onWait = (missing: string) => {
    waits.push(`[${cluster.restarts.join(' ')}] ${missing}`);
    relieve();
  };
  await roll(cluster, ids, { onWait });
  return waits;
}

describe('the order', () => {
  it.each(['raft', 'etcd'] as const)('has the leader last under %s', async (engine) => {
    const events: string[] = [];
    const nodes = await roll(new ScriptedCluster({ engine }), ['n1', 'n2', 'n3'], {
      onStep: (text) => events.push(text),
      onCaughtUp: ({ id }) => events.push(id),
    });
    expect(nodes.map(({ id }) => id)).toEqual(['n2', 'n3', 'n1']);
    expect(events.join(' ')).toBe(
      'Restarting n2 (1 of 3). n2 Restarting n3 (2 of 3). n3 Restarting the leader n1 (3 of 3). n1',
    );
  });

  it('is that of the members under Paxos', async () => {
    expect(await orderOf(new ScriptedCluster({ engine: 'paxos' }))).toBe('n1 n2 n3');
  });

  it('follows a leader that changes meanwhile', async () => {
    const cluster = new ScriptedCluster();
    cluster.afterRestart = () => Object.assign(cluster.group, { leader: 'n3' });
    expect(await orderOf(cluster)).toBe('n2 n1 n3');
  });

  it('begins with the nodes that lead the fewest shards', async () => {
    const shards = [on('n2,n1,n3'), on('n2,n3,n4'), on('n3,n1,n4')];
    expect(await orderOf(new ScriptedCluster({ nodes: 4, shards }))).toBe('n4 n3 n2 n1');
  });

  it('begins with all selected nodes that are down or paused, together', async () => {
    const states = { n3: 'stopped', n4: 'paused', n5: 'crashed' } as const;
    expect(await orderOf(new ScriptedCluster({ nodes: 5, states }))).toBe('n3,n4,n5 n2 n1');
  });

  it('begins with a node that hangs, which the others would wait for', async () => {
    const cluster = new ScriptedCluster({ states: { n3: 'silent' } });
    cluster.runOutOfTime();
    expect(await orderOf(cluster)).toBe('n3 n2 n1');
  });
});

describe('the next node waits', () => {
  it.each(['raft', 'etcd'] as const)('until the last one has applied the log under %s', async (engine) => {
    // The majority would not need it.
    const cluster = new ScriptedCluster({ engine, nodes: 5 });
    cluster.afterRestart = (id) => Object.assign(cluster.group, { applied: { [id]: 7 } });
    expect(await waitsOf(cluster, () => delete cluster.group.applied, ['n2', 'n3'])).toEqual([
      '[n2] n2 has applied 7 of 100 entries',
      '[n2 n3] n3 has applied 7 of 100 entries',
    ]);
  });

  it('but not for entries that clients write meanwhile', async () => {
    const cluster = new ScriptedCluster();
    cluster.afterRestart = () => Object.assign(cluster.group, { applied: { n2: 7 } });
    const waits = await waitsOf(cluster, () => {
      if (cluster.group.commitIndex === 200) cluster.ctrlC.abort();
      Object.assign(cluster.group, { commitIndex: 200, applied: { n2: 100 } });
    }, ['n2']);
    expect(waits).toHaveLength(1);
  });

  it('until it has caught up in every shard', async () => {
    const [first, second] = [on('n1,n2,n3'), on('n3,n2,n1')];
    const cluster = new ScriptedCluster({ shards: [first, second] });
    cluster.afterRestart = () => {
      Object.assign(first, { applied: { n2: 7 } });
      Object.assign(second, { recovering: ['n2'] });
    };
    const lagging = [first, second];
    const relieve = () => Object.assign(lagging.shift() ?? {}, { applied: {}, recovering: [] });
    expect(await waitsOf(cluster, relieve, ['n2'])).toEqual([
      '[n2] in shard 0, n2 has applied 7 of 100 entries',
      '[n2] in shard 1, n2 is recovering',
    ]);
  });

  it('under Paxos, until it is connected in both directions, and a read works', async () => {
    const cluster = new ScriptedCluster({ engine: 'paxos' });
    cluster.afterRestart = () =>
      Object.assign(cluster, {
        unconnected: [
          ['n1', 'n2'],
          ['n3', 'n1'],
        ],
        unreadable: ['n1'],
      });
    expect(
      await waitsOf(cluster, () => cluster.unconnected.shift() ?? cluster.unreadable.pop(), ['n1']),
    ).toEqual([
      '[n1] n1 is not connected to n2',
      '[n1] n1 is not connected to n3',
      '[n1] n1 does not reach a majority',
    ]);
  });

  it.each<[string, Scene]>([
    ['n3 has applied 7 of 100 entries', { applied: { n3: 7 } }],
    ['n3 does not follow the leader', { leaderless: ['n3'] }],
    ['n3 is recovering', { recovering: ['n3'] }],
    ['n3 does not answer', { states: { n3: 'silent' } }],
  ])('while the majority needs another node, and %s', async (missing, scene) => {
    const cluster = new ScriptedCluster(scene);
    const relieve = () => {
      Object.assign(cluster.group, { applied: {}, leaderless: [], recovering: [] });
      delete cluster.states.n3;
    };
    expect(await waitsOf(cluster, relieve, ['n2'])).toEqual([`[] ${missing}`]);
    expect(cluster.restarts).toEqual(['n2']);
  });
});

describe('a step', () => {
  const LOST = 'would have no majority:';
  const ANYWAY = 'To restart with a pause for clients: conclave node restart';

  // These have ten minutes, so none waits for its time to run out.
  it.each<[string, Scene, string, string]>([
    [
      `Without n1, "default" ${LOST} it has only 1 voter.`,
      { nodes: 1 },
      'n1',
      `conclave node add 2\n${ANYWAY} n1`,
    ],
    [
      `Without n2, "default" ${LOST} it has only 2 voters.`,
      { nodes: 2 },
      'n1,n2',
      `conclave node add 1\n${ANYWAY} n1,n2`,
    ],
    [
      `Without n2, "default" ${LOST} it has only 2 voters.`,
      { learners: ['n3'] },
      'n2',
      'conclave node promote n3',
    ],
    [
      `Without n2, "default" ${LOST} n3 is stopped.`,
      { states: { n3: 'stopped' } },
      'n1,n2',
      'Run: conclave node start n3',
    ],
    [
      `Without n1, "default" ${LOST} n3 is paused.`,
      { engine: 'paxos', states: { n3: 'paused' } },
      'n1',
      'Run: conclave node resume n3',
    ],
    [
      `Without n2, "default" ${LOST} n3 crashed.`,
      { nodes: 4, learners: ['n4'], states: { n3: 'crashed' } },
      'n2',
      'Run: conclave node start n3',
    ],
    [
      `Without n2, "default" ${LOST} n3 is isolated.`,
      {
        cut: [
          ['n3', 'n1'],
          ['n3', 'n2'],
        ],
      },
      'n2',
      'Run: conclave fault heal',
    ],
    [
      `Without n1, "default" ${LOST} the others cannot reach each other.`,
      { cut: [['n2', 'n3']] },
      'n1',
      'Run: conclave fault heal',
    ],
    [
      `Without n2, "default" ${LOST} n5 is stopped.`,
      { nodes: 5, ...on('n1,n2,n3,n4'), votersOutgoing: ['n1', 'n2', 'n5'], states: { n5: 'stopped' } },
      'n2',
      'Run: conclave node start n5',
    ],
    [`Without n2, shard 0 ${LOST} it has only 2 replicas.`, { shards: [on('n1,n2')] }, 'n2', `${ANYWAY} n2`],
    // n2 could go, and would be first.
    [
      `Without n4, shard 1 ${LOST} n5 is stopped.`,
      { nodes: 5, shards: [on('n1,n2,n3'), on('n4,n3,n5')], states: { n5: 'stopped' } },
      'n2,n4',
      'Run: conclave node start n5',
    ],
    [
      'n3 could not catch up after a restart: n3 is isolated.',
      {
        cut: [
          ['n3', 'n1'],
          ['n3', 'n2'],
        ],
      },
      'n3',
      'Run: conclave fault heal',
    ],
    [
      'n3 could not catch up after a restart: its link to the leader n1 is cut.',
      { cut: [['n3', 'n1']] },
      'n3',
      'Run: conclave fault heal',
    ],
  ])('is refused at once: %s %j', async (message, scene, ids, hint) => {
    const cluster = new ScriptedCluster(scene);
    expect(await failureOf(cluster, ids.split(','))).toMatchObject({
      code: 'RESTART_REFUSED',
      exitCode: 1,
      message: `${message}\nNo node was restarted.`,
      hint: expect.stringContaining(hint),
    });
    expect(cluster.restarts).toEqual([]);
  });

  it.each<[string, Scene, string]>([
    ['the only node is down', { nodes: 1, states: { n1: 'stopped' } }, 'n1'],
    ['the node has no vote', { nodes: 2, learners: ['n2'] }, 'n2'],
    ['a learner is down', { nodes: 4, learners: ['n4'], states: { n4: 'stopped' } }, 'n2'],
    ['three of five remain', { nodes: 5, states: { n5: 'stopped' } }, 'n2'],
    [
      'the node that is down shares no shard with it',
      { nodes: 5, shards: [on('n1,n2,n3'), on('n4,n3,n5')], states: { n5: 'stopped' } },
      'n2',
    ],
  ])('is allowed if %s', async (_, scene, id) => {
    expect(await orderOf(new ScriptedCluster(scene), [id])).toBe(id);
  });

  it('is refused in the end if a needed node reports health, but serves no read', async () => {
    const cluster = new ScriptedCluster({ engine: 'etcd' });
    cluster.unreadable = ['n3'];
    cluster.runOutOfTime();
    expect(await failureOf(cluster, ['n2'])).toMatchObject({
      code: 'RESTART_REFUSED',
      message: expect.stringContaining(`Without n2, "default" ${LOST} n3 does not reach a majority.`),
    });
  });

  it('is refused halfway if a node that was done has crashed since', async () => {
    const cluster = new ScriptedCluster();
    cluster.afterRestart = (id) => id === 'n3' && Object.assign(cluster.states, { n2: 'crashed' });
    expect(await failureOf(cluster)).toMatchObject({
      message: `Without n1, "default" ${LOST} n2 crashed.\nRestarted: n2, n3. Not restarted: n1.`,
      hint: 'Run: conclave node start n2\nThen continue: conclave node restart n1 --rolling',
    });
  });
});

describe('it stops no further node', () => {
  const HALFWAY = { restarted: ['n2'], notBack: ['n3'], notRestarted: ['n1'] };

  it('if one exits before it has caught up', async () => {
    const cluster = new ScriptedCluster();
    cluster.afterRestart = (id) => id === 'n3' && Object.assign(cluster.states, { n3: 'crashed' });
    const report = await failureOf(cluster);
    expect(reportToJson(report)).toEqual({
      error: {
        code: 'NODE_ENDED',
        message: 'n3 exited before it had caught up.\nRestarted: n2. Not back yet: n3. Not restarted: n1.',
        hint: 'To see why: conclave logs n3\nThen continue: conclave node restart n3,n1 --rolling',
        ...HALFWAY,
      },
    });
    expect([report.exitCode, cluster.restarts]).toEqual([1, ['n2', 'n3']]);
  });

  it('if one makes no progress', async () => {
    const cluster = new ScriptedCluster();
    cluster.runOutOfTime();
    cluster.afterRestart = (id) => id === 'n3' && Object.assign(cluster.group, { applied: { n3: 0 } });
    expect(await failureOf(cluster)).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringContaining('n3 has applied 0 of 100 entries'),
      rolling: HALFWAY,
    });
  });

  it.each([
    ['does not start', 'crashed', HALFWAY],
    ['was left running', 'running', { restarted: ['n2'], notBack: [], notRestarted: ['n1', 'n3'] }],
  ] as const)('if one %s', async (_, state, rolling) => {
    const cluster = new ScriptedCluster();
    const failed = [{ id: 'n3', code: 'DISK_FULL', message: 'The disk is full.', hint: null }];
    cluster.beforeRestart = (id) => {
      if (id !== 'n3') return;
      cluster.states.n3 = state;
      throw new NodesFailedError('DISK_FULL', 'The disk is full.', null, failed);
    };
    expect(await failureOf(cluster)).toMatchObject({ code: 'DISK_FULL', exitCode: 1, failed, rolling });
  });

  it.each([
    ['has caught up', {}, 'Restarted: n2. Not restarted: n1, n3.'],
    ['is behind', { n2: 7 }, 'Not back yet: n2. Not restarted: n1, n3.'],
  ])('after Ctrl-C, if the present one %s', async (_, applied, lists) => {
    const cluster = new ScriptedCluster();
    cluster.afterRestart = () => {
      cluster.group.applied = applied;
      cluster.ctrlC.abort();
    };
    expect(await failureOf(cluster)).toMatchObject({
      code: 'INTERRUPTED',
      exitCode: 130,
      message: `Interrupted.\n${lists}`,
      hint: 'To continue: conclave node restart n1,n3 --rolling',
    });
    expect(cluster.restarts).toEqual(['n2']);
  });
});

it('the library words the remedies as its methods', () => {
  const hint = 'Run: conclave node start n2\nThen continue: conclave node restart n3,n1 --rolling';
  expect(libraryHint(hint, '/home')).toBe(
    "Run: cluster.start('n2')\nThen continue: cluster.restart('n3,n1', { rolling: true })",
  );
});
