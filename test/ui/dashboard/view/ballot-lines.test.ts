/** The table of ballots as it is drawn, from the facts of real replicas. */
import { expect, it } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import { printedLines } from '../../../../src/base/text/span.js';
import { ballotLines } from '../../../../src/ui/dashboard/view/panels/ballot-lines.js';
import { ASCII } from '../../../../src/ui/terminal/glyphs.js';
import type { Frame } from '../../../../src/verify/sim/scenario/frame.js';
import { parseScenario } from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';

async function drawn(steps: string, bug: string | null = null, height = 20): Promise<readonly string[]> {
  const scenario = parseScenario(`engine paxos; ${steps}`.replaceAll('; ', '\n'), 'file');
  const { ballots, nodes } = (await playScenario(scenario, bug)).frames.at(-1) as Frame;
  const ids = nodes.map(({ id }) => id);
  return printedLines(ballotLines(ballots, ids, ASCII, { width: 80, height }), painter(false));
}

it('says why a proposer was refused, and why it adopted a value', async () => {
  const steps = 'partition n1; propose k A --at n3; settle; partition n3; propose k B --at n1; settle';
  expect((await drawn(steps)).slice(1)).toEqual([
    'BALLOT  FROM  REQUEST       n1        n2        n3        RESULT',
    '1.n3    n3    prepare       cut off   promised  promised  majority',
    '  + no promise reported a value, so n3 is free to propose its own',
    '1.n3    n3    accept "A"    cut off   accepted  accepted  chosen',
    '1.n1    n1    prepare       promised  REFUSED   cut off   refused',
    '  + n2 refused: it had promised 1.n3, a higher ballot than 1.n1',
    expect.stringMatching(/^\d\.n1 {4}n1 {4}prepare {7}promised {2}promised {2}cut off {3}majority$/),
    '  + n1 must adopt "A": n2 had accepted it in 1.n3, so it may already be chosen',
    expect.stringMatching(/^\d\.n1 {4}n1 {4}accept "A" {4}accepted {2}accepted {2}cut off {3}chosen$/),
  ]);
});

it('does not call a value adopted whose promise came too late', async () => {
  const first = 'propose k A --at n1; settle prepare,promise; drop all';
  const lines = await drawn(`${first}; propose k B --at n3; deliver n3 n2; deliver n3 n1; deliver n2 n3`);
  expect(lines).toContain('  + n1 had accepted "A" in 1.n1, but n3 went on without that');
  expect(lines.join()).not.toContain('adopt');
  expect(lines[0]).toContain('? no answer seen');
});

it('calls nothing chosen that a bug takes for chosen without a majority', async () => {
  const steps = 'nodes 4; partition n3,n4; propose k A --at n1; settle';
  expect((await drawn(steps, 'quorum-of-others')).at(-1)).toMatch(/accepted +accepted +cut off +cut off$/);
});

it('has a column for each of nine nodes at 80 columns, and the oldest rows give way', async () => {
  const steps = 'nodes 9; kill n9; partition n8; propose k a-long-value-that-is-cut --at n1; settle';
  const lines = await drawn(steps, null, 3);
  expect(lines[1]).toMatch(/^BALLOT .*n1 +n2 .*n9 +RESULT$/);
  expect(lines[2]).toMatch(/^1\.n1 .*accept "a.*\.\.\." +(yes +){7}cut +down +chosen$/);
});

it('follows the key of the latest step, and names the others', async () => {
  const lines = await drawn('propose a A --at n1; propose b B --at n2; deliver n1 n3');
  expect(lines[0]).toMatch(/^-- BALLOTS for the key a .*other keys: b -+$/);
});
