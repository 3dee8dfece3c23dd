/**
 * The environment of a command: its own process, or the REPL. A command that uses only this interface works in both.
 */

import { makePrivate } from '../../base/output/private-output.js';
import type { BinaryString } from '../../base/resp/reply.js';
import type { Interruption } from '../../base/system/interruption.js';
import { type Paint, painterFor } from '../../base/text/paint.js';
import { formatJson } from '../../base/text/printable.js';
import type { Backend } from '../../cluster/api/backend.js';
import type { Clusters } from '../../cluster/api/clusters.js';
import type { KeyUse } from '../../cluster/api/key-use.js';
import type { Keys, KeysOptions } from '../../cluster/api/keys.js';
import { readSwitch } from '../../cluster/api/settings.js';
import { LocalClusters } from '../../cluster/local/local-clusters.js';
import { lastInterruption, withInterrupt } from '../terminal/interrupt.js';
import { writeOutput } from '../terminal/standard-streams.js';
import type { LendTerminal } from '../terminal/user-program.js';

/** Where `diff` continues if it gets no point. */
export interface LastDiffs {
  /** For a cluster that has had no `diff` yet. */
  readonly startedMs: number;
  /** By the id of the cluster. */
  readonly revisions: Map<string, number>;
}

export interface CommandContext {
  /** The clusters that the command works on. */
  readonly clusters: Clusters;
  /** Writes data, as to standard output. */
  write(chunk: string | Uint8Array): void;
  /** Writes messages, as to standard error. */
  writeMessage(text: string): void;
  /** Writes the result of a command with `--json`. */
  writeJson(value: unknown): void;
  /** Call it before writing a password. If `write` leads to a file that others can read, it takes their rights and returns true. */
  makeOutputPrivate?(): boolean;
  /** The value of `writeJson` becomes part of another result, so JSON cannot be streamed with `write`. */
  readonly embedsJson?: boolean;
  /** The words that the REPL added to the command line for its settings. */
  readonly presetFlags?: readonly string[];
  /** The cluster that the REPL has just woken and opened for this command, unless that names another. */
  readonly wokenBackend?: Backend | undefined;
  /** Colours data. */
  readonly paint: Paint;
  /** Colours messages. */
  readonly paintMessage: Paint;
  /** Values are shown on a terminal, so control characters are escaped. Otherwise, bytes are written unchanged. */
  readonly showsValues: boolean;
  /** Collections are printed as tables, since a person reads them and no script. */
  readonly showsTables: boolean;
  /** Values are decoded, and JSON is indented. */
  readonly decodesValues?: boolean;
  /** Present if another program can have the terminal. */
  readonly lendTerminal?: LendTerminal | undefined;
  /** Present where the REPL can ask a question. Commands call `BaseCommand.confirm`, which works everywhere. */
  readonly confirm?: ((question: string) => Promise<void>) | undefined;
  /** Present at a prompt. Throws if the user does not confirm a Redis command that deletes everything. */
  readonly confirmCommand?:
    | ((backend: Backend, words: readonly BinaryString[], timeoutMs: number) => Promise<void>)
    | undefined;
  /** Raw values are followed by a line break, because more output follows. */
  readonly endsValues: boolean;
  /** The command may use the terminal and standard input. */
  readonly ownsTerminal: boolean;
  /** The stream for progress lines, if there is one. */
  readonly progressStream: NodeJS.WriteStream | null;
  setExitCode(code: number): void;
  /** Runs work that the user can interrupt, which aborts the signal. */
  interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T>;
  /** What interrupted `interruptible` work; null if nothing did. */
  readonly interruption: Interruption | null;
  /** The database that `withKeys` works on unless its options name one. Only the REPL can select another than 0. */
  readonly database: number;
  /** Present in the REPL. */
  readonly lastDiffs?: LastDiffs | undefined;
  /** Present in the dashboard. `withKeys` calls it for each command that it sends. */
  readonly onKeyUse?: ((use: KeyUse) => void) | undefined;
  /** Present in the REPL. Writes a message, unless the session has already written it about this cluster. */
  readonly writeOnce?: (cluster: string, text: string) => void;
  /** Runs work with the keys of a cluster, and closes the connections afterwards. */
  withKeys<T>(backend: Backend, options: KeysOptions, work: (keys: Keys) => Promise<T>): Promise<T>;
}

/** The columns that a table may take. Pipes and scripts always get all of it. */
export function tableColumnsOf({ showsTables }: Pick<CommandContext, 'showsTables'>): number {
  return (showsTables && process.stdout.columns) || Number.POSITIVE_INFINITY;
}

/** For a command that has its own process. */
export const processContext: CommandContext = {
  /** The only place where a command chooses the backend. */
  get clusters() {
    return LocalClusters.of(process.env);
  },
  write: writeOutput,
  makeOutputPrivate: () => makePrivate(process.stdout.fd),
  writeMessage: (text) => void process.stderr.write(text),
  writeJson: (value) => writeOutput(`${formatJson(value, 2)}\n`),
  get paint() {
    return painterFor(process.stdout, process.env);
  },
  get paintMessage() {
    return painterFor(process.stderr, process.env);
  },
  get showsValues() {
    return process.stdout.isTTY === true;
  },
  get showsTables() {
    return process.stdout.isTTY === true;
  },
  get decodesValues(): boolean {
    return processContext.showsTables && readSwitch(processContext.clusters.settings, 'pretty') !== 'off';
  },
  get lendTerminal(): LendTerminal | undefined {
    return process.stdin.isTTY && process.stdout.isTTY ? (work) => work() : undefined;
  },
  endsValues: false,
  ownsTerminal: true,
  progressStream: process.stderr,
  setExitCode: (code) => {
    process.exitCode = code;
  },
  interruptible: withInterrupt,
  get interruption() {
    return lastInterruption();
  },
  database: 0,
  withKeys: async (backend, options, work) => {
    const keys = await backend.keys(options);
    try {
      return await work(keys);
    } finally {
      keys.close();
    }
  },
};
