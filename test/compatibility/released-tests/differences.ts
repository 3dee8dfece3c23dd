/** The releases whose tests the campaign runs, each with the tests that fail on this build on purpose. */
import type { Difference } from './judge.js';

const HISTORY_WORDS = 'A node now logs "deleted the key history" instead of "gave up the history".';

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
    file: 'test/commands/containers.long.test.ts',
    title:
      'with a home that containers share > a cluster in another container is out of sight, stays unharmed, and starts once that is killed',
    failsWith: ['containers.long.test.ts:60:'],
    reason: 'The text for people says "not visible" instead of "out of sight".',
  },
  ...['--engine raft', '--engine paxos', '--engine etcd --nodes 1', '--shards 4 --replicas 1 --nodes 2'].map(
    (flags) => ({
      file: 'test/commands/data.long.test.ts',
      title: `${flags} > reset deletes nothing if the engine would refuse a line, and --skip-invalid loads the others`,
      failsWith: ['data.long.test.ts:121:'],
      reason: 'The text for people says "ignored" instead of "passed over".',
    }),
  ),
  {
    file: 'test/commands/fault.long.test.ts',
    title: 'a schedule runs as it is written, and is checked before anything happens',
    failsWith: ['fault.long.test.ts:96:'],
    reason:
      'Since 0.12.0, no id is given out twice, so a later fault is printed with a higher one. Its earlier id still heals it.',
  },
  {
    file: 'test/commands/full-disk.long.test.ts',
    title: 'on a small disk (needs to mount one) > the past makes room for writes and for a start',
    failsWith: ['full-disk.long.test.ts:102:'],
    reason: HISTORY_WORDS,
  },
  {
    file: 'test/commands/keep-past.long.test.ts',
    title: 'the past outlasts restarts, and goes with a second snapshot, a full disk or the setting',
    failsWith: ['keep-past.long.test.ts:53:'],
    reason: HISTORY_WORDS,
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
