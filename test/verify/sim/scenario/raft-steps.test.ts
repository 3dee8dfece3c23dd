/** The headings, steps and reasons of scenarios under Raft. */
import { describe, expect, it } from 'vitest';
import { isProblem } from '../../../../src/verify/sim/scenario/frame.js';
import { initialStates } from '../../../../src/verify/sim/scenario/language/initial-logs.js';
import { parseScenario } from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import { beginningOf, scenarioText } from '../../../../src/verify/sim/scenario/language/scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';
import { ALL_SCENARIOS } from './scenario-files.js';

const LED = 'timeout n1; settle';
const BEHIND = `${LED}; kill n3; put k v; settle; snapshot n1,n2; start n3`;

const parse = (text: string) => parseScenario(text.replaceAll('; ', '\n'), 'file');

async function play(text: string) {
  const { frames, stop } = await playScenario(parse(text), null);
  const notes = frames.flatMap((frame) => frame.notes);
  return { stop, texts: notes.map((note) => note.text), problems: notes.filter(isProblem) };
}

it.each([
  'log n1 1 1 1 4 4; expect term n3 4; timeout n1; settle; restart all; expect log n1 1 1 1 4 4 5',
  'log n1 1; log n2 none --term 0; pre-vote off; timeout n2; settle; expect leader none',
  `nodes 9; log n1${' 1000'.repeat(50)}; ${LED}; expect commit n9 51`,
  `${LED}; kill n3; ${Array.from({ length: 20 }, (_, key) => `put ${key} v`).join('; ')}; settle; snapshot n1; start n3; settle; expect commit n3 21`,
  `${BEHIND}; settle; restart all; expect log n3 1 1; timeout n3; settle; expect value k v --at n3`,
  `${BEHIND}; heartbeat n1; settle heartbeat,append,no-match; drop snapshot; settle; expect value k v --at n3`,
  `${LED}; put k v; snapshot all; snapshot all; settle; expect reply OK`,
  `${LED}; partition n1; put k v; put k w; timeout n2; settle; snapshot n2; heal; settle; expect log n1 1 2`,
  `${LED}; put k v; transfer n3; settle; expect leader n3; expect reply OK; expect value k v`,
  `${LED}; kill n3; put k v; settle; rewind 1; rewind 1; settle; expect value k none; expect log n3 1`,
])('passes: %s', async (text) => {
  expect(await play(text)).toMatchObject({ stop: null, problems: [] });
});

it.each([
  [`${LED}; remove n1; settle`, 'n2 started an election for term 2, because n1 handed over its leadership'],
  [`pre-vote off; ${LED}; timeout n2; settle votes`, 'n3 ignored the vote request of n2, still following n1'],
  [`${LED}; timeout n2; settle votes`, 'n1 ignored the pre-vote request of n2, being the leader'],
  [`${LED}; remove n1; settle`, 'n1 became follower in term 1: lost the right to vote'],
  [
    'log n1 1 2; timeout n1; settle votes,append',
    'n2 and n3 refused an append from n1, lacking entry 2 of term 2',
  ],
  [
    `${LED}; partition n1; timeout n2; settle; heal; heartbeat n1; deliver n1 n3`,
    'n3 refused a heartbeat from n1: term 2 has already begun',
  ],
  [`${LED}; restart all; ${LED}`, 'n1 raised the commit index from 0 to 2'],
  [`${BEHIND}; settle`, 'n3 took the configuration from the snapshot: voters n1, n2, n3'],
  [`${LED}; put k v; settle append`, 'n2 and n3 sent ack 2 t1 to n1'],
  [`${LED}; put k v; settle ack`, 'no message arrived'],
  [
    'log n1 1 1; log n2 1 2; timeout n1; settle',
    "n2 refused n1 a pre-vote: n1's log (last term 1, index 2) is behind the voter's (last term 2, index 2)",
  ],
  ['snapshot n1', 'n1 had applied nothing new to take a snapshot of'],
])('gives the reason in: %s', async (text, note) => {
  expect((await play(text)).texts).toContain(note);
});

it.each([
  ['transfer n2', 'There is no leader'],
  [`${LED}; transfer n4`, 'There is no node n4'],
  ['heal; rewind 2', 'Cannot undo 2 steps of 1'],
  ['heal; rewind 1; '.repeat(11), 'at most 10 times'],
])('stops at: %s', async (text, message) => {
  expect((await play(text)).stop?.error.message).toContain(message);
});

describe('the heading log', () => {
  it.each([
    ['log n1', 'needs the terms'],
    ['log n1 0', 'from 1 to 1000'],
    [`log n1${' 1'.repeat(51)}`, 'at most 50 entries'],
    ['log n1 2 1', 'has term 1, after an entry of term 2'],
    ['log n1 2 --term 1', 'cannot have an entry of term 2'],
    ['log n4 1', 'no node n4'],
    ['log n1 1; log n1 1', 'already has a log'],
    ['log n1 1; engine paxos', 'line 1: "log" needs the engine raft'],
    ['log n1 1 3; log n2 2 3', 'line 2: n1 and n2 both have entries of term 3'],
    ['log n1 1 2; log n2 1 1 2', 'differ before them'],
    ['log n1,n2 1 1; log n3 1 2 3', 'leader of term 2: n1 had a more up-to-date log'],
    ['log n1 1 2; log n2,n3 1 --term 1', 'n2 is still in term 1'],
  ])('refuses: %s', (text, message) => {
    expect(() => parse(text)).toThrow(message);
  });

  it.each(ALL_SCENARIOS.filter(({ name }) => name.startsWith('figure')))(
    'accepts every state of $name',
    async ({ scenario }) => {
      for (const { nodes } of (await playScenario(scenario, null)).frames) {
        const lines = nodes.map(({ id, raft }) => `log ${id} ${raft?.log.join(' ')} --term ${raft?.term}`);
        expect(parse(`${lines.join('; ')}; nodes ${nodes.length}`).logs).toHaveLength(nodes.length);
      }
    },
  );

  it('is saved with the beginning of a scenario', () => {
    const scenario = parse(`log n1,n2 1 2; log n3 none --term 5; ${LED}`);
    expect(initialStates(parse(scenarioText(beginningOf(scenario, 1))))).toEqual([
      { node: 'n1', log: [1, 2], currentTerm: 2, votedFor: 'n1' },
      { node: 'n2', log: [1, 2], currentTerm: 2, votedFor: 'n1' },
      { node: 'n3', log: [], currentTerm: 5, votedFor: null },
    ]);
  });
});
