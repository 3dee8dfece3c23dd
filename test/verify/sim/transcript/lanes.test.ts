/** A short made-up run, compared line by line. */
import { describe, expect, it } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import type { DiagramStyle } from '../../../../src/base/text/sequence-diagram.js';
import type { PaintTone } from '../../../../src/base/text/tones.js';
import { EntryKind, LogEntry, type NodeId } from '../../../../src/protocols/consensus/types.js';
import type { RaftMessage } from '../../../../src/protocols/raft/messages.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { Lanes } from '../../../../src/verify/sim/transcript/lanes.js';
import { RowBuilder } from '../../../../src/verify/sim/transcript/row-builder.js';
import type { Transmission } from '../../../../src/verify/sim/world/network.js';

const plain: PaintTone = (_, text) => text;
const unicode: DiagramStyle = { width: 80, isUnicode: true, paint: plain };
const ascii: DiagramStyle = { width: 80, isUnicode: false, paint: plain };

function reportSteps(
  steps: readonly Step[],
  nodes: readonly NodeId[],
  style: DiagramStyle,
  isVerbose = false,
): string {
  const rows = new RowBuilder(nodes, isVerbose);
  const lanes = new Lanes(rows, style);
  const lines = steps.flatMap((step) => {
    const row = rows.build(step);
    return row === null ? [] : lanes.draw(row);
  });
  return [lanes.header(), ...lines].join('\n');
}

let number = 0;

function transmission(from: NodeId, to: NodeId, message: Partial<RaftMessage>): Transmission {
  number += 1;
  const addressed = { groupId: 1, from, to, term: 1, ...message } as RaftMessage;
  return { number, from, to, message: { type: 'raft', message: addressed }, arrivesMs: null };
}

function appendEntries(from: NodeId, to: NodeId, indexes: readonly number[], leaderCommit = 0): Transmission {
  const entries = indexes.map((index) => new LogEntry(index, 1, EntryKind.Command, new Uint8Array(0)));
  return transmission(from, to, {
    type: 'appendEntries',
    prevLogIndex: (indexes[0] ?? 1) - 1,
    entries,
    leaderCommit,
  });
}

function appended(from: NodeId, to: NodeId, matchIndex: number): Transmission {
  return transmission(from, to, { type: 'appendEntriesResponse', success: true, matchIndex });
}

const nodes = ['n1', 'n2', 'n3'];
const partition = { name: 'partition', atMs: 400, untilMs: 700, target: ['n3'], amount: 0 } as const;

const shortRun: readonly Step[] = [
  ...nodes.map((node): Step => ({ type: 'process', timeMs: 0, node, change: 'started', why: '' })),
  ...nodes.map(
    (node): Step => ({
      type: 'event',
      timeMs: 2,
      node,
      event: { type: 'nodeStarted', term: 0, lastLogIndex: 0 },
    }),
  ),
  {
    type: 'event',
    timeMs: 150,
    node: 'n1',
    event: { type: 'roleChanged', term: 0, from: 'follower', to: 'candidate', reason: 'election timeout' },
  },
  { type: 'event', timeMs: 150, node: 'n1', event: { type: 'electionStarted', term: 1, preVote: false } },
  {
    type: 'arrived',
    timeMs: 153,
    transmission: transmission('n1', 'n3', {
      type: 'requestVote',
      preVote: false,
      lastLogIndex: 0,
      lastLogTerm: 0,
    }),
  },
  {
    type: 'event',
    timeMs: 153.5,
    node: 'n3',
    event: {
      type: 'voteAnswered',
      term: 1,
      candidate: 'n1',
      preVote: false,
      granted: true,
      reason: 'its log is up to date',
    },
  },
  {
    type: 'arrived',
    timeMs: 156,
    transmission: transmission('n3', 'n1', { type: 'requestVoteResponse', preVote: false, granted: true }),
  },
  {
    type: 'event',
    timeMs: 156,
    node: 'n1',
    event: { type: 'roleChanged', term: 1, from: 'candidate', to: 'leader', reason: 'won the election' },
  },
  {
    type: 'invoked',
    timeMs: 200,
    client: 's1.1',
    node: 'n1',
    command: { kind: 'single', words: ['SET', 'k1', 'v1'] },
  },
  { type: 'arrived', timeMs: 201, transmission: appendEntries('n1', 'n2', [1, 2, 3]) },
  { type: 'arrived', timeMs: 203, transmission: appended('n2', 'n1', 3) },
  { type: 'event', timeMs: 203, node: 'n1', event: { type: 'commitAdvanced', term: 1, commitIndex: 3 } },
  {
    type: 'completed',
    timeMs: 204,
    client: 's1.1',
    reply: OK,
    command: { kind: 'single', words: ['SET', 'k1', 'v1'] },
  },
  { type: 'arrived', timeMs: 250, transmission: appendEntries('n1', 'n2', [], 3) },
  { type: 'arrived', timeMs: 300, transmission: appendEntries('n1', 'n2', [], 3) },
  { type: 'fault', timeMs: 400, phase: 'begins', fault: partition, struck: ['n3'] },
  {
    type: 'dropped',
    timeMs: 410,
    why: 'the link is cut',
    transmission: appendEntries('n1', 'n3', [1, 2, 3]),
  },
  {
    type: 'dropped',
    timeMs: 420,
    why: 'the link is cut',
    transmission: appendEntries('n1', 'n3', [1, 2, 3]),
  },
  { type: 'process', timeMs: 500, node: 'n2', change: 'killed', why: '' },
  { type: 'arrived', timeMs: 501, transmission: appendEntries('n1', 'n2', [4]) },
  { type: 'process', timeMs: 600, node: 'n1', change: 'paused', why: '' },
  { type: 'fault', timeMs: 700, phase: 'ends', fault: partition, struck: ['n3'] },
  {
    type: 'violated',
    timeMs: 800,
    violation: { invariant: 'election safety', message: 'n2 leads term 1, in which n1 led', timeMs: 800 },
  },
];

