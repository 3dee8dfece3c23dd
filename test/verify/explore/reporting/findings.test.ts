import { expect, test } from 'vitest';
import { Findings, type Sighting } from '../../../../src/verify/explore/reporting/findings.js';
import { knownTest, LOSE_REPLY } from '../recorded.js';

function appliedTwice(request: string, outcome = 'passed'): Sighting {
  const test = knownTest(request);
  const target = test.targets[0]!;
  const damage = {
    harm: 'applied twice',
    write: target.request,
    remedy: 'once',
    resent: [],
    client: null,
    doubt: null,
  };
  return {
    step: { test, target, effect: LOSE_REPLY },
    damage,
    attempt: { outcome },
    evidence: { request },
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
