/** What the dashboard shows of a learner's nodes, given recorded messages. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Line } from '../../../../src/base/text/span.js';
import { peerMessageLabel } from '../../../../src/contracts/trace/peer-message.js';
import { bindings } from '../../../../src/ui/dashboard/control/bindings.js';
import { type ClusterState, emptyState } from '../../../../src/ui/dashboard/model/cluster-state.js';
import { observe } from '../../../../src/ui/dashboard/model/observe.js';
import { sentenceOf } from '../../../../src/ui/dashboard/model/timeline/timeline.js';
import { bannerLines } from '../../../../src/ui/dashboard/view/panels/banner-lines.js';
import { headerLines } from '../../../../src/ui/dashboard/view/panels/header-lines.js';
import { laneLines } from '../../../../src/ui/dashboard/view/panels/lane-lines.js';
import { nodeLines } from '../../../../src/ui/dashboard/view/panels/node-lines.js';
import { themeFor } from '../../../../src/ui/dashboard/view/theme.js';
import { Inference } from '../../../../src/ui/learn/lab/inference.js';
import { Pace } from '../../../../src/verify/lab/pace.js';
import type { RecordedEvent } from '../../../../src/verify/lab/reader/events.js';
import { Reader } from '../../../../src/verify/lab/reader/reader.js';
import { ack, append, ask, Story, vote } from '../../../verify/lab/story.js';

const NODES = ['n0', 'n1', 'n2'];
const THEME = themeFor({ LC_ALL: 'C.UTF-8' });

const startOf = (node: string, id: number): RecordedEvent[] => [
  { atMs: 0, type: 'started', node },
  { atMs: 0, type: 'sent', id, from: node, to: 'c', body: { type: 'init_ok' } },
];

/** All nodes start after the first event. */
function stateAfter([began, ...events]: readonly RecordedEvent[]): ClusterState {
  let state = emptyState({ cluster: 'lab', engine: 'raft', nodes: NODES.map((id) => ({ id, port: null })) });
  const [reader, pace] = [new Reader(), new Pace()];
  const inference = new Inference(NODES, pace, 0, (observation) => {
    state = observe(state, observation);
  });
  for (const recorded of [began!, ...NODES.flatMap((node, at) => startOf(node, -1 - at)), ...events]) {
    const event = reader.read(recorded);
    pace.observe(event);
    inference.take(event);
  }
  return state;
}

/** The header, the warning, the nodes and their logs, with single spaces. */
function screenOf({ events }: Pick<Story, 'events'>): string {
  const state = stateAfter(events);
  const lines: readonly Line[] = [
    ...headerLines(state, THEME, 80, { showsApplication: false }),
    ...bannerLines(state, [], THEME, 80),
    ...nodeLines(state, { selected: '', group: null }, THEME, 80),
    ...laneLines(state, '', THEME, 80, false),
  ];
  return lines
    .map((line) =>
      line
        .map(({ text }) => text)
        .join('')
        .replace(/ +/g, ' ')
        .trim(),
    )
    .join('\n');
}

const timelineOf = ({ events }: Story): string[] => stateAfter(events).timeline.entries.map(sentenceOf);

test('nodes whose messages are not those of Raft have no role, and are not said to lack a leader', () => {
  const story = new Story();
  story.tell('n0', 'n1', { type: 'gossip' });
  const screen = screenOf(story);
  expect(screen).toContain('leader ? term ? quorum 3/3 commit ?');
  expect(screen).toContain('n0 ● running ? ? ? - ?');
  expect(screen).not.toContain('No leader');
});

test('an election and its entries show on the nodes that have answered', () => {
  const story = new Story();
  story.replicate();
  story.call('n0', 'n1', append(1, [3, 1], [], 2), ack(1));
  story.tell('n0', 'n2', append(1, [0, 0], [1, 1, 1], 2));
  const screen = screenOf(story);
  expect(screen).toContain('n0 leads term 1 quorum 3/3 commit 2');
  expect(screen).toContain('n1 ● running follower 1 2 0 ?');
  expect(screen).toContain('n0 AAa 1 uncommitted\nn1 AAa 1 uncommitted\nn2 ??? unknown');
  expect(timelineOf(story).slice(-2)).toEqual([
    'n0 started an election for term 1; votes: n1',
    'n0 leads in term 1; n1 follows',
  ]);
});

