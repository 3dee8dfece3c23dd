/** What the adapter of a test runner and the explorer tell each other. docs/internals/adapter-protocol.md has the rules. */

export const PROTOCOL_VERSION = 1;

/** Holds the path of the explorer's Unix socket. Without it, an adapter does nothing. */
export const SOCKET_VARIABLE = 'CONCLAVE_EXPLORE_SOCKET';

/** Holds the path of a second socket, on which a runner asks for its exit code. It is not set under `--keep-going`. */
export const GATE_VARIABLE = 'CONCLAVE_EXPLORE_GATE';

/** Holds the path of a JSON file with the `TestId`s to run. Without it, all tests run. */
export const TESTS_VARIABLE = 'CONCLAVE_EXPLORE_TESTS';

/** Holds the path of a JSON file with `TestId`s that must not run. It is never set together with `TESTS_VARIABLE`. */
export const SKIP_VARIABLE = 'CONCLAVE_EXPLORE_SKIP';

/** Is set in every run but the first. Such a run may be partial or have faults, so it must not store reports, snapshots or coverage. */
export const RERUN_VARIABLE = 'CONCLAVE_EXPLORE_RERUN';

/** Is set beside `PLACES_VARIABLE` if a test may hang. Only then may an adapter start a thread to see where it waits. */
export const WAITS_VARIABLE = 'CONCLAVE_EXPLORE_WAITS';

/** In a run that confirms findings, holds the path of an existing file to which all processes append `PlaceLine`s. */
export const PLACES_VARIABLE = 'CONCLAVE_EXPLORE_PLACES';

/** Beside the file of places, which is emptied for each test, this one has a line of text for each reason why places are missing. */
export const placeWarningsFile = (placesFile: string): string => `${placesFile}.warnings`;

export interface TestId {
  /** An absolute path without symbolic links. */
  readonly file: string;
  readonly name: string;
}

type TestResult = 'passed' | 'failed' | 'timeout' | 'skipped';

/** Each is one line of JSON, after which the adapter waits for one line in answer. */
export type AdapterMessage =
  | { readonly type: 'hello'; readonly version: number; readonly runner: string }
  /** Replaces `hello` if the adapter does not fit its runner. The reason names the cause and the cure. */
  | { readonly type: 'decline'; readonly runner: string; readonly reason: string }
  /** `definedIn`: the file with the body of the test, which differs from `file` for a shared test. */
  | ({ readonly type: 'setup'; readonly definedIn?: string | null | undefined } & TestId)
  | { readonly type: 'body' }
  | { readonly type: 'teardown' }
  | {
      readonly type: 'end';
      readonly result: TestResult;
      readonly message?: string;
      readonly reported?: string;
      /** Whether the error of `message` is a failed assertion, by its kind. It is left out if the adapter cannot tell. */
      readonly isAssertion?: boolean | null | undefined;
      /** If that error is a crash of the project's own code, its frames, and otherwise none. It is left out if the adapter cannot tell. */
      readonly crashedAt?: readonly SourceFrame[] | null | undefined;
      /** The answer may then be a number: so many milliseconds to wait before the next test. */
      readonly canPause?: boolean | null | undefined;
    };

export type Ending = Extract<AdapterMessage, { type: 'end' }>;

/** Tells apart the runners of one command. */
export interface RunnerId {
  readonly runner: string;
  /** Any text that follows from the working directory and the arguments. */
  readonly command: string;
}

/** Stands for nyc and c8, which run no tests themselves, but can fail for a threshold. */
export const COVERAGE_RUNNER = 'coverage';

/** Each is one line of JSON on the socket of `GATE_VARIABLE`. The answer to `exit` is the code to exit with. */
export type GateMessage =
  ({ readonly type: 'start' } & RunnerId) | { readonly type: 'exit'; readonly code: number };

/** Adapters note only the start of a longer word. A recording keeps no more than that either. */
export const SENT_BYTES_MAX = 16 * 1024;

/** A command with its name, in one character for each byte. A script is its SHA1, and a word that the client hides is null. */
export type SentWords = readonly (string | null)[];

export interface SourceFrame {
  /** An absolute path without symbolic links. */
  readonly file: string;
  readonly line: number;
  readonly function: string;
}

/** Each is one line of JSON in the file of `PLACES_VARIABLE`. Times are those of the system's monotonic clock. */
export type PlaceLine =
  | {
      readonly type: 'sent';
      /** Identifies a call of the application into its client, among those of all processes. */
      readonly call: string;
      /** No later than the write. */
      readonly atMs: number;
      readonly client: string;
      /** The client may send the commands again without a further line. */
      readonly resends: boolean;
      readonly commands: readonly SentWords[];
      readonly frames: readonly SourceFrame[];
    }
  | { readonly type: 'done'; readonly call: string; readonly atMs: number }
  /** A sample of the thread of a test, or else of the main thread of a program that uses a client. */
  | { readonly type: 'waiting'; readonly isTest: boolean; readonly frames: readonly SourceFrame[] };
