/** Starts the longest test files first, so that the others run in parallel with them. */
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Sorted by duration, beginning with the campaigns. All other files take a fraction of the time. */
const LONGEST = [
  'test/process/operations/every-step.long.test.ts',
  'test/process/kill-rounds-paxos.long.test.ts',
  'test/process/kill-rounds.long.test.ts',
  'test/commands/explore.long.test.ts',
  'test/process/redis-suite.long.test.ts',
  'test/compatibility/old-data.long.test.ts',
  'test/compatibility/upgrade.long.test.ts',
  'test/examples/manual.long.test.ts',
  'test/cluster/local/lifecycles/disturbed.long.test.ts',
  'test/commands/dev.long.test.ts',
  'test/commands/run-explore.long.test.ts',
  'test/commands/dash.long.test.ts',
  'test/compatibility/surface/surface.long.test.ts',
  'test/process/redis-comparison-ways.long.test.ts',
  'test/commands/move-deletions.long.test.ts',
  'test/process/redis-failures/as-in-redis.long.test.ts',
  'test/commands/past.long.test.ts',
  'test/commands/data.long.test.ts',
  'test/cluster/endpoint/endpoint.long.test.ts',
  'test/commands/like-macos.long.test.ts',
  'test/verify/explore/adapters.long.test.ts',
  'test/verify/sim/connections/runs.long.test.ts',
  'test/process/failover.long.test.ts',
  'test/verify/lab/stages.long.test.ts',
  'test/commands/torture.long.test.ts',
  'test/commands/run-chaos.long.test.ts',
  'test/process/redis-comparison.long.test.ts',
  'test/commands/up-and-down.long.test.ts',
  'test/commands/rewind.long.test.ts',
  'test/commands/main-path.test.ts',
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