test('messages have the usual labels, and one that is dropped does not arrive', () => {
  const story = new Story();
  story.replicate();
  story.events.push({ atMs: 20, type: 'dropped', id: story.send('n0', 'n2', append(1, [3, 1])) });
  const { messages } = stateAfter(story.events).traffic;
  expect(messages.map(({ arrivesMs, message }) => [peerMessageLabel(message), arrivesMs !== null])).toEqual([
    ['vote t1?', true],
    ['yes', true],
    ['append 1-3', true],
    ['ack 3', true],
    ['heartbeat', false],
  ]);
});

test('a conflict replaces entries, but a late or refused AppendEntries changes none', () => {
  const story = new Story();
  story.replicate();
  story.call('n0', 'n1', append(1, [0, 0], [1]), ack(1));
  story.call('n0', 'n1', append(1, [7, 1], [1]), ack(1, false));
  expect(screenOf(story)).toContain('\nn1 aaa·');
  story.call('n2', 'n1', append(2, [1, 1], [2]), ack(2));
  expect(screenOf(story)).toMatch(/^n1 ab[^a-z]+ 2 uncommitted$/m);
  expect(timelineOf(story).at(-1)).toContain('n1 discarded uncommitted entries 2 to 3');
});

test('the interval of heartbeats is shown whole', () => {
  const story = new Story();
  for (let beat = 0; beat < 3; beat += 1) story.send('n0', 'n1', append(1, [0, 0]));
  const events = story.events.map((event) => ({ ...event, atMs: 100 * event.atMs }));
  expect(screenOf({ events })).toMatch(/^n0 .* leader .* heartbeat 100ms$/m);
});

test('a reply of an earlier term does not take a node back', () => {
  const story = new Story();
  story.tell('n0', 'n1', ask(1));
  story.tell('n1', 'n2', ask(2));
  story.tell('n1', 'n0', vote(1));
  expect(screenOf(story)).toMatch(/^n1 ● running . candidate 2 /m);
});

test('a node that is cut off and raises its term does not hide the leader', () => {
  const story = new Story();
  story.replicate();
  story.events.push({ atMs: 20, type: 'partitioned', groups: [['n2']] });
  story.send('n2', 'n0', ask(5));
  const screen = screenOf(story);
  expect(screen).toContain('n0 leads term 1 quorum 2/3');
  expect(screen).toContain('\nPartition: n0,n1 | n2.\n');
});

test('a restarted node is unknown until it answers again', () => {
  const story = new Story();
  story.replicate();
  story.events.push({ atMs: 20, type: 'ended', node: 'n1' }, ...startOf('n1', -9));
  expect(screenOf(story)).toMatch(/^n1 ● running \? \? \? [\s\S]*^n1 \?\?\? unknown$/m);
  story.call('n0', 'n1', append(1, [3, 1], [], 3), ack(1));
  expect(screenOf(story)).toContain('\nn1 AAA ends at 3');
});

test('the first entry of a log that counts from 0 is shown', () => {
  const story = new Story();
  story.call('n0', 'n1', append(1, [-1, -1], [1, 1], -1), ack(1));
  story.call('n0', 'n1', append(1, [1, 1], [], 0), ack(1));
  expect(screenOf(story)).toContain('n0 Aa 1 uncommitted\nn1 Aa 1 uncommitted');
});

test('in a recording that begins in the middle, the earlier entries have no term', () => {
  const file = new URL('../../../verify/lab/recordings/always-cuts.ndjson', import.meta.url);
  const events = readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const screen = screenOf({ events });
  expect(screen).toContain('n0 leads term 1');
  expect(screen).toMatch(/^n0 \?{6}A+a* /m);
});

test("the keys that need conclave's own nodes are left out", () => {
  const keysOf = (isInferred: boolean): string[] =>
    bindings({
      act: true,
      ownsProcesses: true,
      command: true,
      replay: false,
      engine: 'raft',
      leaving: '',
      isInferred,
    }).flatMap(({ keys }) => keys);
  expect(keysOf(false).filter((key) => !keysOf(true).includes(key))).toEqual([...'789LWDa']);
});
