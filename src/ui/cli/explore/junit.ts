/** An exploration as JUnit XML: a failed case for each finding, and a passed one for each other test that met a fault. */
import xmlbuilder from 'xmlbuilder';
import { visible } from '../../../base/text/printable.js';
import { type Exploration, type NamedTest, testText } from '../../../verify/explore/exploration.js';
import { findingLines } from './exploration-text.js';

const WHOLE: NamedTest = { file: 'conclave explore', name: 'the whole command' };

export function junitOf({ findings, runs, setAside, unconfirmed, verdict, warnings }: Exploration): string {
  const skipped = [
    ...setAside,
    ...unconfirmed.map(({ request, test }) => ({ test, reason: `not confirmed: ${request}` })),
  ];
  const clean = new Map(
    runs.filter(({ struck }) => struck).map(({ test }) => [testText(test ?? WHOLE), test]),
  );
  for (const { test } of [...findings, ...skipped]) clean.delete(testText(test ?? WHOLE));
  for (const test of findings.flatMap(({ otherTests }) => otherTests)) clean.delete(testText(test));
  const errors = verdict === 'passed' || verdict === 'failed' ? 0 : 1;
  const tests = findings.length + clean.size + skipped.length + errors;
  const suite = xmlbuilder
    .create('testsuites', { encoding: 'UTF-8', invalidCharReplacement: '?' })
    .element('testsuite', {
      name: WHOLE.file,
      tests,
      failures: findings.length,
      errors,
      skipped: skipped.length,
    });
  const addCase = (test: NamedTest | null, suffix = ''): xmlbuilder.XMLElement => {
    const { file, name } = test ?? WHOLE;
    return suite.element('testcase', {
      classname: visible(file),
      name: visible(name + suffix),
      ...(test && { file: visible(file) }),
    });
  };
  for (const finding of findings) {
    const { commands, harm, request, test } = finding;
    addCase(test, ` (${harm}: ${commands})`).element(
      'failure',
      { type: harm, message: `${harm}: ${request}` },
      findingLines(finding).join('\n'),
    );
  }
  for (const test of clean.values()) addCase(test);
  for (const { reason, test } of skipped) addCase(test).element('skipped', { message: reason });
  if (errors > 0)
    addCase(null, ` (${verdict})`).element('error', { message: verdict }, visible(warnings.join('\n')));
  return `${suite.end({ pretty: true })}\n`;
}
