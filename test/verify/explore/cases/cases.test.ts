/** Plans and judges recorded runs of real programs, so that a change to a rule shows at once what it gains and loses. */
import { expect, test } from 'vitest';
import { REMEDIES } from '../../../../src/verify/explore/judge/harm.js';
import { type Body, exploreSuite } from '../simulated-suite.js';
import { effectsOf, LABELS } from './labels.js';
import { readRuns, runName } from './stored-runs.js';

const recorded = readRuns();

test.each(Object.entries(LABELS))('%s gives %j', async (name, label) => {
  const replay: Body = (_fault, _runs, order) =>
    recorded.get(runName(name, order!)) ??
    expect.fail(`"${runName(name, order!)}" was not recorded. Run: npm run cases`);
  const found = await exploreSuite([{ [name]: replay }], { effects: effectsOf(label) });
  const findings = 'harm' in label ? [{ harm: label.harm, remedy: REMEDIES[label.remedy] }] : [];
  expect(found).toMatchObject({ findings, undecided: [], unconfirmed: [] });
  expect(found.halfDone.map(({ left }) => left)).toEqual(
    'clearedBy' in label && label.clearedBy === 'healed'
      ? [expect.stringContaining('until a later call')]
      : [],
  );
  if ('clearedBy' in label) expect(found.runs.map(({ exemption }) => exemption)).toContain(label.clearedBy);
});
