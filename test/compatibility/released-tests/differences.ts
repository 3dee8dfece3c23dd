/** The releases whose tests the campaign runs, each with the tests that differ on this build on purpose. */
import type { Difference } from './judge.js';
import type { Rewording } from './mixed-tree.js';

const HISTORY_WORDS = { before: 'gave up the history', after: 'deleted the key history' };

/** Text for people that has changed. With the new words, these tests run to their end, and so clean up for the next test of their file. */
export const REWORDINGS: Readonly<Record<string, readonly Rewording[]>> = {
  f474347d: [
    // The JSON of `doctor` has kept these words, so only the lines that check the text are changed.
    {
      file: 'test/commands/containers.long.test.ts',
      before: "Contain('out of sight')",
      after: "Contain('not visible')",
    },
    { file: 'test/commands/containers.long.test.ts', before: "'out of sight',\n", after: "'not visible',\n" },
    { file: 'test/commands/data.long.test.ts', before: 'passed over 1 without', after: 'ignored 1 without' },
    { file: 'test/commands/full-disk.long.test.ts', ...HISTORY_WORDS },
    { file: 'test/commands/keep-past.long.test.ts', ...HISTORY_WORDS },
  ],
};

const PAXOS_TOUR: Difference = {
  file: 'test/commands/demo-terminal.long.test.ts',
  title: 'demo > has a separate tour for Paxos, without an election',
  failsWith: ['+kill n1 +Enter'],
  reason: 'The guided tour, which is for people, now holds its duel before it kills a node.',
};

const REMEDIES: readonly Difference[] = [
  {
    file: 'test/commands/explore.long.test.ts',
    title: 'each bug gets one entry with its remedy, worst first',
    failsWith: ['In node-redis, call destroy()'],
    reason: 'The remedy, which is text for people, now also covers node-redis.',
  },
  {
    file: 'test/commands/explore.long.test.ts',
    title: 'silence finds a client without a timeout',
    failsWith: ['In node-redis, set socket.socketTimeout'],
    reason: 'The remedy, which is text for people, now also covers Ruby and node-redis.',
  },
];

const OF_0_11_0: readonly Difference[] = [
  {
    file: 'test/commands/fault.long.test.ts',
    title: 'a schedule runs as it is written, and is checked before anything happens',
    failsWith: ['fault.long.test.ts:96:'],
    reason:
      'Since 0.12.0, no id is given out twice, so a later fault is printed with a higher one. Its earlier id still heals it.',
  },
  {
    file: 'test/commands/sim.long.test.ts',
    title: 'conclave sim bugs lists each bug with its story and the command that finds it',
    failsWith: ['sim.long.test.ts:287:'],
    reason: 'A seed gives the same run only within one release, so another seed now finds this bug.',
  },
];

export const DIFFERENCES: Readonly<Record<string, readonly Difference[]>> = {
  f474347d: [...OF_0_11_0, ...REMEDIES, PAXOS_TOUR],
  e3ad604fd: [...REMEDIES, PAXOS_TOUR],
};
