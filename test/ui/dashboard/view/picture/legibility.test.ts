/** The picture at its worst moments, in the boxes that a terminal of 80x24 leaves for it. */
import { describe, expect, it } from 'vitest';
import { type Line, widthOf } from '../../../../../src/base/text/span.js';
import type { PeerMessage } from '../../../../../src/contracts/trace/peer-message.js';
import { type ClusterState, emptyState } from '../../../../../src/ui/dashboard/model/cluster-state.js';
import type { Observation, RaftReport } from '../../../../../src/ui/dashboard/model/observation.js';
import { observe } from '../../../../../src/ui/dashboard/model/observe.js';
import { isMoving } from '../../../../../src/ui/dashboard/model/picture.js';
import { pictureLines } from '../../../../../src/ui/dashboard/view/picture/picture-lines.js';
import { ASCII, UNICODE } from '../../../../../src/ui/terminal/glyphs.js';
import { membership, NOON_MS, paxosReport, report, reported } from '../../cluster.js';

const VIEW = { width: 80, height: 14 };
const PLAY = { width: 46, height: 13 };
const VOTE: PeerMessage = { type: 'requestVote', term: 4, preVote: false };
const YES: PeerMessage = { type: 'requestVoteResponse', term: 4, preVote: false, granted: true };

const idsOf = (count: number): string[] => membership(count).nodes.map(({ id }) => id);

interface Cluster {
  readonly count: number;
  readonly engine?: 'raft' | 'paxos';
  /** Whether the first node has cut its link to the second. */
  readonly isCut?: (from: string, to: string) => boolean;
  readonly changes?: Readonly<Record<string, Partial<RaftReport>>>;
}

function clusterOf(
  { changes, count, engine = 'raft', isCut }: Cluster,
  ...more: Observation[]
): ClusterState {
  const voters = idsOf(count);
  const reports = voters.map((from) => {
    const peers = voters.map((id) => ({
      id,
      connected: true,
      sending: isCut?.(from, id) ? ('cut' as const) : ('ok' as const),
      receiving: 'ok' as const,
    }));
    const own =
      engine === 'raft' ? report({ peers, voters, ...changes?.[from] }) : paxosReport({ peers, voters });
    return reported(from, own);
  });
  return [...reports, ...more].reduce(observe, emptyState(membership(count, engine)));
}

function sent(from: string, to: string, message: PeerMessage): Observation {
  return { type: 'message', from, to, timeMs: NOON_MS, arrivesMs: NOON_MS + 500, message };
}

function linesOf(state: ClusterState, size = VIEW, afterMs = 250, glyphs = UNICODE): readonly Line[] {
  const moment = { timeMs: NOON_MS + afterMs, visibleMs: 400 };
  return (
    pictureLines(state, { selected: 'n1', group: null }, moment, { hasColours: false, glyphs }, size) ?? []
  );
}

const rowsOf = (...given: Parameters<typeof linesOf>): string[] =>
  linesOf(...given).map((line) => line.map(({ text }) => text).join(''));
const textOf = (...given: Parameters<typeof linesOf>): string => rowsOf(...given).join('\n');
const countOf = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;
const DOTS = /[\u2801-\u28ff]/g;

