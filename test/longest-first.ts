/** Starts the longest test files first, so that the others run in parallel with them. */
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Sorted by duration. All other files take a fraction of the time. */
const LONGEST = [
  'test/process/redis-suite.long.test.ts',
  'test/compatibility/upgrade.long.test.ts',
  'test/compatibility/old-data.long.test.ts',
  'test/process/redis-comparison-ways.long.test.ts',
  'test/process/operations/every-step.long.test.ts',
  'test/process/kill-rounds-paxos.long.test.ts',
  'test/process/kill-rounds.long.test.ts',
  'test/verify/sim/random-runs.long.test.ts',
  'test/verify/sim/bugs.long.test.ts',
  'test/process/failover.long.test.ts',
  'test/process/lost-data.long.test.ts',
  'test/commands/pipes.long.test.ts',
  'test/commands/dash.long.test.ts',
  'test/commands/sim.long.test.ts',
  'test/commands/troubles.long.test.ts',
  'test/commands/up-and-down.long.test.ts',
  'test/commands/repl.long.test.ts',
  'test/cluster/local/up.long.test.ts',
  'test/cluster/local/partial-start.long.test.ts',
  'test/commands/cluster.test.ts',
];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root } = this.ctx.config;
    const rank = ({ moduleId }: TestSpecification): number => {
      const place = LONGEST.indexOf(relative(root, moduleId));
      return place < 0 ? LONGEST.length : place;
    };
    const usual = await super.sort(files);
    return usual.sort((one, other) => rank(one) - rank(other));
  }
}
