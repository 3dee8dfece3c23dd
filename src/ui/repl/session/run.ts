/** The execution of one line: its output, its interruption and its exit code. */

import { InterruptedError } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import { makePrivate } from '../../../base/output/private-output.js';
import type { BinaryString, Words } from '../../../base/resp/reply.js';
import { type Interruption, interruptionOf } from '../../../base/system/interruption.js';
import { type Paint, painter } from '../../../base/text/paint.js';
import { type FormatValue, formatJson } from '../../../base/text/printable.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError } from '../../../cluster/api/client-error.js';
import type { Clusters } from '../../../cluster/api/clusters.js';
import { type KeyUse, watchKeyUses } from '../../../cluster/api/key-use.js';
import type { CommandContext, LastDiffs } from '../../cli/command-context.js';
import { describeError, formatReport, reportToJson } from '../../cli/error-report.js';
import { valueFormat } from '../../cli/value-format.js';
import type { LendTerminal } from '../../terminal/user-program.js';
import type { ClusterChange } from './cluster-change.js';
import { flushQuestion } from './flush-question.js';
import { asSeenBy, type SeenLeader, withLeaderNews } from './leader-news.js';
import type { OpenKeys } from './open-keys.js';
import type { Mode } from './settings.js';

/** Receives answers, and messages such as errors and remarks. */
export interface Sink {
  write(chunk: string | Uint8Array): void;
  writeMessage(text: string): void;
  /** Clears the screen. Left out where there is none. */
  clear?(): void;
  /** The answer that follows is read from its end. Left out where the end of every answer is in sight. */
  showEnd?(): void;
}

/** The terminal on which a person has typed the line. */
export interface UserTerminal {
  /** Hands the terminal to an editor or a pager. */
  readonly lend?: LendTerminal | undefined;
  /** Shows the prompt, and returns whether the answer is yes. */
  confirm(prompt: string): Promise<boolean>;
  /** The dashboard marks what a line does with keys. */
  readonly onKeyUse?: (use: KeyUse) => void;
  /** The dashboard notes in its timeline what a line does to a cluster. */
  readonly onClusterChange?: ((change: ClusterChange) => void) | undefined;
  /** The dashboard has a session for each cluster, so `.cluster` ends this one. Rejects if it goes on. */
  readonly switchCluster?: ((name: string) => Promise<void>) | undefined;
  /** Null if no pager should start now. */
  pageSize?(): { readonly columns: number; readonly rows: number } | null;
}

export interface RunContext {
  readonly terminal: UserTerminal | undefined;
  readonly isPretty: boolean;
  readonly confirmsFlush: boolean;
  readonly clusters: Clusters;
  readonly sink: Sink;
  /** The file of `.output`, if there is one. */
  readonly answerFile: string | null;
  readonly mode: Mode;
  readonly isColoured: boolean;
  /** The output is shown on a terminal. */
  readonly isShown: boolean;
  readonly isScript: boolean;
  readonly progressStream: NodeJS.WriteStream | null;
  readonly signal: AbortSignal;
  readonly openKeys: OpenKeys;
  readonly database: number;
  readonly lastDiffs: LastDiffs;
  /** What `writeOnce` has written in this session. */
  readonly writtenOnce: Set<string>;
  readonly look: () => Promise<SeenLeader | null>;
}

/** How long to wait for an interrupted command. */
const ENDING_MS_MAX = 1000;

/** The state of a cluster that does not exist. */
const NO_CLUSTER: SeenLeader = { leader: null, term: null, quorum: false, engine: null };

