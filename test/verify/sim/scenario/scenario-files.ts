/** The scenarios that ship, and those that only pin a planted bug. */
import { readdirSync, readFileSync } from 'node:fs';
import { shippedScenarios } from '../../../../src/ui/learn/play/scenario-files.js';
import { parseScenario } from '../../../../src/verify/sim/scenario/language/parse-scenario.js';

const BUGS = new URL('bugs/', import.meta.url);

export const ALL_SCENARIOS = [
  ...shippedScenarios(),
  ...readdirSync(BUGS).map((name) => ({
    name,
    scenario: parseScenario(readFileSync(new URL(name, BUGS), 'utf8'), name),
  })),
];

/** For each bug that a scenario exposes, the invariant of each violation there, in order. */
export const VIOLATIONS: Readonly<Record<string, readonly string[]>> = {
  'acknowledge-before-fsync': ['no internal errors', 'no internal errors'],
  'append-without-consistency-check': ['state machine safety', 'log matching'],
  'change-applied-twice': ['linearizability'],
  'commit-beyond-verified': ['state machine safety'],
  // The checker reports the commit, and the scenario itself reports the overwritten entry.
  'commit-old-term': ['committed entries are kept', 'committed entries are kept'],
  'highest-ballot-ignored': ['chosen values stay chosen', 'only one value is chosen', 'linearizability'],
  // It breaks liveness, which only a run with a clock can check.
  'late-votes-dropped': [],
  'learner-counted': ['committed entries are on a majority', 'committed entries are kept'],
  'lease-until-step-down': ['linearizability'],
  'majority-of-others': ['election safety', 'log matching'],
  'no-step-down-on-higher-term': ['election safety', 'no internal errors', 'no internal errors'],
  'old-majority-decides': ['committed entries are on a majority'],
  'old-term-vote-counted': ['election safety'],
  'pre-vote-resets-vote': ['one vote per term', 'election safety'],
  'promise-not-kept': [
    'promises are kept',
    'chosen values stay chosen',
    'only one value is chosen',
    'linearizability',
  ],
  'promise-not-persisted': ['promises are kept'],
  'quorum-of-others': ['chosen by a majority'],
  'read-from-any-node': ['linearizability'],
  'read-index-before-first-commit': ['linearizability'],
  'read-skips-accept': ['linearizability'],
  'read-without-read-index': ['linearizability'],
  'stale-promise-counted': ['chosen values stay chosen'],
  'term-not-persisted': ['acknowledged entries are durable'],
  'truncate-on-stale-append': ['committed entries are kept'],
  'vote-counted-twice': ['election safety'],
  'vote-not-persisted': ['one vote per term', 'election safety'],
  'vote-without-up-to-date-check': ['leader completeness', 'no internal errors'],
};

/** The lessons that go on until their bug has done more harm than in the table above. */
export const FURTHER_VIOLATIONS: Readonly<Record<string, readonly string[]>> = {
  'paxos-restart': ['chosen values stay chosen', 'only one value is chosen', 'linearizability'],
};
