/** What the flags of `conclave torture` plan. */
import { expect, it } from 'vitest';
import { DRAWN_KINDS, drawSchedule } from '../../../../src/cluster/schedule/draw-schedule.js';
import { planOf, type TortureFlags } from '../../../../src/ui/cli/torture/plan-flags.js';

const FLAGS: TortureFlags = {
  time: 60_000,
  clients: 10,
  rate: 500,
  keys: 8,
  workload: 'all',
  faults: DRAWN_KINDS,
};

it('only runs with shards tear logs unasked, so the seeds of other runs keep their faults', () => {
  expect(planOf({ ...FLAGS, shards: 4 }, null).faults).toContain('damaged-tail');
  expect(planOf(FLAGS, null).faults).not.toContain('damaged-tail');
});

it.each(['paxos', 'etcd'] as const)('%s refuses shards', (engine) => {
  expect(() => planOf({ ...FLAGS, engine, shards: 4 }, null)).toThrow('Only a Raft cluster can have shards');
});

it('drawn faults strike the leader of every shard, and that of all nodes', () => {
  const choices = { seed: 1, durationMs: 100_000, intervalMs: 1000, kinds: ['kill'], nodes: ['n1'] };
  const targets = drawSchedule({ ...choices, engine: 'raft', shards: 2 }).map(({ words }) => words[1]);
  expect(new Set(targets)).toEqual(new Set(['n1', 'leader', 'leader:0', 'leader:1']));
});

it('a plan has the settings of a new project on request, and refuses them where they would have no effect', () => {
  const asked = { sync: false, 'lease-reads': true, 'adaptive-heartbeat': true };
  expect(planOf({ ...FLAGS, ...asked }, null)).toMatchObject({
    backgroundSync: true,
    leaseReads: true,
    adaptiveHeartbeat: true,
  });
  expect(() => planOf({ ...FLAGS, sync: false, engine: 'paxos' }, null)).toThrow('has background syncs');
  expect(() => planOf({ ...FLAGS, 'adaptive-heartbeat': true, engine: 'paxos' }, null)).toThrow(
    'has an adaptive heartbeat',
  );
  expect(planOf({ ...FLAGS, sync: false, shards: 4 }, null)).toMatchObject({ backgroundSync: true });
});

it.each([{}, { existing: true }, { shards: 4 }, { engine: 'etcd' as const }])(
  'planned stops are drawn with %j',
  (flags) => {
    expect(planOf({ ...FLAGS, ...flags }, null).faults).toEqual(expect.arrayContaining(['stop', 'restart']));
  },
);

it('zones go into the plan, unless they are impossible', () => {
  const zoned = { ...FLAGS, zones: 'a,b,c', 'zone-delay': '2ms' };
  expect(planOf(zoned, null)).toMatchObject({ zones: 'a,b,c', zoneDelay: '2ms' });
  expect(() => planOf({ ...zoned, engine: 'etcd' }, null)).toThrow('Zones need Raft or Paxos');
  expect(() => planOf({ ...zoned, zones: 'a,b,c,d', nodes: 3 }, null)).toThrow('The zone d would be empty');
});
