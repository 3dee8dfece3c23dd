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
    'BALLOT  FROM  REQUEST       n1         n2         n3         RESULT',
    '1.n3    n3    prepare       cut off    promised   promised   majority',
    '  + no promise reported a value, so n3 is free to propose its own',
    '1.n3    n3    accept "A"    cut off    accepted   accepted   chosen',
    '1.n1    n1    prepare       promised   REFUSED    cut off    given up',
    '  + n2 refused: it had promised 1.n3, a higher ballot than 1.n1',
    expect.stringMatching(/^\d\.n1 {4}n1 {4}prepare {7}promised {3}promised {3}cut off {4}majority$/),
    '  + n1 must adopt "A": n2 had accepted it in 1.n3, where it was chosen',
    expect.stringMatching(/^\d\.n1 {4}n1 {4}accept "A" {4}accepted {3}accepted {3}cut off {4}chosen$/),
  ]);
});

it('does not call a value adopted whose promise came too late', async () => {
  const first = 'propose k A --at n1; settle prepare,promise; drop all';
  const lines = await drawn(`${first}; propose k B --at n3; deliver n3 n2; deliver n3 n1; deliver n2 n3`);
  expect(lines).toContain('  + n1 had accepted "A" in 1.n1, but n3 went on without that');
  expect(lines.join()).not.toContain('adopt');
  expect(lines.join()).not.toContain('?');
});

it.each([
  ['', /prepare +promised +in flight +in flight +waiting$/],
  [
    '; deliver n1 n2',
    /promised +promised +in flight +waiting\n.*the promise of n2 is still in flight to n1$/,
  ],
  ['; deliver n1 n2; partition n2', /waiting\n.*the promise of n2 cannot reach n1$/],
  [
    '; deliver n1 n2; drop all',
    /promised +promised +lost +waiting\n.*the promise of n2 was lost on the way to n1$/,
  ],
  ['; deliver n1 n2; kill n1', /promised +promised +lost +given up\n/],
  ['; drop all; timeout n1', /promised +in flight +in flight +waiting$/],
  ['; deliver n1 n2; deliver n2 n1', /promised +promised +in flight +majority\n/],
  [
    '; settle prepare,promise; deliver n1 n2',
    /in flight +chosen\n.*the answer of n2 is still in flight to n1$/,
  ],
  ['; propose k B --at n3; deliver n3 n2; deliver n1 n2', /promised +REFUSED +in flight +waiting\n/],
  ['; propose k B --at n3; deliver n3 n2; deliver n1 n2; deliver n1 n3', /REFUSED +REFUSED +refused\n/],
])('a scenario says what has become of each message: propose%s', async (steps, expected) => {
  expect((await drawn(`propose k A --at n1${steps}`)).join('\n')).toMatch(expected);
});

it('gives the reason for the promise of a restart at once, and for what follows from it', async () => {
  const restart = 'propose k A --at n1; settle; restart n3';
  expect((await drawn(restart))[1]).toBe(
    'n3 restarted: to keep its old promises, it refuses all ballots below 12.n3',
  );
  expect(await drawn(`${restart}; propose k B --at n1; settle`)).toContain(
    '  + n3 refused: when it restarted, it ruled out all ballots below 12.n3',
  );
  expect(await drawn(`${restart}; propose k B --at n3`)).toContain(
    '  + ballots skip ahead: n3 restarted, and must never use a ballot twice',
  );
});

it('calls nothing chosen that a bug takes for chosen without a majority', async () => {
  const steps = 'nodes 4; partition n3,n4; propose k A --at n1; settle';
  expect((await drawn(steps, 'quorum-of-others')).at(-1)).toMatch(
    /accepted +accepted +cut off +cut off +given up$/,
  );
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
