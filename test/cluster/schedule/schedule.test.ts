/** Schedules of faults: read from text, drawn from a seed, and carried out. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { UserError } from '../../../src/base/errors/user-error.js';
import type { Backend } from '../../../src/cluster/api/backend.js';
import type { ClusterFault } from '../../../src/cluster/api/faults/fault-control.js';
import { DRAWN_KINDS, drawSchedule, parseDrawnKinds } from '../../../src/cluster/schedule/draw-schedule.js';
import { beginAction } from '../../../src/cluster/schedule/real-executor.js';
import { runSchedule } from '../../../src/cluster/schedule/run-schedule.js';
import { formatSchedule, parseSchedule } from '../../../src/cluster/schedule/schedule.js';
import type { FaultPlan } from '../../../src/contracts/faults/fault-kind.js';

/** Faults of this length have the same id, as if each had ended before the next began. */
const SHORTEST_MS = 1;

/** Records what is done to its nodes. Without a leader, `leader` matches no node. */
function backendOf(done: string[] = [], leader: string | null = 'n1'): Backend {
  const nodes = ['n1', 'n2', 'n3'];
  let faults: ClusterFault[] = [];
  const backend = {
    nodes: nodes.map((id) => ({ id })),
    traits: { hasLeader: true },
    resolve: async ([selector = '']: readonly string[]) => {
      if (selector === 'leader' && leader !== null) return [leader];
      const named = selector.split(',');
      if (named.every((name) => nodes.includes(name))) return named;
      throw new UserError('UNKNOWN_NODE', `There is no node "${selector}".`);
    },
    control: {
      act: async (action: string, selector: string) => void done.push(`${action} ${selector}`),
      faults: {
        begin: async ({ text, forMs }: FaultPlan) => {
          done.push(text);
          const id = forMs === SHORTEST_MS ? 'f1' : text;
          const fault = { id, text, nodes: ['n1'], sinceMs: done.length, untilMs: null };
          faults = [...faults.filter((one) => one.id !== id), fault];
          return fault;
        },
        list: async () => faults,
        heal: async ({ ids }: { ids: readonly string[] | null }) => {
          done.push(`heal ${ids ?? 'all'}`);
          return [];
        },
      },
    },
  };
  return backend as unknown as Backend;
}

it('reads steps in order of time, and ignores comments and empty lines', async () => {
  const text = '# a comment\n\n8s kill leader --for 2s # the second\n0 partition n1,n2\r\n';
  const steps = await parseSchedule(text, backendOf([], null));
  expect(formatSchedule(steps)).toBe('0s  partition n1,n2\n8s  kill leader --for 2s\n');
});

const WRONG: readonly (readonly [string, string])[] = [
  ['0s heal\n1s kill n7', 'Line 2: there is no node "n7".'],
  ['soon kill n1', 'Line 1: "soon" is not a duration.'],
  ['5s', 'Line 1: the fault is missing.'],
  ['5s kil n1', 'Line 1: unknown fault "kil".'],
  ['5s kill', 'Line 1: kill needs nodes: Nodes such as n1, zone:b or leader.'],
  ['5s kill n1 2s', 'Line 1: kill does not take "2s".'],
  ['5s start n1 --for 2s', 'Line 1: start has no duration.'],
  ['5s heal n1', 'Line 1: heal does not take "n1".'],
  ['5s power-loss n1', 'Line 1: only simulated nodes can have power-loss.'],
  ['5s members replace', 'Line 1: members replace needs nodes.'],
];
it.each(WRONG)('rejects %j', async (text, message) => {
  await expect(parseSchedule(text, backendOf())).rejects.toThrow(message);
});

it('rejects a leader if the engine has none', async () => {
  const leaderless = { ...backendOf([], null), traits: { hasLeader: false } } as unknown as Backend;
  await expect(parseSchedule('1s kill leader', leaderless)).rejects.toThrow('there is no node "leader"');
  await expect(parseSchedule('1s kill random', leaderless)).resolves.toHaveLength(1);
});

it('the same seed draws the same schedule, which is valid and ends in time', async () => {
  const choices = {
    durationMs: 600_000,
    intervalMs: 2000,
    kinds: DRAWN_KINDS,
    nodes: ['n1', 'n2', 'n3'],
    engine: 'raft',
  } as const;
  const [steps, again] = [drawSchedule({ ...choices, seed: 7 }), drawSchedule({ ...choices, seed: 7 })];
  expect(steps).toEqual(again);
  expect(drawSchedule({ ...choices, seed: 8 })).not.toEqual(steps);
  expect(new Set(steps.map(({ words }) => words[0]))).toEqual(new Set(DRAWN_KINDS));
  expect(await parseSchedule(formatSchedule(steps), backendOf())).toEqual(steps);
});

