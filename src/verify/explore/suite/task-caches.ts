/**
 * Turns off the caches of task runners and build tools, with or without adapters. Such a tool would answer from its cache instead of
 * running the tests, and would store a partial run as a pass of the whole task.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';

/** Go ignores the flags that `go env -w` has stored once the variable is set. `go help environment` describes their file. */
function storedGoFlags({ GOENV, HOME = '/', XDG_CONFIG_HOME }: NodeJS.ProcessEnv): string {
  if (GOENV === 'off') return '';
  const folder =
    process.platform === 'darwin'
      ? join(HOME, 'Library/Application Support')
      : XDG_CONFIG_HOME || join(HOME, '.config');
  // Go also ignores a file that it cannot read.
  const settings = attempt(() => readFileSync(GOENV || join(folder, 'go/env'), 'utf8')) ?? '';
  return /^GOFLAGS=(.*)/m.exec(settings)?.[1] ?? '';
}

/** Returns the whole environment. */
export function withoutTaskCaches(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return {
    // Requests cannot be told apart by package, and a task that fails would end the others in the middle of a test.
    NX_PARALLEL: '1',
    TURBO_CONCURRENCY: '1',
    WIREIT_PARALLEL: '1',
    ...environment,
    GOFLAGS: `${environment.GOFLAGS || storedGoFlags(environment)} -count=1`.trim(),
    NX_SKIP_NX_CACHE: 'true',
    // Nx still records each task's output and exit code, and would call the task flaky later. The paths start at its workspace.
    NX_CACHE_DIRECTORY: 'node_modules/.cache/conclave/nx-cache',
    NX_WORKSPACE_DATA_DIRECTORY: 'node_modules/.cache/conclave/nx-data',
    // A daemon would outlive the run with its variables.
    NX_DAEMON: 'false',
    TURBO_CACHE: 'local:,remote:',
    TURBO_FORCE: undefined,
    TURBO_REMOTE_ONLY: undefined,
    // The strict mode would hide the cluster's address and the adapters from the tests.
    TURBO_ENV_MODE: 'loose',
    WIREIT_CACHE: 'none',
  };
}
