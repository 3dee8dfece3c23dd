/** The exit code of a run whose tests are selected by name. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { TestModule } from 'vitest/node';
import { RunReporter } from './run-reporter.js';

test.each([
  [/name/, ['skipped'], 1],
  [/name/, ['skipped', 'passed'], undefined],
  [undefined, ['skipped'], undefined],
])('with the name %s and the files %j, the exit code is %s', (testNamePattern, states, code) => {
  onTestFinished(() => {
    process.exitCode = undefined;
    vi.restoreAllMocks();
  });
  process.exitCode = undefined;
  for (const method of ['log', 'error'] as const) vi.spyOn(console, method).mockReturnValue();
  const modules = states.map((state) => ({
    project: { globalConfig: { testNamePattern } },
    children: { allSuites: () => [], allTests: () => [] },
    diagnostic: () => ({ collectDuration: 0, duration: 0 }),
    errors: () => [],
    ok: () => true,
    state: () => state,
  }));
  new RunReporter('').onTestRunEnd(modules as unknown as TestModule[], []);
  expect(process.exitCode).toBe(code);
});