describe.each([
  ['view 6', VIEW],
  ['play', PLAY],
])('in %s', (_, size) => {
  it.each([3, 4, 5, 6, 7, 8, 9])(
    'each message of an election of %d nodes has an arrow and a label',
    (count) => {
      const [, voter = '', ...asked] = idsOf(count);
      const changes = { n1: { role: 'candidate' as const, term: 4, votesGranted: ['n1'] } };
      const messages = [sent(voter, 'n1', YES), ...asked.map((id) => sent('n1', id, VOTE))];
      for (const afterMs of [0, 250, 500]) {
        const text = textOf(clusterOf({ count, changes }, ...messages), size, afterMs);
        expect([/vote t4\?/g, /yes/g, /[←-↙]/g].map((each) => countOf(text, each))).toEqual([
          count - 2,
          1,
          count - 1,
        ]);
        expect(text).toContain(`votes ●${'·'.repeat(count - 1)}`);
      }
    },
  );

  it('all replies of a Paxos round of nine say where they come from and where they go', () => {
    const [, ...acceptors] = idsOf(9);
    const replies = acceptors.map((id) => sent(id, 'n1', { type: 'promise', ballot: '2.n1' }));
    const text = textOf(clusterOf({ count: 9, engine: 'paxos' }, ...replies), size);
    expect(text).toContain('[n1 proposer');
    for (const id of acceptors)
      expect(text).toMatch(new RegExp(`\\[${id} acceptor.*\\]─ promise 2.n1 ─+→ +n1`));
  });

  it('a partition of nine says for each node which others it cannot reach', () => {
    const isCut = (from: string, to: string): boolean => from < 'n5' !== to < 'n5';
    const rows = rowsOf(clusterOf({ count: 9, isCut }), size);
    expect(rows.flatMap((row) => /\[(n\d) .*cut.* (n\S+)$/.exec(row)?.slice(1).join(' ') ?? [])).toEqual(
      idsOf(9).map((id) => `${id} ${id < 'n5' ? 'n5-n9' : 'n1-n4'}`),
    );
  });

  it('a range of names has only names of one kind', () => {
    const isCut = (from: string, to: string): boolean => from < 'n5' !== to < 'n5';
    const { nodes, ...state } = clusterOf({ count: 9, isCut });
    const renamed = JSON.parse(JSON.stringify(nodes).replaceAll('"n1"', '"p1"'));
    expect(textOf({ ...state, nodes: renamed }, size)).toMatch(/\[n5 .*cut.* n2-n4,p1$/m);
  });

  it.each(['raft', 'paxos'] as const)('no message of %s covers anything of a node', (engine) => {
    const ways = idsOf(3).flatMap((from) => idsOf(3).flatMap((to) => (from === to ? [] : { from, to })));
    const quiet = rowsOf(clusterOf({ count: 3, engine }), size);
    const busy = clusterOf({ count: 3, engine }, ...ways.map(({ from, to }) => sent(from, to, YES)));
    for (const afterMs of [0, 250, 500]) {
      const rows = rowsOf(busy, size, afterMs).map((row) => row.replaceAll('proposer', 'acceptor'));
      const kept = quiet.map((row, at) => row.replaceAll(/\S/g, (_sign, column) => rows[at]?.[column] ?? ''));
      expect(kept).toEqual(quiet);
      expect(countOf(rows.join('\n'), /yes/g)).toBe(6);
    }
  });
});

it.each(['raft', 'paxos'] as const)(
  'under %s, only the nodes that run and answer have any lines',
  (engine) => {
    const dotsOf = (count: number, ...more: Observation[]): number =>
      countOf(textOf(clusterOf({ count, engine }, ...more)), DOTS);
    const outline = dotsOf(3) / 3;
    expect(outline).toBeGreaterThan(30);
    expect(dotsOf(3, reported('n2', null, 'crashed'))).toBe(2 * outline);
    expect(dotsOf(3, reported('n2', null, 'crashed'), reported('n3', null, 'paused'))).toBe(outline);
    const boxes = textOf(
      clusterOf({ count: 9, engine }, reported('n2', null, 'crashed'), reported('n3', null, 'paused')),
    );
    expect(boxes).toMatch(/^\[n1 .*\]\s*\n n2 ✗ crashed *\n n3 ‖ paused *\n\[n4 /m);
  },
);

it('a box that has room only for the name still says why its node takes no part', () => {
  const state = clusterOf({ count: 9 }, reported('n2', null, 'crashed'));
  expect(textOf(state, { width: 26, height: 13 })).toMatch(/\[n1\]\n n2 +✗ crashed/);
});

it('a link that is cut in one direction says in which', () => {
  const isCut = (from: string, to: string): boolean => from === 'n1' && to === 'n2';
  expect(textOf(clusterOf({ count: 3, isCut }))).toContain('cut n1 to n2');
  expect(textOf(clusterOf({ count: 9, isCut })).match(/.*cut.*/g)).toEqual([
    expect.stringMatching(/^\[n1 .*cut to ┄┄ n2$/),
  ]);
});

it('a message within a minority arrives, and one across the partition does not', () => {
  const isCut = (from: string, to: string): boolean => from < 'n3' !== to < 'n3';
  const faults = { faults: ['link with n3, n4, n5 is cut'] };
  const cluster = { count: 5, isCut, changes: { n1: faults, n2: faults } };
  expect(textOf(clusterOf(cluster, sent('n1', 'n2', VOTE)), VIEW, 550)).not.toContain('✗');
  expect(textOf(clusterOf(cluster, sent('n1', 'n3', VOTE)), VIEW, 550)).toMatch(/\[n3 .*✗─+ vote t4\? ─ n1/);
});

it('several messages on one link share an arrow, which names them while there is room', () => {
  const round = (['prepare', 'prepare', 'accept'] as const).map((type) =>
    sent('n1', 'n2', { type, ballot: '2.n1' }),
  );
  const state = clusterOf({ count: 9, engine: 'paxos' }, ...round);
  expect(textOf(state)).toMatch(/←─+ prepare 2.n1, accept 2.n1 ─ n1/);
  expect(textOf(state, PLAY)).toMatch(/←─+ prepare, accept ─ n1/);
  expect(textOf(state, { width: 26, height: 13 })).toMatch(/←─+ prepare \+1 ─ n1/);
});

it.each([3, 9])(
  'among %d nodes, the selected message is highlighted, and an election timer runs out',
  (count) => {
    const changes = { n2: { electionElapsedMs: 240 } };
    const state = clusterOf({ count, changes }, sent('n1', 'n2', VOTE), sent('n3', 'n1', YES));
    const messages = state.traffic.messages.map((each) => ({ ...each, isSelected: each.from === 'n3' }));
    const spans = linesOf({ ...state, traffic: { ...state.traffic, messages } }).flat();
    expect(spans.filter(({ inverse }) => inverse).map(({ text }) => text.trim())).toEqual(['n1', 'yes']);
    expect(textOf(state)).toContain('▰▰▱▱▱');
  },
);

it('news and slow timers are worth frames of their own, but the heartbeats of a fast cluster are not', () => {
  const heartbeat = sent('n1', 'n2', { type: 'appendEntries', term: 3, firstIndex: 18, lastIndex: 17 });
  const states = [
    clusterOf({ count: 3 }, heartbeat),
    clusterOf({ count: 3 }, sent('n1', 'n2', VOTE)),
    clusterOf({ count: 3, changes: { n2: { heartbeatMs: 1000 } } }),
  ];
  expect(states.map((state) => isMoving(state, { timeMs: NOON_MS + 250, visibleMs: 400 }))).toEqual([
    false,
    true,
    true,
  ]);
});

it('in ASCII, even three nodes are boxes, whose lines differ from those of a cut link', () => {
  const state = clusterOf(
    { count: 3, isCut: (from, to) => [from, to].includes('n3') },
    sent('n1', 'n2', VOTE),
  );
  expect(textOf(state, VIEW, 250, ASCII)).toMatch(
    /^\|n2 follower .*\| +<-+ vote t4\? - n1 +\.\. cut \.\. n3$/m,
  );
});

it.each([
  ['ASCII', ASCII, /^[ -~]*$/],
  ['Unicode', UNICODE, /^\P{Cc}*$/u],
])('in %s, the picture keeps within any box, and a value stays text', (_, glyphs, allowed) => {
  const register = {
    key: 'k\u001b[2J'.repeat(9),
    promised: '100002.n1',
    accepted: '7.n2',
    value: '\u001b[2J\n'.repeat(40),
  };
  const wrong: string[] = [];
  for (const count of [1, 2, 3, 5, 9]) {
    const messages = idsOf(count).map((id) => sent('n1', id, { type: 'accept', ballot: '100002.n1' }));
    const plain = clusterOf({ count, engine: 'paxos', isCut: (from, to) => from > to }, ...messages);
    const acceptors = Object.fromEntries(
      idsOf(count).map((id) => [id, { ...register, timeMs: 0, chosen: null }]),
    );
    const ballots = [
      { key: `\0${register.key}`, acceptors, rounds: [], droppedUpTo: null, floors: [], sampledMs: null },
    ];
    for (const width of [12, 26, 33, 46, 80, 102])
      for (const height of [1, 5, 9, 13, 15, 27, 40]) {
        const lines = linesOf({ ...plain, ballots }, { width, height }, 250, glyphs);
        const isText = lines.flat().every(({ text }) => allowed.test(text));
        const isMissing = lines.length === 0 && width >= 26 && height >= count;
        if (!isText || isMissing || lines.length > height || lines.some((line) => widthOf(line) > width))
          wrong.push(`${count} nodes in ${width}x${height}`);
      }
  }
  expect(wrong).toEqual([]);
});

it.each([46, 60, 80, 102])('labels what an acceptor has promised and accepted, in %d columns', (width) => {
  const register = { promised: '100010.n3', accepted: '100010.n3', value: 'long', timeMs: 0, chosen: null };
  const acceptors = Object.fromEntries(idsOf(3).map((id) => [id, register]));
  const ballots = [{ key: '\0k', acceptors, rounds: [], droppedUpTo: null, floors: [], sampledMs: null }];
  for (const height of [13, 15, 17, 19]) {
    const rows = rowsOf({ ...clusterOf({ count: 3, engine: 'paxos' }), ballots }, { width, height });
    expect(rows.join('\n')).toMatch(/prom(\.|ised) /);
    if (rows.join().includes('n3=')) expect(rows.join()).toMatch(/acc(\.|epted) /);
  }
});
