import { expect, test } from 'vitest';
import type { Harmful } from '../../../../src/verify/explore/judge/judge.js';
import { Findings } from '../../../../src/verify/explore/report/findings.js';
import { knownTest, LOSE_REPLY, testRun } from '../recorded.js';

function appliedTwice(request: string, outcome = 'passed'): Harmful {
  const test = knownTest(request);
  const target = test.targets[0]!;
  const harm = {
    kind: 'applied twice',
    write: target.request,
    struck: target.request,
    remedy: 'once',
    resent: [],
    client: null,
    doubt: null,
  };
  const run = testRun(request);
  return {
    fault: { test, target, effect: LOSE_REPLY },
    harm,
    attempt: { outcome },
    run,
    control: run,
  } as never;
}

test('an accepted finding covers other IDs, but no other key of the same script', () => {
  const found = new Findings([]).add(appliedTwice('script:ab app:7:views'))!;
  const later = new Findings([{ ...found, reason: 'Harmless.' }]);
  expect(
    ['app:8:views', 'app:7:balance'].map((key) => later.isAccepted(appliedTwice(`script:ab ${key}`))),
  ).toEqual([true, false]);
});

test('a cause is shown by a test that it broke, even if a harmless case came first', () => {
  const findings = new Findings([]);
  findings.add(appliedTwice('INCR views'));
  const harmful = appliedTwice('INCR charges', 'failed');
  expect([findings.isKnown(appliedTwice('INCR likes')), findings.isKnown(harmful)]).toEqual([true, false]);
  findings.add(harmful);
  expect(findings.report().findings).toMatchObject([{ request: 'INCR charges', keys: ['charges', 'views'] }]);
});
