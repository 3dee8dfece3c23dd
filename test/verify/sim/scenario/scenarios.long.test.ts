/** Every scenario passes on the correct code and breaks the right invariants with the bugs that it names. */
import { describe, expect, it } from 'vitest';
import type { ReplicaMessage } from '../../../../src/server/replica/contract/replica-message.js';
import { findScenario, shippedScenarios } from '../../../../src/ui/learn/play/scenario-files.js';
import { transcriptLines } from '../../../../src/ui/learn/play/transcript.js';
import { act } from '../../../../src/verify/sim/scenario/act.js';
import { ScenarioCluster } from '../../../../src/verify/sim/scenario/cluster/scenario-cluster.js';
import { isProblem } from '../../../../src/verify/sim/scenario/frame.js';
import {
  parseScenario,
  parseStatement,
} from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import type { Action } from '../../../../src/verify/sim/scenario/language/scenario.js';
import { type Played, playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';
import { ALL_SCENARIOS, FURTHER_VIOLATIONS, VIOLATIONS } from './scenario-files.js';

async function play(text: string, bug: string | null = null) {
  const { frames, stop } = await playScenario(parseScenario(text.replaceAll('; ', '\n'), 'file'), bug);
  const notes = frames.flatMap((frame) => frame.notes);
  return { frames, stop, texts: notes.map((note) => note.text), problems: notes.filter(isProblem) };
}

const playedByName = new Map<string, Promise<Played>>();

/** A scenario has the same frames each time, so the tests share one run. */
function playOnce({ name, scenario }: ReturnType<typeof findScenario>, bug: string | null): Promise<Played> {
  const key = `${name} ${bug}`;
  const played = playedByName.get(key) ?? playScenario(scenario, bug);
  playedByName.set(key, played);
  return played;
}

async function transcriptOf(lesson: string, bug: string | null) {
  const { frames } = await playOnce(findScenario(lesson), bug);
  return transcriptLines(frames, 300)
    .flat()
    .map((span) => span.text)
    .join('\n');
}

describe.each(ALL_SCENARIOS)('$name', ({ name, scenario }) => {
  it.each([null, ...scenario.exposes])('with the bug %s', async (bug) => {
    const { frames, stop } = await playOnce({ name, scenario }, bug);
    const problems = frames.flatMap(({ notes }) => notes.filter(isProblem));
    expect(stop).toBeNull();
    if (bug === null) expect(problems).toEqual([]);
    else expect(problems).not.toEqual([]);
    expect(problems.flatMap(({ invariant }) => invariant ?? [])).toEqual(
      bug === null ? [] : VIOLATIONS[bug]?.concat(FURTHER_VIOLATIONS[name] ?? []),
    );
  });
});

it('has a scenario for each bug in the table of violations', () => {
  const exposed = ALL_SCENARIOS.flatMap(({ scenario }) => scenario.exposes);
  expect(new Set(exposed)).toEqual(new Set(Object.keys(VIOLATIONS)));
});

describe('the lessons', () => {
  it.each(shippedScenarios())(
    '$name explains each step in three lines, also with its bug',
    async ({ name, scenario }) => {
      const runs = [];
      for (const bug of [null, ...scenario.exposes]) runs.push(await playOnce({ name, scenario }, bug));
      for (const { explanation, step } of runs.flatMap(({ frames }) => frames)) {
        expect(explanation, `${step}`).not.toBe('');
        expect(explanation.length, explanation).toBeLessThanOrEqual(225);
      }
    },
  );

  it.each(shippedScenarios())(
    '$name asks one question, and checks the step that answers it',
    async (lesson) => {
      const { frames } = await playOnce(lesson, null);
      const answering = frames.filter(({ answered }) => answered !== null);
      expect(answering).toHaveLength(1);
      const { statements } = lesson.scenario;
      expect(statements[statements.findIndex(({ line }) => line === answering[0]?.line) + 1]?.type).toBe(
        'expect',
      );
    },
  );

  it('have no place at which most of the right choices stand', () => {
    const answers = shippedScenarios().flatMap(({ scenario }) =>
      scenario.statements.flatMap((statement) => (statement.type === 'ask' ? statement.question.answer : [])),
    );
    const counts = answers.map((answer) => answers.filter((each) => each === answer).length);
    expect(Math.max(...counts)).toBeLessThan(answers.length / 2);
  });

  it.each([
    ['paxos-minority', null, '2.n3: color = red is chosen\n'],
    ['paxos-restart', null, '[n1 1.n1 1.n1=red][n2 12.n2][n3 1.n3 1.n3=blue]'],
    ['paxos-restart', 'promise-not-persisted', '[n1 1.n1 1.n1=red][n2 -][n3 1.n3 1.n3=blue]'],
    ['paxos-restart', 'promise-not-persisted', 'two values are chosen for color: red (ballot 1.n1) and blue'],
    ['paxos-gap', null, 'propose slot2 Y at n1: no-op was chosen instead'],
    ['snapshot', null, 'took a snapshot through entry 3\n'],
    ['snapshot', null, '[n1 L1 {AAA}a][n2 F1 AAA][n3 F1 {AAA}]'],
    ['paxos-adoption', null, '12.n3: color = blue is chosen again'],
    [
      'figure-8',
      null,
      "refused to vote for n5: n5's log (last term 1, index 1) is behind the voter's (last term 2, index 2)",
    ],
    ['figure-8', null, 'n3 got append 2 t4 (entry of term 2)'],
    ['two-leaders', 'majority-of-others', 'n1 and n3 committed entry 2'],
    ['two-leaders', 'majority-of-others', 'entry 2 of term 1, but with different commands'],
    ['log-repair', 'append-without-consistency-check', 'entry 3 of term 3, but different entries before it'],
    ['paxos-livelock', 'promise-not-kept', 'has gone back to the lower ballot 1.n1'],
    [
      'paxos-livelock',
      'promise-not-kept',
      'is chosen, but the proposer of the higher ballot 1.n3 adopted no value',
    ],
  ])('%s with the bug %s says %j', async (lesson, bug, text) => {
    expect(await transcriptOf(lesson, bug)).toContain(text);
  });

  it('show a committed entry being overwritten in Figure 8, and end the explanations that no longer hold', async () => {
    const text = await transcriptOf('figure-8', 'commit-old-term');
    expect(text).toContain('entry 2 of term 2, which n1 committed, was overwritten');
    expect(text).toContain('A committed entry is lost');
    expect(text).not.toMatch(/does not commit it|harmless/);
  });
});

describe('steps', () => {
  it('let a leader that is cut off step down only with CheckQuorum', async () => {
    const cutOff = 'timeout n1; settle; partition n1; timeout n1';
    expect((await play(`${cutOff}; expect role n1 follower`)).problems).toEqual([]);
    expect((await play(`check-quorum off; ${cutOff}; expect role n1 leader`)).problems).toEqual([]);
  });

  it('let a follower depose a healthy leader only without CheckQuorum', async () => {
    const challenge = 'timeout n1; settle; timeout n2; settle';
    expect((await play(`${challenge}; expect leader n1`)).problems).toEqual([]);
    expect((await play(`check-quorum off; ${challenge}; expect leader n2`)).problems).toEqual([]);
  });

  it.each([
    'timeout n1; settle; put k v --at n2; drop all; settle; put k w --at n3; settle; get k --at n2; drop all; settle; expect reply w',
    'engine paxos; put k w; drop all; settle; add n4; settle; promote n4; settle; remove n1; settle; get k --at n4; settle; expect reply w; expect voters n4 n2,n3,n4',
    'NODES 2; fault partition n1; put "größe 1" "a # b" # a comment; heal; Timeout N1; settle; node crash n2; expect value "größe 1" "a # b"',
  ])('pass in: %s', async (text) => {
    expect(await play(text)).toMatchObject({ stop: null, problems: [] });
  });

  it('end a settle that cannot end, and say so', async () => {
    // The network turns each answer into a heartbeat of an old term, which is answered in turn.
    const alterMessage = (sent: ReplicaMessage): ReplicaMessage => {
      if (sent.type !== 'raft' || sent.message.type !== 'appendEntriesResponse') return sent;
      const stale = {
        type: 'appendEntries',
        term: 0,
        entries: [],
        prevLogIndex: 0,
        prevLogTerm: 0,
        leaderCommit: 0,
      } as const;
      return {
        type: 'raft',
        message: { ...sent.message, ...stale, wholeIncarnation: 0, announcesSilence: false },
      };
    };
    const cluster = new ScenarioCluster('raft', 2, { alterMessage });
    await cluster.rest();
    for (const line of ['timeout n1', 'settle'])
      await act(cluster, parseStatement(line, 1, 'raft') as Action);
    expect(cluster.notes.take()).toContainEqual({
      kind: 'failure',
      text: expect.stringContaining('settle cannot end'),
    });
  });

  it.each([
    ['duplicate all', 'timeout n1', 10],
    ['timeout all', 'nodes 9', 15],
  ])('stop when "%s" has put too many messages in flight', async (step, first, line) => {
    const error = { kind: 'usage', message: expect.stringContaining('at most 1,000') };
    expect((await play(first + `; ${step}`.repeat(14))).stop).toMatchObject({ line, error });
  });

  it('settle as many messages as may be in flight', async () => {
    const full = `timeout n1${'; duplicate'.repeat(123)}${'; duplicate all'.repeat(3)}`;
    expect(await play(`${full}; settle; expect leader n1`)).toMatchObject({ stop: null, problems: [] });
  });

  it('say when settling leaves a request without an answer', async () => {
    expect((await play('put k v; settle')).texts).toContain(
      '1 request cannot be answered in this state: put k v at n1',
    );
  });

  it('report an expectation that fails, with what was found', async () => {
    expect((await play('timeout n1; settle; expect leader n2')).texts).toContain(
      'line 3: expect leader n2, but found n1',
    );
  });

  it.each([
    ['deliver', 1, 'No message is in flight', 'timeout'],
    ['timeout n1; deliver n2 n1', 2, 'No such message', 'Choices: n1 n2 pre-vote, n1 n3 pre-vote.'],
    ['timeout n1; partition n1; deliver', 3, 'holds this message back', 'Heal'],
    ['kill n4', 1, 'There is no node n4', 'Choices: n1, n2, n3.'],
    ['kill n1; put k v --at n1', 2, 'n1 is down', 'start n1'],
    ['kill leader', 1, 'There is no leader', 'Choices'],
    ['partition n1 n1,n2', 1, 'n1 is in two groups', 'once'],
    ['settle; expect term n7 1', 2, 'There is no node n7', 'Choices'],
  ])('stop at what is impossible: %s', async (text, line, message, hint) => {
    const error = { message: expect.stringContaining(message), hint: expect.stringContaining(hint) };
    expect((await play(text)).stop).toMatchObject({ line, error });
  });

  it.each([
    ['\r\n# first\r\nsetle', 'file, line 3: "setle" is not a step', 'Did you mean settle?'],
    [' \n', 'file is empty', 'one step on each line'],
    ['constructor', 'is not a step', 'Choices: timeout'],
    ['deliver n1 n2 apend', 'is not a kind of message', 'Did you mean append?'],
    ['put k', 'needs a value', 'put KEY VALUE'],
    ['put k "v', 'quote is not closed', 'put KEY VALUE'],
    ['heal now', '"now" does not belong here', 'Write: heal'],
    ['nodes 10', 'from 1 to 9', 'nodes COUNT'],
    ['settle\nnodes 5', 'comes after a step', 'top'],
    ['engine paxos\npre-vote off', 'needs the engine raft', 'Choices under paxos'],
    ['explain --bug comit-old-term text', 'is not a planted bug', 'Did you mean commit-old-term?'],
  ])('are refused if they are wrong: %j', (text, message, hint) => {
    const error = {
      kind: 'usage',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    };
    expect(() => parseScenario(text, 'file')).toThrow(expect.objectContaining(error));
  });
});