describe('a run in lanes', () => {
  it('shows the state of each node, messages and events', () => {
    expect(reportSteps(shortRun, nodes, unicode)).toBe(
      [
        'seconds  n1                      n2                      n3',
        '   0.000 F0 started              ·                       ·',
        '   0.000 F0                      F0 started              ·',
        '   0.000 F0                      F0                      F0 started',
        '   0.002 F0 started in term 0; its log is empty          F0',
        '   0.002 F0                      F0 started in term 0; its log is empty',
        '   0.002 F0          started in term 0; its log is empty F0',
        '   0.150 C1 started an election for term 1               F0',
        '   0.153 C1 ────────── vote t1? (empty log) ───────────▶ F0',
        '   0.153 C1                       voted for n1 in term 1 F1',
        '   0.156 C1 ◀────────────── yes (vote t1) ────────────── F1',
        '   0.156 L1 became leader in term 1: won the election    F1',
        '   0.200 L1 s1.1 sent SET k1 v1  F0                      F1',
        '   0.201 L1 ── append 1-3 t1 ──▶ F0                      F1',
        '   0.203 L1 ◀──── ack 3 t1 ───── F0                      F1',
        '   0.203 L1 committed through entry 3                    F1',
        '   0.204 L1 s1.1 received OK     F0                      F1',
        '   0.250 L1 ───────────────────▶ F0 heartbeat t1, commit 3',
        '   0.400 fault begins: partition: n3 | n1 n2 (until 0.700 s)',
        '   0.410 L1 ───── append 1-3 t1 (the link is cut) ─────✗ F1',
        '   0.500 L1                      · was killed            F1',
        '   0.501 L1 ───────────────────✗ · append 4 t1 (n2 is down)',
        '   0.600 L1‖ was paused          ·                       F1',
        '   0.700 fault ends: partition: n3 | n1 n2',
        '   0.800 VIOLATED: election safety: n2 leads term 1, in which n1 led',
      ].join('\n'),
    );
  });

  it('with all steps, includes heartbeats, retransmissions and sends', () => {
    const text = reportSteps(shortRun, nodes, unicode, true);
    expect(text.match(/heartbeat/g)).toHaveLength(2);
    expect(text.match(/append 1-3 t1 \(the link is cut\)/g)).toHaveLength(2);
    expect(text).toContain('Q0 became pre-candidate in term 0: election timeout');
    const sent: Step = { type: 'sent', timeMs: 1, transmission: appendEntries('n1', 'n3', [7]) };
    expect(reportSteps([sent], nodes, unicode)).not.toContain('append');
    expect(reportSteps([sent], nodes, unicode, true)).toContain('to n3: append 7 t1');
  });

  it('puts labels where they fit: in the arrow, next to it, or on a line of their own', () => {
    const many = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const lost = (from: NodeId, to: NodeId): Step => ({
      type: 'dropped',
      timeMs: 5,
      why: 'for a reason that takes a very long time to explain to anyone',
      transmission: appendEntries(from, to, [1, 2]),
    });
    const arrived = (from: NodeId, to: NodeId): Step => ({
      type: 'arrived',
      timeMs: 5,
      transmission: appendEntries(from, to, [1, 2]),
    });
    const started = many.map(
      (node): Step => ({ type: 'process', timeMs: 5, node, change: 'started', why: '' }),
    );
    const steps = [
      ...[...started, arrived('n1', 'n5'), arrived('n2', 'n1'), arrived('n4', 'n5'), lost('n2', 'n4')],
      { type: 'event', timeMs: 6, node: 'n5', event: { type: 'commitAdvanced', term: 12, commitIndex: 7 } },
    ] satisfies Step[];
    expect(reportSteps(steps, many, unicode).split('\n').slice(6)).toEqual([
      '   0.005 F0 ────────────── append 1-2 t1 ──────────────▶ F0',
      '   0.005 F0 ◀─────── F0 append 1-2 t1        F0          F0',
      '   0.005 F0          F0          F0          F0 ───────▶ F0 append 1-2 t1',
      '   0.005 F0          F0 ───────────────────✗ F0          F0',
      '         append 1-2 t1 (for a reason that takes a very long time to explain to',
      '         anyone)',
      '   0.006 F0          F0        committed through entry 7 F12',
    ]);
  });

  it('uses only ASCII if the terminal has nothing else', () => {
    const text = reportSteps(shortRun, nodes, ascii, true);
    expect(text).toMatch(/^[\x20-\x7e\n]*$/);
    expect(text).toContain('C1 ---------- vote t1? (empty log) -----------> F0');
    expect(text).toContain('L1 ----- append 1-3 t1 (the link is cut) -----x F1');
  });

  it('is the same text with and without colours', () => {
    const tones = new Set<string>();
    const paint: PaintTone = (tone, text) => {
      tones.add(tone);
      return `<${text}>`;
    };
    const coloured = reportSteps(shortRun, nodes, { ...ascii, paint });
    const bare = reportSteps(shortRun, nodes, ascii);
    expect(coloured.replaceAll(/[<>]/g, '')).toBe(bare.replaceAll(/[<>]/g, ''));
    expect([...tones].sort()).toEqual(['bad', 'change', 'client', 'good', 'leader', 'quiet']);
  });
});