export class Run implements CommandContext {
  exitCode = 0;
  presetFlags: readonly string[] = [];
  wokenBackend: Backend | undefined;
  readonly clusters: Clusters;
  readonly paint: Paint;
  readonly showsValues: boolean;
  readonly showsTables: boolean;
  readonly endsValues = true;
  readonly ownsTerminal = false;
  readonly progressStream: NodeJS.WriteStream | null;
  formatValue: FormatValue | undefined;
  /** Called before a question, and before work that may last until Ctrl-C. */
  onLongWork: () => void = () => {};
  /** The user has agreed to what this line deletes. */
  isConfirmed = false;
  /** Without a terminal to ask on, the user was told to repeat the line. */
  awaitsRepetition = false;
  /** The duration of the line then says nothing about the cluster. */
  hasWaitedForUser = false;
  private isOver = false;
  private lastNews: string | null = null;

  constructor(private readonly scene: RunContext) {
    this.clusters = scene.clusters;
    this.paint = painter(scene.isColoured);
    this.showsValues = scene.isShown && scene.mode !== 'raw';
    this.showsTables = this.showsValues && scene.mode !== 'json' && !scene.isScript;
    this.progressStream = scene.mode === 'json' ? null : scene.progressStream;
  }

  get decodesValues(): boolean {
    return this.showsTables && this.scene.isPretty;
  }

  makeOutputPrivate(): boolean {
    return makePrivate(this.scene.answerFile ?? process.stdout.fd);
  }

  /** Sets `formatValue`, for the replies to Redis commands. */
  async loadFormats(): Promise<void> {
    if (this.decodesValues) this.formatValue = await valueFormat(this);
  }

  get lendTerminal(): LendTerminal | undefined {
    const { terminal } = this.scene;
    const lend = terminal?.lend?.bind(terminal);
    if (lend === undefined) return undefined;
    return (work) => {
      this.hasWaitedForUser = true;
      return lend(work);
    };
  }

  get confirm(): CommandContext['confirm'] {
    const { terminal } = this.scene;
    if (terminal === undefined) return undefined;
    return async (question) => {
      // After Ctrl-C, the prompt may already be reading the next line.
      this.signal.throwIfAborted();
      this.hasWaitedForUser = true;
      this.onLongWork();
      if (!(await terminal.confirm(`${question} (y/N) `)))
        throw new UserError('NOT_CONFIRMED', 'Nothing was done.');
    };
  }

  get paintMessage(): Paint {
    return this.paint;
  }

  get database(): number {
    return this.scene.database;
  }

  get lastDiffs(): LastDiffs {
    return this.scene.lastDiffs;
  }

  get onKeyUse(): CommandContext['onKeyUse'] {
    return this.scene.terminal?.onKeyUse;
  }

  get switchCluster(): UserTerminal['switchCluster'] {
    return this.scene.terminal?.switchCluster;
  }

  get signal(): AbortSignal {
    return this.scene.signal;
  }

  // Commands destructure their context, so these are bound.
  readonly write = (chunk: string | Uint8Array): void => {
    if (!this.isOver) this.scene.sink.write(chunk);
  };

  readonly writeMessage = (text: string): void => {
    if (!this.isOver) this.scene.sink.writeMessage(text);
  };

  readonly writeOnce = (cluster: string, text: string): void => {
    const { writtenOnce } = this.scene;
    if (!writtenOnce.has(`${cluster} ${text}`)) this.writeMessage(text);
    writtenOnce.add(`${cluster} ${text}`);
  };

  /** One line in JSON mode; otherwise indented, for commands with `--json`. */
  readonly writeJson = (value: unknown): void => {
    const isCompact = this.scene.mode === 'json';
    this.write(`${formatJson(value, isCompact ? undefined : 2)}\n`);
  };

  /** Writes `text`, or `json` in JSON mode. */
  writeText(text: string, json: unknown): void {
    if (this.scene.mode === 'json') this.writeJson(json);
    else this.write(text);
  }

  readonly setExitCode = (code: number): void => {
    this.exitCode = code;
  };

  readonly interruptible = <T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> => {
    this.onLongWork();
    return work(this.signal);
  };

