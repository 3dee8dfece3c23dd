/** An exploration as JUnit XML: a failed case for each finding, and a passed one for each other test that met a fault. */
import { extname } from 'node:path';
import xmlbuilder from 'xmlbuilder';
import { seconds } from '../../../base/text/figures.js';
import { visible } from '../../../base/text/printable.js';
import {
  type Attempt,
  type Exploration,
  HALF_DONE,
  type NamedTest,
  testText,
} from '../../../verify/explore/exploration.js';
import { groupBy } from '../../../verify/explore/requests.js';
import { findingLines, halfDoneText, placeText, titleOf } from './finding-text.js';

const WHOLE: NamedTest = { file: 'conclave explore', name: 'the whole command' };

/** With `isStrict`, an incomplete exploration is an error, and an undecided cause fails instead of being skipped. With `isAtomic`, a half-done call fails. */
export function junitOf(exploration: Exploration, isStrict: boolean, isAtomic = false): string {
  const halfDone = isAtomic ? exploration.halfDone : [];
  const isTooLittle = isStrict && !exploration.isComplete;
  const { findings, runs, undecided, verdict, warnings } = exploration;
  const skipped = skippedIn(exploration);
  const attempts = groupBy(runs, nameOf);
  const clean = cleanTestsIn(exploration, [...halfDone, ...skipped]);
  const problem = verdict !== 'passed' && verdict !== 'failed' ? verdict : isTooLittle ? 'incomplete' : null;
  const errors = problem === null ? 0 : 1;
  const tests = findings.length + undecided.length + halfDone.length + clean.length + skipped.length + errors;
  const suite = xmlbuilder
    .create('testsuites', { encoding: 'UTF-8', invalidCharReplacement: '?' })
    .attribute('time', secondsOf(runs))
    .element('testsuite', {
      name: WHOLE.file,
      tests,
      failures: findings.length + halfDone.length + (isStrict ? undecided.length : 0),
      errors,
      skipped: skipped.length + (isStrict ? 0 : undecided.length),
      time: secondsOf(runs),
    });
  const addCase = (test: NamedTest | null, suffix = ''): xmlbuilder.XMLElement => {
    const { file, name } = test ?? WHOLE;
    // A test can have several cases. Only the first gets its time, so that the times add up.
    const time = secondsOf(attempts.get(nameOf({ test })) ?? []);
    attempts.delete(nameOf({ test }));
    return suite.element('testcase', {
      // Jenkins takes what follows the last dot for the class.
      classname: visible(file.slice(0, file.length - extname(file).length)),
      time,
      name: visible(name + suffix),
      ...(test && { file: visible(file) }),
    });
  };
  for (const finding of findings) {
    const {
      commands,
      harm,
      place: [frame],
      test,
    } = finding;
    addCase(test, ` (${harm}: ${commands})`)
      .attribute(frame ? { file: visible(frame.file), line: frame.line } : {})
      .element(
        'failure',
        { type: harm, message: titleOf(finding) + (frame ? ` at ${placeText(frame)}` : '') },
        findingLines(finding).join('\n'),
      );
  }
  for (const one of undecided) {
    const message = visible(`undecided: ${one.cause}. ${one.reason}`);
    const element = addCase(one.test, ` (${one.exemption}: ${one.cause})`);
    if (isStrict) element.element('failure', { type: 'undecided', message }, findingLines(one).join('\n'));
    else element.element('skipped', { message });
  }
  for (const one of halfDone) {
    const message = halfDoneText(one);
    addCase(one.test, ` (${HALF_DONE}: ${message})`).element(
      'failure',
      { type: HALF_DONE, message },
      visible(one.repeat),
    );
  }
  for (const test of clean) addCase(test);
  for (const { reason, test } of skipped) addCase(test).element('skipped', { message: visible(reason) });
  if (problem !== null)
    addCase(null, ` (${problem})`).element('error', { message: problem }, visible(warnings.join('\n')));
  return `${suite.end({ pretty: true })}\n`;
}

/** Returns the tests that a fault has struck, and that neither a finding nor one of the `listed` items names. */
function cleanTestsIn(
  { findings, runs, undecided }: Exploration,
  listed: readonly { readonly test: NamedTest | null }[],
): readonly (NamedTest | null)[] {
  const clean = new Map(runs.filter(({ struck }) => struck).map((run) => [nameOf(run), run.test]));
  for (const item of [...findings, ...undecided, ...listed]) clean.delete(nameOf(item));
  for (const test of [...findings, ...undecided].flatMap(({ otherTests }) => otherTests))
    clean.delete(testText(test));
  return [...clean.values()];
}

/** Returns the first reason for each test that was not explored in full. */
function skippedIn({
  notCovered,
  setAside,
  unconfirmed,
  untried,
}: Exploration): { test: NamedTest | null; reason: string }[] {
  const leftOut = [
    ...setAside,
    ...unconfirmed.map(({ request, test }) => ({ test, reason: `not confirmed: ${request}` })),
    ...notCovered.map(({ reason, test, writes }) => ({ test, reason: [...writes, reason].join('; ') })),
    ...untried.map(({ reason, test }) => ({ test, reason: `not every fault was tried: ${reason}` })),
  ];
  return [...groupBy(leftOut, nameOf).values()].map(([first]) => first);
}

function nameOf({ test }: { readonly test: NamedTest | null }): string {
  return testText(test ?? WHOLE);
}

function secondsOf(attempts: readonly Attempt[]): string {
  const totalMs = attempts.reduce((ms, { durationMs }) => ms + durationMs, 0);
  return seconds(totalMs, 3, '');
}
