/** Ends a run of tests with what its reader needs: how to repeat each failure, and under `.ci/run`, the time of each file and what did not run. */
import { appendFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';

/** Titles of tests that need what no package provides: rights that a container may lack, or recorded data. */
const MAY_BE_SKIPPED = /\((not as root|needs (to mount|a private|the kernel|CONCLAVE_JEPSEN_HISTORIES))/;

interface Failure {
  readonly message: string;
  readonly stack?: string;
  readonly diff?: unknown;
}

export class RunReporter implements Reporter {
  /** `settings`: the variables that select the seed, as a shell takes them. */
  constructor(private readonly settings: string) {}

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly Failure[]): void {
    if (process.env.TEST_STRICT === '1') rejectSkipped(modules);
    saveTimes(modules);
    rejectUnmatchedName(modules);
    console.log(`The tests ran with ${this.settings}`);
    for (const { project, relativeModuleId } of modules.filter((each) => !each.ok()))
      console.log(`Repeat: ${this.settings} npx vitest run --project ${project.name} ${relativeModuleId}`);
    for (const each of modules) {
      saveFailures(each.relativeModuleId, each.errors());
      for (const suite of each.children.allSuites())
        saveFailures(`${each.relativeModuleId} > ${suite.fullName}`, suite.errors());
      for (const test of each.children.allTests('failed'))
        saveFailures(`${each.relativeModuleId} > ${test.fullName}`, test.result().errors ?? []);
    }
    saveFailures('Outside of any test', unhandled);
  }
}

/** `.ci/run` prints this file last, because a long log is often kept only from its end. */
function saveFailures(place: string, failures: readonly Failure[]): void {
  const file = process.env.TEST_FAILURES;
  if (!file) return;
  for (const { message, stack, diff } of failures)
    appendFileSync(file, `FAIL ${place}\n${stack ?? message}\n${diff ?? ''}\n`);
}

/** `.ci/run` ends with the costliest files of all its steps. */
function saveTimes(modules: readonly TestModule[]): void {
  const file = process.env.TEST_TIMES;
  if (!file) return;
  for (const each of modules) {
    const { collectDuration, duration } = each.diagnostic();
    const seconds = Math.round((collectDuration + duration) / 1000);
    appendFileSync(file, `${String(seconds).padStart(5)} s  ${each.relativeModuleId}\n`);
  }
}

/** Vitest itself reports success if the name after `-t` is mistyped. */
function rejectUnmatchedName(modules: readonly TestModule[]): void {
  const name = modules[0]?.project.globalConfig.testNamePattern;
  if (name === undefined || modules.some((each) => each.state() !== 'skipped')) return;
  console.error(`No test ran: none matches ${name}, or all that match are skipped.`);
  process.exitCode = 1;
}

function rejectSkipped(modules: readonly TestModule[]): void {
  for (const each of modules.filter((one) => one.ok())) {
    for (const { fullName } of each.children.allTests('skipped')) {
      if (MAY_BE_SKIPPED.test(fullName)) continue;
      const message = 'Skipped, although TEST_STRICT demands every test';
      const place = `${each.relativeModuleId} > ${fullName}`;
      console.error(`${message}: ${place}`);
      saveFailures(place, [{ message }]);
      process.exitCode = 1;
    }
  }
}