it('undoes what has a duration, and leaves the rest', async () => {
  const done: string[] = [];
  const periods: string[] = [];
  await runSchedule({
    backend: backendOf(done),
    steps: [
      { atMs: 0, words: ['kill', 'leader', '--for', '1ms'] },
      { atMs: 50, words: ['isolate', 'n2'] },
      { atMs: 60, words: ['failing-disk', 'n1', '--for', '2ms'] },
    ],
    signal: new AbortController().signal,
    ended: ({ nodes, text }) => periods.push(`${text}: ${nodes}`),
  });
  expect(done).toEqual([
    'kill n1',
    'start n1',
    'isolate n2',
    'failing-disk n1',
    'heal failing-disk n1',
    'start n1',
  ]);
  expect(periods).toEqual(['kill leader: n1', 'failing-disk n1: n1']);
});

it('ends a fault although the cluster is locked at first', async () => {
  const done: string[] = [];
  const backend = backendOf(done);
  const control = backend.control as NonNullable<Backend['control']>;
  const { act } = control;
  let refusals = 2;
  control.act = (action, ...rest) =>
    action === 'resume' && refusals-- > 0
      ? Promise.reject(new UserError('CLUSTER_BUSY', 'The members are changing.', 'Wait.'))
      : act(action, ...rest);
  const steps = [{ atMs: 0, words: ['pause', 'n1', '--for', '1ms'] }];
  await runSchedule({ backend, steps, signal: new AbortController().signal });
  expect(done).toEqual(['pause n1', 'resume n1']);
});

it('a schedule that is late takes no more nodes down at once than it says', async () => {
  const done: string[] = [];
  const backend = backendOf(done);
  const control = backend.control as NonNullable<Backend['control']>;
  const { act } = control;
  control.act = async (action, ...rest) => {
    if (action === 'start') await vi.waitUntil(() => done.includes('isolate n3'), { timeout: 30_000 });
    return act(action, ...rest);
  };
  const steps = [
    { atMs: 0, words: ['kill', 'n1', '--for', '2ms'] },
    { atMs: 1, words: ['pause', 'n2'] },
    { atMs: 3, words: ['isolate', 'n3'] },
    { atMs: 3, words: ['kill', 'n3'] },
  ];
  await runSchedule({ backend, steps, signal: new AbortController().signal });
  expect(done).toEqual(['kill n1', 'pause n2', 'isolate n3', 'start n1', 'kill n3']);
});

it('lets many faults overlap without a warning about listeners', async () => {
  const { signal } = new AbortController();
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  const steps = Array.from({ length: 12 }, () => ({ atMs: 0, words: ['pause', 'n1', '--for', '200ms'] }));
  await runSchedule({ backend: backendOf([]), steps, signal });
  expect(warn).not.toHaveBeenCalled();
});

it('does not end a later fault that has the id of one that ended by itself', async () => {
  const done: string[] = [];
  const backend = backendOf(done);
  const begin = (node: string) => beginAction(backend, ['isolate', node, '--for', '1ms'], { timeoutMs: 1 });
  const [first, second] = [await begin('n1'), await begin('n2')];
  await first.end();
  expect(done).toEqual(['isolate n1', 'isolate n2']);
  await second.end();
  expect(done).toEqual(['isolate n1', 'isolate n2', 'heal f1']);
});

it('skips a step that is not possible, and says why', async () => {
  const done: string[] = [];
  const skipped: string[] = [];
  await runSchedule({
    backend: backendOf(done, null),
    steps: [
      { atMs: 0, words: ['kill', 'leader'] },
      { atMs: 0, words: ['pause', 'n2'] },
    ],
    signal: new AbortController().signal,
    skipped: (text, { message }) => skipped.push(`${text}: ${message}`),
  });
  expect(done).toEqual(['pause n2']);
  expect(skipped).toEqual(['kill leader: There is no node "leader".']);
});

it('ends everything that has begun if it is interrupted', async () => {
  const done: string[] = [];
  const controller = new AbortController();
  const running = runSchedule({
    backend: backendOf(done),
    steps: [
      { atMs: 0, words: ['pause', 'n1', '--for', '1h'] },
      { atMs: 0, words: ['isolate', 'n2'] },
      { atMs: 3_600_000, words: ['kill', 'n3'] },
    ],
    signal: controller.signal,
    began: (text) => text === 'isolate n2' && controller.abort(),
  });
  await expect(running).rejects.toThrow();
  expect(done).toEqual(['pause n1', 'isolate n2', 'resume n1', 'heal isolate n2']);
});

it('takes the aliases of kinds, and draws destructive ones only by name', () => {
  expect(parseDrawnKinds('loss,crash,clock-jump,members')).toEqual(['kill', 'members', 'drop', 'clock']);
  expect(parseDrawnKinds('all').join()).not.toMatch(/members|lost-disk/);
});
