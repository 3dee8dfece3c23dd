/**
 * Turns off the caches of task runners and build tools for a command that runs under faults. Such a tool would answer from its cache
 * instead of running the tests, and would store a partial run of `explore` as a pass of the whole task.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { builtFile } from '../../../base/system/built-file.js';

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

/** Any count keeps Go from using its cache, so the user's own stays. */
function goFlags(environment: NodeJS.ProcessEnv): string {
  const flags = environment.GOFLAGS || storedGoFlags(environment);
  return /(^|\s)--?count=/.test(flags) ? flags : `${flags} -count=1`.trim();
}

/** The option with which Node.js loads a file of `dist` before every program. */
export function preloadOption(...place: readonly string[]): string {
  return `--require "${builtFile(...place).replace(/["\\]/g, '\\$&')}"`;
}

/** Adds what calls `adaptTaskRunner`. The adapters of `explore` call it themselves. Returns the whole environment. */
export function withTaskRunnerPreload(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const option = preloadOption('task-runners', 'preload.cjs');
  return { ...environment, NODE_OPTIONS: `${environment.NODE_OPTIONS ?? ''} ${option}`.trim() };
}

/** Returns the whole environment. */
export function withoutTaskCaches(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return {
    ...environment,
    GOFLAGS: goFlags(environment),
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
