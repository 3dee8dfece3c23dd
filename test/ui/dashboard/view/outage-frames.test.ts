/** What the screens say while nodes are down, paused or cut off. */
import { expect, test } from 'vitest';
import type { HeldRegister } from '../../../../src/contracts/report/paxos-report.js';
import { keyInShard, shardOfKey } from '../../../../src/contracts/shards/slots.js';
import { VIEW_NAMES } from '../../../../src/ui/dashboard/control/views.js';
import { NOTHING_KNOWN } from '../../../../src/ui/dashboard/model/coordination.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { sentenceOf } from '../../../../src/ui/dashboard/model/timeline/timeline.js';
import { statusLine } from '../../../../src/ui/dashboard/plain/status-line.js';
import { event, gateway, HEALTHY, LEADERLESS, leaderReport, report, reported } from '../cluster.js';
import { disturbances, split } from '../faults.js';
import { Desk, type DeskOptions } from '../hand-fed-source.js';
import { shardedReports } from '../sharded-cluster.js';
import { Data } from './key-data.js';
import { Shown } from './shown.js';

const SHARDED = { nodes: 5, shards: 12, algorithm: 2 };
const WHOLE = shardedReports(SHARDED);
const TWO_CRASHES = [reported('n1', null, 'crashed'), reported('n2', null, 'crashed')];
/** The shards that have replicas on both n1 and n2. */
const STOPPED = [0, 4, 7];
const NOT_LISTED = 'Not listed: shards 0, 4 and 7, which lost their majority.';
const SOCKET_ERROR = 'n1 cannot be reached: connect ECONNREFUSED';

async function deskAfter(options: DeskOptions, ...observations: readonly Observation[]): Promise<Desk> {
  const desk = new Desk(options);
  await desk.feed(...observations);
  return desk;
}

function open(desk: Desk, ...keys: readonly string[]): Promise<Shown> {
  desk.press(...keys);
  return Shown.open(desk, { columns: 80, rows: 24 });
}

function outageNews({ store }: Desk): readonly string[] {
  return store
    .current()
    .timeline.entries.map(sentenceOf)
    .filter((sentence) => sentence.includes('serving'));
}

test.each([
  ['Raft', {}, HEALTHY, 'No quorum'],
  ['Paxos', { engine: 'paxos' }, LEADERLESS, 'No quorum'],
  ['shards', SHARDED, WHOLE, ' No '],
] as const)('with %s, the names of the views stay below a warning', async (_, options, healthy, warning) => {
  const shown = await open(await deskAfter(options, ...healthy, ...TWO_CRASHES));
  for (const number of VIEW_NAMES.map((_, at) => at + 1).toReversed()) {
    await shown.type(String(number));
    expect(shown.lines[2]).toContain(`[${number} `);
  }
  expect(shown.lines[1]).toContain(warning);
  await shown.resize(80, 12);
  expect(shown.lines[2]).toContain('[1 ');
});

test('the timeline says when shards stop serving, and when each has a leader again', async () => {
  const desk = await deskAfter(SHARDED, ...WHOLE, ...TWO_CRASHES);
  expect(outageNews(desk)).toEqual(['shards 0, 4 and 7 stopped serving: no majority']);
  const change = (shard: number) => (shard === 4 ? ({ role: 'follower', leader: null } as const) : {});
  await desk.feed(...shardedReports({ ...SHARDED, change }).toReversed());
  expect(outageNews(desk).slice(1).join()).not.toContain('4');
  await desk.feed(...WHOLE);
  expect(outageNews(desk).at(-1)).toBe('shard 4 resumed serving');
});

test.each([
  ['raft', HEALTHY],
  ['paxos', LEADERLESS],
] as const)('under %s, the timeline has a line for the loss of the majority', async (engine, healthy) => {
  const desk = await deskAfter({ engine }, ...healthy, reported('n1', null, 'crashed'));
  expect(outageNews(desk)).toEqual([]);
  await desk.feed(reported('n2', null, 'paused'), ...healthy);
  expect(outageNews(desk)).toEqual([
    'the cluster stopped serving: no majority',
    'the cluster resumed serving',
  ]);
});

