/** The sentences, rows and lanes of whole simulated runs. */
import { describe, expect, it } from 'vitest';
import type { DiagramStyle } from '../../../../src/base/text/sequence-diagram.js';
import type { PaintTone } from '../../../../src/base/text/tones.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { Lanes } from '../../../../src/verify/sim/transcript/lanes.js';
import { RowBuilder } from '../../../../src/verify/sim/transcript/row-builder.js';
import { stepSentence } from '../../../../src/verify/sim/transcript/step-sentence.js';

describe('a real run', () => {
  it('has a sentence for every step except messages', async () => {
    const plan = drawPlan(2, { nodeCount: 3 });
    const sentences: string[] = [];
    const missing = new Set<Step['type']>();
    const described = new Set<Step['type']>();
    await simulate(plan, {
      onStep: (step) => {
        const sentence = stepSentence(step, plan.nodes);
        (sentence === null ? missing : described).add(step.type);
        sentences.push(sentence ?? '');
      },
    });
    expect(sentences.find((each) => /undefined|\[object|\.$/.test(each))).toBeUndefined();
    expect([...missing].sort()).toEqual(['arrived', 'dropped', 'sent']);
    expect([...described].sort()).toEqual(['completed', 'event', 'fault', 'invoked', 'process']);
  });

  it('leaves out most steps, but no election and no fault', async () => {
    const plan = drawPlan(5, { nodeCount: 3, faults: ['crash', 'partition'] });
    const rows = new RowBuilder(plan.nodes, false);
    let rowCount = 0;
    const leaders: string[] = [];
    const dividers: string[] = [];
    const steps: Step[] = [];
    await simulate(plan, {
      onStep: (step) => {
        steps.push(step);
        const row = rows.build(step);
        if (row === null) return;
        rowCount += 1;
        if (row.type === 'note' && row.label.startsWith('became leader')) leaders.push(row.lane);
        if (row.type === 'divider') dividers.push(row.label);
      },
    });
    const won = steps.filter(
      (each) => each.type === 'event' && each.event.type === 'roleChanged' && each.event.to === 'leader',
    );
    expect(rowCount).toBeGreaterThan(50);
    expect(rowCount).toBeLessThan(steps.length / 2);
    expect(leaders.length).toBeGreaterThan(0);
    expect(leaders).toHaveLength(won.length);
    expect(dividers).toHaveLength(steps.filter((each) => each.type === 'fault').length);
    for (const node of plan.nodes) expect(rows.stateOf(node).process).toBe('up');
  });
});

const plain: PaintTone = (_, text) => text;
const unicode: DiagramStyle = { width: 80, isUnicode: true, paint: plain };

describe('a run in lanes', () => {
  it.each([
    [1, 80],
    [3, 80],
    [4, 80],
    [5, 80],
    [7, 80],
    [3, 120],
    [5, 60],
  ])('fits: %i nodes in %i columns', async (nodeCount, width) => {
    const plan = drawPlan(1, { nodeCount, durationMs: 6_000 });
    const rows = new RowBuilder(plan.nodes, true);
    const lanes = new Lanes(rows, { ...unicode, width });
    const lines: string[] = [];
    await simulate(plan, {
      onStep: (step) => {
        const row = rows.build(step);
        if (row !== null) lines.push(...lanes.draw(row));
      },
    });
    expect(lines.find((line) => line.length > width)).toBeUndefined();
    expect(lines.length).toBeGreaterThan(10);
  });
});
