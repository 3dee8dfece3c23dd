/** Ends a run of tests with what its reader needs: how to repeat each failure, and under `.ci/run`, the slow files and what did not run. */
import type { Reporter, TestModule } from 'vitest/node';

const SLOWEST_SHOWN = 10;
/** Titles of tests that need what no package provides: rights that a container may lack, or recorded data. */
const MAY_BE_SKIPPED = /\((not as root|needs (to mount|a private|the kernel|CONCLAVE_JEPSEN_HISTORIES))/;

export class RunReporter implements Reporter {
  /** `settings`: the variables that select the seed, as a shell takes them. */
  constructor(private readonly settings: string) {}

  onTestRunEnd(modules: readonly TestModule[]): void {
    if (process.env.TEST_STRICT === '1') {
      listSlowest(modules);
      rejectSkipped(modules);
    }
    console.log(`The tests ran with ${this.settings}`);
    for (const { project, relativeModuleId } of modules.filter((each) => !each.ok()))
      console.log(`Repeat: ${this.settings} npx vitest run --project ${project.name} ${relativeModuleId}`);
  }
}

function listSlowest(modules: readonly TestModule[]): void {
  const seconds = (each: TestModule): number => Math.round(each.diagnostic().duration / 1000);
  console.log('The slowest files:');
  for (const each of modules.toSorted((one, other) => seconds(other) - seconds(one)).slice(0, SLOWEST_SHOWN))
    console.log(`${String(seconds(each)).padStart(5)} s  ${each.relativeModuleId}`);
}

function rejectSkipped(modules: readonly TestModule[]): void {
  for (const each of modules.filter((one) => one.ok())) {
    for (const { fullName } of each.children.allTests('skipped')) {
      if (MAY_BE_SKIPPED.test(fullName)) continue;
      console.error(
        `Skipped, although TEST_STRICT demands every test: ${each.relativeModuleId} > ${fullName}`,
      );
      process.exitCode = 1;
    }
  }
}