test('an outage from before the dashboard is reported as such, and the start of a cluster is none', async () => {
  const late = await deskAfter({}, ...TWO_CRASHES, reported('n3', report()));
  expect(outageNews(late)).toEqual(['the cluster had stopped serving: no majority']);
  const early = await deskAfter({}, ...['n1', 'n2', 'n3'].map((id) => reported(id, null)), ...HEALTHY);
  expect(outageNews(early)).toEqual([]);
});

test('if no running node answers, the timeline does not guess that the majority is lost', async () => {
  const desk = await deskAfter(
    { nodes: 1 },
    reported('n1', leaderReport({ voters: ['n1'] })),
    reported('n1', null),
  );
  expect(outageNews(desk)).toEqual([]);
});

test('the view of keys lists and measures the keys of the shards that serve, and later all', async () => {
  const names = [0, 3, 11].map((shard) => keyInShard(shard, 12, `of${shard}-`));
  const data = new Data().run(...names.map((name) => `SET ${name} v`));
  let stopped: readonly number[] = STOPPED;
  const readKeys: DeskOptions['readKeys'] = async (database, command, shard) => {
    if (command[0] !== 'SCAN') return data.read(database, command);
    if (stopped.some((id) => id === (shard ?? id))) throw new Error(SOCKET_ERROR);
    // One key a page, so that a shard takes several.
    const own = names.filter((name) => shardOfKey(name, 12) === (shard ?? shardOfKey(name, 12)));
    const at = Number(command[1]);
    return [at < own.length ? String(at + 1) : '0', own.slice(at, at + 1)];
  };
  const desk = await deskAfter({ ...SHARDED, readKeys, readSizes: data.sizes }, ...WHOLE, ...TWO_CRASHES);
  const shown = await open(desk, '8');
  await expect.poll(() => shown.text).toMatch(/2 keys in 9 shards\n.*of3-.*of11-/s);
  expect(shown.text).toContain(NOT_LISTED);
  await expect.poll(() => desk.controller.keys?.tree.scan.memory.sizes).not.toBeNull();
  stopped = [];
  await desk.feed(...WHOLE);
  await expect.poll(() => shown.text).toContain('3 keys in all');
  expect(shown.text).not.toContain('Not listed');
});

test('the view of locks asks only the shards that serve, and does not claim that no lock is held', async () => {
  const desk = await deskAfter(SHARDED, ...WHOLE, ...TWO_CRASHES);
  const known = { ...NOTHING_KNOWN, locks: [] };
  const asked: unknown[] = [];
  const follow = (shards: unknown): (() => void) => {
    asked.push(shards);
    return () => undefined;
  };
  desk.source.coordination = { current: () => known, follow, subscribe: () => () => undefined };
  const shown = await open(desk, '7');
  expect(shown.text).toContain('LOCKS  0 held, 0 waiters in the shards that serve');
  expect(shown.text).toContain(NOT_LISTED);
  await desk.feed(...WHOLE);
  await expect.poll(() => asked).toEqual([[1, 2, 3, 5, 6, 8, 9, 10, 11], null]);
});

test.each(['7', '8'])('without a majority, view %s names that instead of a socket error', async (view) => {
  const readKeys = (): Promise<never> => Promise.reject(new Error(SOCKET_ERROR));
  const desk = await deskAfter({ readKeys }, ...HEALTHY, ...TWO_CRASHES);
  const known = { ...NOTHING_KNOWN, failure: SOCKET_ERROR, watch: { failure: SOCKET_ERROR } };
  const end = (): (() => void) => () => undefined;
  desk.source.coordination = { current: () => known, follow: end, subscribe: end };
  const { text } = await open(desk, view);
  expect(text).toContain('the cluster has lost its majority');
  expect(text).not.toContain('ECONNREFUSED');
});

