/**
 * Turns off the caches of task runners and build tools, with or without adapters. Such a tool would answer from its cache instead of
 * running the tests, and would store a partial run as a pass of the whole task.
 */

/** Returns the whole environment. */
export function withoutTaskCaches(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return {
    ...environment,
    GOFLAGS: `${environment.GOFLAGS ?? ''} -count=1`.trim(),
    NX_SKIP_NX_CACHE: 'true',
    TURBO_CACHE: 'local:,remote:',
  };
}
