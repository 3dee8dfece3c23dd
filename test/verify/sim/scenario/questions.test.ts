/** The questions of a scenario: how they are written, and at which steps they are asked. */
import { describe, expect, it } from 'vitest';
import { transcriptLines } from '../../../../src/ui/learn/play/transcript.js';
import { isProblem } from '../../../../src/verify/sim/scenario/frame.js';
import {
  parseScenario,
  parseStatement,
} from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';

const ASK = 'ask Who\'s "#1"?; wrong n2; right n1; because It asks first.';

const parse = (text: string) => parseScenario(text.replaceAll('; ', '\n'), 'file');

describe('a question', () => {
  it('is no step, and is printed before its step and answered after it', async () => {
    const { frames } = await playScenario(parse(`timeout n1; ${ASK}; settle; rewind 1`), null);
    expect(frames.map(({ step }) => step)).toEqual([null, 'timeout n1', 'settle', 'rewind 1']);
    const rows = transcriptLines(frames, 80).map((line) => line.map(({ text }) => text).join(''));
    expect(rows.filter((row) => /^(#|settle)/.test(row))).toEqual([
      '# Predict: Who\'s "#1"?',
      '# - n2',
      '# - n1',
      expect.stringMatching(/^settle/),
      '# Answer: n1. It asks first.',
    ]);
  });

  it('is asked with a bug only as long as the bug changes nothing', async () => {
    const scenario = parse(`nodes 4; pre-vote off; partition n1,n2; ${ASK}; timeout n1; ${ASK}; settle`);
    const askedWith = async (bug: string | null) =>
      (await playScenario(scenario, bug)).frames.flatMap(({ answered, step }) => (answered ? step : []));
    expect(await askedWith(null)).toEqual(['timeout n1', 'settle']);
    expect(await askedWith('majority-of-others')).toEqual(['timeout n1']);
  });

  it.each([
    ['ask', 'line 1: this line needs a text', 'ask TEXT'],
    ['settle; right A', 'line 2: "right" belongs to no question', 'ask TEXT'],
    ['ask Q; right A; because B', 'line 3: a question needs at least 2 choices', 'wrong TEXT'],
    ['ask Q; right A; wrong B; wrong C; wrong D; wrong E', 'line 6: a question may have at most 4', 'Remove'],
    ['ask Q; wrong A; wrong B; because C', 'line 4: this question has no right choice', '"right"'],
    ['ask Q; right A; right B', 'line 3: the question already has a right choice', '"wrong"'],
    ['ask Q; right A; wrong A', 'line 3: the question already has this choice', 'Remove'],
    ['ask Q; right A; wrong B; settle', 'line 4: the question of line 1 is not finished', 'because TEXT'],
    ['ask Q; ask R', 'line 2: the question of line 1 is not finished', 'because TEXT'],
    ['settle; ask Q; right A', 'line 2: the question of line 2 is not finished', 'because TEXT'],
    [`settle; ${ASK}; expect leader none`, 'line 2: this question has no step', 'before the step'],
    [`${ASK}; ${ASK}; settle`, 'line 1: this question has no step', 'before the step'],
    ['aks Q', '"aks" is not a step', 'Did you mean ask?'],
  ])('is refused if it is wrong: %s', (text, message, hint) => {
    const error = {
      code: 'BAD_SCENARIO',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    };
    expect(() => parse(text)).toThrow(expect.objectContaining(error));
  });

  it('cannot be typed as a step', () => {
    expect(() => parseStatement('ask Q', 1, 'raft')).toThrow('part of a question');
  });
});

it('expects a vote, or none', async () => {
  const steps =
    'pre-vote off; timeout n1; deliver n1 n2; expect vote n2 n1; expect vote n3 none; expect vote n3 n1';
  const { frames } = await playScenario(parse(steps), null);
  expect(frames.flatMap(({ notes }) => notes.filter(isProblem))).toMatchObject([
    { text: 'line 6: expect vote n3 n1, but found none' },
  ]);
});