test('the log lists the entries of a living node, while keys still act on the selected one', async () => {
  const successor = reported('n3', leaderReport({ term: 4, lastLogIndex: 20 }));
  const desk = await deskAfter({}, ...HEALTHY, reported('n1', null, 'paused'), successor);
  desk.source.inspectLog = async (node) => [{ index: 20, term: 4, text: `SET from ${node}` }];
  const shown = await open(desk, '2');
  await expect.poll(() => shown.text).toMatch(/ENTRY of n3 .*\(n1 does not answer\)\n.*SET from n3/);
  await shown.type('b');
  expect(desk.controller.current().entry).toBe(19);
  await shown.type('K');
  await expect.poll(() => desk.actions.asked).toEqual(['kill n1']);
});

test('of two leaders, every screen says which one can commit', async () => {
  const cut = disturbances(3, split('n1', 'n2,n3'));
  const desk = await deskAfter({}, ...cut);
  const shown = await open(desk);
  expect(shown.lines[1]).toBe(' Partition: n1 | n2,n3. n1 is cut off, and cannot commit.');
  const peers = desk.store.current().nodes[1]?.report?.peers ?? [];
  await desk.feed(reported('n2', leaderReport({ term: 4, peers })));
  expect(shown.lines[0]).toContain('★ n2 leads');
  expect(shown.lines[1]).toBe(' Partition: n1 | n2,n3. n2 can commit; the old leader n1 cannot.');
  expect(shown.text).toMatch(/n1 +≠ isolated +old leader .*\n.*n2 +● running +★ leader/);
  expect(statusLine(desk.store.current())).toContain('n1 old leader (isolated), n2 leader');
  await shown.type('6');
  expect(
    shown.lines
      .slice(3)
      .join()
      .match(/(★|old) leader/g)
      ?.toSorted(),
  ).toEqual(['old leader', '★ leader']);
});

test('during an outage, the grid keeps all of twelve shards, and the links name the metadata group', async () => {
  const desk = await deskAfter(SHARDED, ...WHOLE, ...TWO_CRASHES);
  desk.press('1');
  // A live cluster has one more line in its header.
  const shown = await Shown.open(desk, { columns: 80, rows: 23 });
  expect(shown.text).toMatch(/ 11 +15019-16383 /);
  await shown.type('3');
  expect(shown.lines[0]).toMatch(/^default +metadata group /);
});

test('a shard whose leader is cut off is not said to serve', async () => {
  const desk = await deskAfter(SHARDED, ...WHOLE);
  await desk.feed(event({ type: 'faultsChanged', node: 'n1', term: null, faults: ['isolated'] }, 1));
  const { text } = await open(desk, '1');
  expect(text).toContain('11/12 shards serving');
  expect(text).toContain('Cut: n1 with n2,n3. No leader for shard 4.');
});

test('the details of a dead leader are marked as its last known state', async () => {
  const { text } = await open(await deskAfter({}, ...HEALTHY, ...TWO_CRASHES), 'return');
  expect(text).toContain('Its last known state:\nleader in term 3');
  expect(text).not.toContain('NEWEST LOG ENTRIES');
});

test('nodes that were down from the start are called down, and get no commit index', async () => {
  const { lines } = await open(await deskAfter({}, ...TWO_CRASHES, reported('n3', null, 'stopped')));
  expect(lines[0]).toContain('commit -');
  expect(lines[1]).toBe(' The cluster is down.');
});

const CHOSEN = { accepted: '3.n2', value: 'z', isChosen: true };
const UNCHOSEN = { accepted: '5.n1', value: 'y' };
const SILENT = { hasAnswered: false };

test.each([
  ['only an isolated node has a later value', [UNCHOSEN, CHOSEN, CHOSEN], '○ 5.n1 ● 3.n2 ● 3.n2 "z"'],
  ['a majority answers', [SILENT, CHOSEN, CHOSEN], '? no answer ● 3.n2 ● 3.n2 "z"'],
  [
    'a silent node may complete a majority',
    [UNCHOSEN, CHOSEN, SILENT],
    '○ 5.n1 ○ 3.n2 ? no answer maybe "y"',
  ],
  ['a lone node has accepted it', [UNCHOSEN, SILENT, SILENT], '○ 5.n1 ? no answer ? no answer maybe "y"'],
  ['the others may have replaced it', [CHOSEN, SILENT, SILENT], '● 3.n2 ? no answer ? no answer maybe "z"'],
  ['nothing was chosen', [UNCHOSEN, {}, {}], '○ 5.n1 nothing nothing maybe "y"'],
] as const)('the registers claim no more of a value than is known if %s', async (_, held, row) => {
  const empty = { hasAnswered: true, promised: null, accepted: null, value: null };
  const acceptors = held.map(
    (own, at): HeldRegister => ({
      node: `n${at + 1}`,
      ...empty,
      isChosen: false,
      isTombstone: false,
      ...own,
    }),
  );
  const desk = await deskAfter({ engine: 'paxos', registers: [{ key: 'a', acceptors }] }, ...LEADERLESS);
  const shown = await open(desk, '2');
  await expect.poll(() => shown.text.replaceAll(/ +/g, ' ')).toContain(`\na ${row}\n`);
});

