/** For each planted bug, a seed that shows it and the invariant that it violates there. `npm run seeds` writes this table. */

export interface BugSeed {
  readonly seed: number;
  readonly invariant: string;
}

export function seedOf(bug: string): number {
  const found = BUG_SEEDS[bug];
  if (found === undefined) throw new Error(`The planted bug ${bug} has no seed. Find one: npm run seeds`);
  return found.seed;
}

export const BUG_SEEDS: Readonly<Record<string, BugSeed>> = {
  'acknowledge-before-fsync': { seed: 1, invariant: 'acknowledged entries are durable' },
  'append-without-consistency-check': { seed: 15, invariant: 'log matching' },
  'batch-answered-in-part': { seed: 17, invariant: 'committed entries are on a majority' },
  'campaign-with-applied-configuration': { seed: 2578, invariant: 'liveness' },
  'change-skipped-at-snapshot': { seed: 4, invariant: 'watchers get every change' },
  'closed-connection-ends-lease': { seed: 4842, invariant: 'linearizability' },
  'commit-beyond-verified': { seed: 2, invariant: 'state machine safety' },
  'commit-old-term': { seed: 319, invariant: 'committed entries are kept' },
  'configuration-at-commit': { seed: 7, invariant: 'liveness' },
  'cut-off-node-keeps-caches': { seed: 15, invariant: 'caches are invalidated' },
  'cut-tail-votes': { seed: 17968, invariant: 'one vote per term' },
  'deposed-leader-renews': { seed: 477, invariant: 'one holder at a time' },
  'double-apply-after-restart': { seed: 9, invariant: 'linearizability' },
  'folder-not-synced': { seed: 5, invariant: 'no internal errors' },
  'forward-again-unseen': { seed: 18, invariant: 'linearizability' },
  'forwards-reordered': { seed: 1, invariant: 'connections keep their order' },
  'inherited-pop-dropped': { seed: 4, invariant: 'linearizability' },
  'late-votes-dropped': { seed: 4, invariant: 'liveness' },
  'leader-counts-itself-before-fsync': { seed: 6, invariant: 'committed entries are on a majority' },
  'learner-counted': { seed: 7, invariant: 'committed entries are on a majority' },
  'lease-after-failed-transfer': { seed: 6864, invariant: 'linearizability' },
  'lease-promise-forgotten': { seed: 2817, invariant: 'linearizability' },
  'lease-read-on-jumping-clock': { seed: 2072, invariant: 'linearizability' },
  'lease-until-step-down': { seed: 15818, invariant: 'linearizability' },
  'log-not-synced': { seed: 1, invariant: 'no internal errors' },
  'majority-of-others': { seed: 1, invariant: 'election safety' },
  'no-step-down-on-higher-term': { seed: 2, invariant: 'election safety' },
  'old-majority-decides': { seed: 7, invariant: 'committed entries are on a majority' },
  'old-term-vote-counted': { seed: 359, invariant: 'election safety' },
  'pre-vote-resets-vote': { seed: 30, invariant: 'one vote per term' },
  'read-from-any-node': { seed: 2, invariant: 'linearizability' },
  'read-index-before-first-commit': { seed: 4, invariant: 'linearizability' },
  'read-without-read-index': { seed: 35, invariant: 'linearizability' },
  'removed-leader-counts': { seed: 7, invariant: 'liveness' },
  'script-reads-own-clock': { seed: 7, invariant: 'state machines agree' },
  'snapshot-keeps-conflicting-suffix': { seed: 299, invariant: 'state machine safety' },
  'snapshot-moves-backwards': { seed: 199, invariant: 'commit index and term never decrease' },
  'term-not-persisted': { seed: 5, invariant: 'acknowledged entries are durable' },
  'token-reused-after-failover': { seed: 1, invariant: 'tokens grow' },
  'truncate-on-stale-append': { seed: 2, invariant: 'committed entries are kept' },
  'vote-counted-twice': { seed: 24, invariant: 'election safety' },
  'vote-not-persisted': { seed: 1687, invariant: 'one vote per term' },
  'vote-without-up-to-date-check': { seed: 18, invariant: 'leader completeness' },
  'wiped-node-votes': { seed: 36, invariant: 'leader completeness' },
  'age-ignored': { seed: 42, invariant: 'linearizability' },
  'ballot-reused-after-timeout': { seed: 9, invariant: 'one value per ballot' },
  'ballots-reused-after-restart': { seed: 75877, invariant: 'one value per ballot' },
  'change-applied-twice': { seed: 1, invariant: 'linearizability' },
  'cut-tail-answers': { seed: 2952, invariant: 'promises are kept' },
  'highest-ballot-ignored': { seed: 2, invariant: 'chosen values stay chosen' },
  'new-voters-lack-values': { seed: 965, invariant: 'chosen values stay chosen' },
  'old-majority-chooses': { seed: 2430, invariant: 'chosen by a majority' },
  'promise-not-kept': { seed: 2, invariant: 'promises are kept' },
  'promise-not-persisted': { seed: 1, invariant: 'promises are kept' },
  'quorum-of-others': { seed: 1, invariant: 'chosen by a majority' },
  'read-skips-accept': { seed: 2, invariant: 'linearizability' },
  'stale-promise-counted': { seed: 2, invariant: 'chosen by a majority' },
  'tombstone-dropped-early': { seed: 2, invariant: 'promises are kept' },
  'dropped-before-commit': { seed: 5, invariant: 'committed entries survive moves' },
  'former-replica-reads': { seed: 4, invariant: 'linearizability' },
  'old-placement-followed': { seed: 6, invariant: 'placements never go back' },
};
