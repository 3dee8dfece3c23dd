/** The help explains the words on each view, for the kind of cluster that is shown. */
import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { HEADER_WORDS, VIEW_WORDS } from '../../../../src/ui/dashboard/view/panels/word-lines.js';
import { glossary, termsIn } from '../../../../src/ui/terminal/glossary.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import { Watcher } from '../../../../src/verify/sim/transcript/watcher.js';
import { busyDesk } from '../busy-desk.js';
import { gateway, HEALTHY, LEADERLESS, NOON_MS, report, reported } from '../cluster.js';
import { Desk, type DeskOptions } from '../hand-fed-source.js';
import { shardedReports } from '../sharded-cluster.js';
import { Shown } from './shown.js';

/** The keys that lead from the first view to each other one, and to the details of a node. */
const PLACES = [...'123456789', '3\r'];
/** What these places show only once they have asked the nodes. */
const FETCHED: Readonly<Record<string, string>> = { 8: 'greeting', 9: 'greeting', '3\r': 'LOG FILE' };
const ROOMY = { columns: 140, rows: 60 };

/** Words that the screen uses in another sense than the glossary, and the names of the views. */
const OTHER_SENSES = /LOG FILE|ENDPOINT$|QUEUE +OWNER|user:\d +hash|^.*\b4 timeline\b.*$/gm;

const OUTAGE = ['n1', 'n2'].map((id) => reported(id, null, 'crashed', NOON_MS + 1));
const PRE_CANDIDATE = report({ role: 'candidate', isPreCandidate: true, leader: null });
const HELD = {
  hasAnswered: true,
  promised: '4.n2',
  accepted: '3.n2',
  isChosen: true,
  isTombstone: false,
  value: 'x',
};
const ACCEPTED = ['n1', 'n2'].map(
  (node): Observation => ({
    type: 'ballot',
    timeMs: NOON_MS,
    fact: { ...HELD, node, type: 'held', key: '\0greeting', timeMs: NOON_MS, isLastUsed: true },
  }),
);

const KINDS: Record<string, readonly [DeskOptions, readonly Observation[]]> = {
  raft: [{}, HEALTHY],
  paxos: [
    { engine: 'paxos', registers: [{ key: 'greeting', acceptors: [{ ...HELD, node: 'n1' }] }] },
    [...LEADERLESS, ...ACCEPTED],
  ],
  etcd: [{ engine: 'etcd' }, ['n1', 'n2', 'n3'].map((id) => gateway(id))],
  shards: [{ nodes: 5, shards: 6 }, shardedReports({ nodes: 5, shards: 6 })],
};

async function explained(shown: Shown): Promise<readonly string[]> {
  await shown.type('?');
  await shown.type('\t');
  const names = shown.lines.flatMap((line) => /^ {2}(\S.*?) {2}/.exec(line)?.[1] ?? []);
  expect(shown.text).not.toContain('for more');
  await shown.type('?');
  return names;
}

/** Visits each place, and returns the terms on the screen that the help lacks there. */
async function unexplained(shown: Shown, places = PLACES, fetched = FETCHED): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const keys of places) {
    for (const key of keys) await shown.type(key);
    await expect.poll(() => shown.text, { interval: 1 }).toContain(fetched[keys] ?? '');
    // The last line names keys, which the other page of the help explains.
    const used = termsIn(
      shown.lines.slice(0, -1).join(',\n').replaceAll(/,$/gm, '').replaceAll(OTHER_SENSES, ''),
    );
    const names = await explained(shown);
    missing.push(
      ...used
        .filter(({ name }) => !names.includes(name))
        .map(({ name }) => `${JSON.stringify(keys)}: ${name}`),
    );
  }
  return missing;
}

async function deskOf(kind: string): Promise<Desk> {
  const [options, reports] = KINDS[kind]!;
  return busyDesk(options, reports);
}

describe('the help lacks no word', () => {
  it.each(Object.keys(KINDS))('of any view of %s, with and without a majority', async (kind) => {
    const desk = await deskOf(kind);
    const shown = await Shown.open(desk, ROOMY);
    expect.soft(await unexplained(shown)).toEqual([]);
    await desk.feed(...OUTAGE, ...(kind === 'raft' ? [reported('n3', PRE_CANDIDATE)] : []));
    expect(await unexplained(shown)).toEqual([]);
  });

  it('of an opened shard', async () => {
    const desk = await deskOf('shards');
    desk.press('return');
    for (const observation of HEALTHY) desk.source.opened!.feed(observation);
    const shown = await Shown.open(desk, ROOMY);
    await expect.poll(() => shown.text).toContain('ELECTION TIMER');
    expect(await unexplained(shown, PLACES, {})).toEqual([]);
  });

  it.each(['raft', 'paxos'] as const)('of a replay of %s', async (engine) => {
    const plan = drawPlan(1, { engine, workload: 'strings', durationMs: 1000 });
    const watcher = new Watcher(plan);
    await simulate(plan, {
      onStep: (step) => watcher.step(step),
      onLook: (timeMs, node, linkTo) => watcher.look(timeMs, node, linkTo),
    });
    const complete = Promise.resolve({ violationMs: null, verdict: '' });
    const replay = { fromMs: 0, toMs: Infinity, speed: 1, isPlayedAtOnce: false, complete };
    const desk = new Desk({ engine, nodes: plan.nodes.length, canAct: false, replay });
    await desk.feed(...watcher.take().slice(0, 400));
    desk.controller.replayFrom(null);
    const shown = await Shown.open(desk, ROOMY);
    expect(await unexplained(shown, [']]]]1', '6', 'G1', '2', '3', '4', '6', 'i'])).toEqual([]);
  });

  it('of a caption', async () => {
    const shown = await Shown.open(await deskOf('raft'), { ...ROOMY, caption: ['Try a stale read.'] });
    expect(await explained(shown)).toContain('stale read');
  });
});

it.each([
  ['raft', ['Paxos', 'Shards']],
  ['etcd', ['Paxos', 'Shards']],
  ['paxos', ['Raft', 'Shards']],
  ['shards', ['Paxos']],
])('the help of %s has no words of %j', async (kind, topics) => {
  const foreign = glossary().filter(({ topic }) => topics.includes(topic));
  expect(new Set(foreign.map(({ topic }) => topic)).size).toBe(topics.length);
  const names = await explained(await Shown.open(await deskOf(kind), ROOMY));
  expect(foreign.filter(({ name }) => names.includes(name))).toEqual([]);
});

it('the views declare only terms of the glossary', () => {
  const declared = [HEADER_WORDS, ...Object.values(VIEW_WORDS)].flatMap((words) => words.split(', '));
  const known = ['', ...glossary().map(({ name }) => name)];
  expect(declared.filter((name) => !known.includes(name))).toEqual([]);
});

it('at 80x24, the first page of the help names the key that shows the words, and that key leads back', async () => {
  const shown = await Shown.open(await deskOf('raft'), { columns: 80 });
  await shown.type('3');
  await shown.type('?');
  expect(shown.text).toContain('Press Tab to see what the words on this view mean.');
  await shown.type('\t');
  expect(shown.text).toMatch(/^ {2}probe +The leader sends a follower one append at a time/m);
  await shown.type('\t');
  expect(shown.text).toContain('next view; Shift-Tab for the previous one');
});