test('a link to a paused node is silent, even after its peer has given up the connection', async () => {
  const peers = report().peers.map((peer) => ({ ...peer, connected: peer.id !== 'n1' }));
  const desk = await deskAfter({}, ...HEALTHY, reported('n2', report({ peers })));
  const shown = await open(desk, '3');
  expect(shown.text).toMatch(/n2 +✗ lost /);
  await desk.feed(reported('n1', null, 'paused'));
  expect(shown.text).toMatch(/n2 +~ silent /);
  expect(shown.text).not.toContain('both nodes are running');
  await shown.type('6');
  expect(shown.text).not.toContain('no link');
});

test.each(['1', '2'])('on etcd, view %s says why a member that leads is called failing', async (view) => {
  const ids = ['n1', 'n2', 'n3'];
  const desk = await deskAfter({ engine: 'etcd' }, ...ids.map((id) => gateway(id, ['n1'])));
  const shown = await open(desk, view);
  expect(shown.text).toMatch(/^n1 +failing .*\nn2 .*\nn3 .*\nfailing: serves no reads, .* an election\.$/m);
  await desk.feed(...ids.map((id) => gateway(id)));
  await expect.poll(() => shown.text).not.toContain('failing');
});

test.each(['crashed', 'paused'] as const)(
  'a shard that is opened later shows the log of a %s replica',
  async (process) => {
    const desk = await deskAfter(SHARDED, ...WHOLE, reported('n2', null, process));
    const shown = await open(desk, '2');
    const termRuns = [
      { term: 1, firstIndex: 1 },
      { term: 2, firstIndex: 4 },
    ];
    const log = { term: 2, termRuns, commitIndex: 12, lastApplied: 12, lastLogIndex: 12, lastLogTerm: 2 };
    desk.source.opened?.feed(reported('n1', report(log)));
    desk.source.opened?.feed(reported('n2', null, process));
    await expect.poll(() => shown.text).toMatch(/n2 +AAABBBBBBB·· +ends at 10\n.*through 10\n/);
    // After a restart, a node may know less than it has reported before.
    const restarted = report({ ...log, commitIndex: 3, lastApplied: 3, uptimeMs: 1 });
    desk.source.opened?.feed(reported('n2', restarted));
    await expect.poll(() => shown.text).toMatch(/n2 +AAAbbbbbbbbb +9 uncommitted/);
  },
);

test.each([
  ['its own', 5, 12, 'AAABB????b'],
  ['the other', 10, 5, 'AAABB????B'],
])(
  'a replica that is down borrows no term beyond the commit index of %s log',
  async (_, own, other, lane) => {
    const change = () => ({ commitIndex: own, lastApplied: own, lastLogTerm: 2 });
    const whole = shardedReports({ ...SHARDED, change });
    const desk = await deskAfter(SHARDED, ...whole, reported('n2', null, 'crashed'));
    const shown = await open(desk, '2');
    const termRuns = [
      { term: 1, firstIndex: 1 },
      { term: 2, firstIndex: 4 },
    ];
    const log = {
      term: 2,
      termRuns,
      commitIndex: other,
      lastApplied: other,
      lastLogIndex: 12,
      lastLogTerm: 2,
    };
    desk.source.opened?.feed(reported('n1', report(log)));
    desk.source.opened?.feed(reported('n2', null, 'crashed'));
    await expect.poll(() => shown.text).toContain(`n2   ${lane}`);
  },
);
