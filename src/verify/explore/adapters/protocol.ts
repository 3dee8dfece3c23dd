/** What the adapter of a test runner and the explorer tell each other. docs/ADAPTERS.md has the rules. */

export const PROTOCOL_VERSION = 1;

/** Holds the path of the explorer's Unix socket. Without it, an adapter does nothing. */
export const SOCKET_VARIABLE = 'CONCLAVE_EXPLORE_SOCKET';

/** Holds the path of a JSON file with the `TestId`s to run. Without it, all tests run. */
export const TESTS_VARIABLE = 'CONCLAVE_EXPLORE_TESTS';

/** Holds the path of a JSON file with `TestId`s that must not run. It is never set together with `TESTS_VARIABLE`. */
export const SKIP_VARIABLE = 'CONCLAVE_EXPLORE_SKIP';

/** Is set in every run but the first. Such a run may be partial or have faults, so it must not store reports, snapshots or coverage. */
export const RERUN_VARIABLE = 'CONCLAVE_EXPLORE_RERUN';

export interface TestId {
  /** An absolute path without symbolic links. */
  readonly file: string;
  readonly name: string;
}

export type TestResult = 'passed' | 'failed' | 'timeout' | 'skipped';

/** Each is one line of JSON, after which the adapter waits for one line in answer. */
export type AdapterMessage =
  | { readonly type: 'hello'; readonly version: number; readonly runner: string }
  /** Replaces `hello` if the adapter does not fit its runner. The reason names the cause and the cure. */
  | { readonly type: 'decline'; readonly runner: string; readonly reason: string }
  | ({ readonly type: 'setup' } & TestId)
  | { readonly type: 'body' }
  | { readonly type: 'teardown' }
  | { readonly type: 'end'; readonly result: TestResult; readonly message?: string };