  readonly confirmCommand = async (
    backend: Backend,
    words: readonly BinaryString[],
    timeoutMs: number,
  ): Promise<void> => {
    if (!this.scene.confirmsFlush || this.isConfirmed) return;
    const question = await flushQuestion(
      { backend, consistency: 'linearizable', timeoutMs, isProbe: true, context: this },
      words,
    );
    if (question === null) return;
    this.signal.throwIfAborted();
    if (this.confirm === undefined) {
      this.awaitsRepetition = true;
      throw new UserError('CONFIRMATION_NEEDED', question, 'To confirm, enter the same line again.');
    }
    await this.confirm(question);
    this.isConfirmed = true;
  };

  get interruption(): Interruption | null {
    return interruptionOf(this.signal);
  }

  readonly withKeys: CommandContext['withKeys'] = async (backend, options, work) => {
    const { database, openKeys } = this.scene;
    const keys = await openKeys.of(backend, { ...options, database: options.database ?? database });
    const watcher = watchKeyUses(this.onKeyUse);
    const unanswered = new Set<Words>();
    keys.watcher = (call) => {
      const onReply = watcher?.(call);
      unanswered.add(call.command);
      return (reply) => {
        unanswered.delete(call.command);
        onReply?.(reply);
      };
    };
    return this.whileQuerying(
      unanswered,
      () => work(keys),
      () => openKeys.drop(keys),
    );
  };

  /** Runs `work`, which waits for the answers to `commands`. Calls `cancel` on interruption to make it fail at once. */
  async whileQuerying<T>(commands: Iterable<Words>, work: () => Promise<T>, cancel: () => void): Promise<T> {
    this.signal.throwIfAborted();
    // If the reader of the output has closed it, let a pending write finish, so that its outcome is known.
    const onAbort = (): void => {
      if (this.interruption?.isSilent !== true) cancel();
    };
    this.signal.addEventListener('abort', onAbort, { once: true });
    const look = async (): Promise<SeenLeader> =>
      asSeenBy([...commands], (await this.scene.look()) ?? NO_CLUSTER);
    try {
      return await withLeaderNews(work(), look, (sentence) => this.tellNews(sentence));
    } catch (error) {
      const isOpen = error instanceof ClientError && error.code === 'UNKNOWN_OUTCOME';
      if (this.signal.aborted && !isOpen)
        throw new InterruptedError('Interrupted; the pending command was not carried out.');
      throw error;
    } finally {
      this.signal.removeEventListener('abort', onAbort);
    }
  }

  /** A read that was sent ahead in vain waits for the leader a second time. */
  private tellNews(sentence: string): void {
    if (sentence !== this.lastNews) this.remark(sentence);
    this.lastNews = sentence;
  }

  /** Waits for `work`, but only briefly after an interruption. */
  async finish(work: Promise<unknown>): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    let onAbort = (): void => {};
    const tooLong = new Promise<never>((_, reject) => {
      const message = 'Interrupted; the command is still finishing in the background.';
      onAbort = () => {
        timer = setTimeout(() => reject(new InterruptedError(message)), ENDING_MS_MAX);
      };
    });
    if (this.signal.aborted) onAbort();
    this.signal.addEventListener('abort', onAbort, { once: true });
    try {
      await Promise.race([work, tooLong]);
    } finally {
      clearTimeout(timer);
      this.signal.removeEventListener('abort', onAbort);
    }
  }

  fail(error: unknown): void {
    const report = describeError(error);
    const interruption = report.code === 'INTERRUPTED' ? this.interruption : null;
    this.exitCode = interruption?.exitCode ?? report.exitCode;
    if (interruption?.isSilent === true) return;
    if (this.scene.mode === 'json') this.writeJson(reportToJson(report));
    else this.writeMessage(formatReport(report, (text) => this.paint('red', text)));
  }

  /** Discards all later output, since the answer is complete. */
  end(): void {
    this.isOver = true;
  }

  remark(sentence: string): void {
    if (this.scene.mode !== 'json') this.writeMessage(`${this.paint('dim', sentence)}\n`);
  }
}
