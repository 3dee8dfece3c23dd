/** What the adapter of a test runner and the explorer tell each other. docs/ADAPTERS.md has the rules. */

export const PROTOCOL_VERSION = 1;

/** Holds the path of the explorer's Unix socket. Without it, an adapter does nothing. */
export const SOCKET_VARIABLE = 'CONCLAVE_EXPLORE_SOCKET';

/** Holds the path of a JSON file with the `TestId`s to run. Without it, all tests run. */
export const TESTS_VARIABLE = 'CONCLAVE_EXPLORE_TESTS';

export interface TestId {
  /** An absolute path without symbolic links. */
  readonly file: string;
  readonly name: string;
}

export type TestResult = 'passed' | 'failed' | 'timeout' | 'skipped';

/** Each is one line of JSON, after which the adapter waits for one line in answer. */
export type AdapterMessage =
  | { readonly type: 'hello'; readonly version: number; readonly runner: string }
  | ({ readonly type: 'setup' } & TestId)
  | { readonly type: 'body' }
  | { readonly type: 'teardown' }
  | { readonly type: 'end'; readonly result: TestResult; readonly message?: string };
