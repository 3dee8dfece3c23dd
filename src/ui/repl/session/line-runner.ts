/** Runs the lines of a session. */

import { InterruptedError } from '../../../base/errors/interrupted.js';
import { attempt } from '../../../base/errors/user-error.js';
import { blockingMsOf } from '../../../base/resp/blocking-time.js';
import type { BinaryString, Reply, Words } from '../../../base/resp/reply.js';
import { seconds } from '../../../base/text/figures.js';
import { toPrintable } from '../../../base/text/printable.js';
import { replyToJson, withLines } from '../../../base/text/reply-text.js';
import { type Backend, resolveOne } from '../../../cluster/api/backend.js';
import { ClientError } from '../../../cluster/api/client-error.js';
import { isFollowed, nameOf } from '../../../cluster/api/connection-commands.js';
import { type KeyUse, keyUseOf } from '../../../cluster/api/key-use.js';
import type { Access } from '../../cli/cluster-access.js';
import type { LastDiffs } from '../../cli/command-context.js';
import { replyTable } from '../../cli/keys/collection-table.js';
import { followReplies } from '../../cli/keys/follow-replies.js';
import { keyNotFound } from '../../cli/keys/key-operations.js';
import { stringToJson, writeString } from '../../cli/keys/string-value.js';
import { lookForLeader } from '../prompt/leader-watch.js';
import { answerFileBefore } from './answer-file.js';
import type { AnsweredLine, ArrivedLines, ReadLine } from './arrived-lines.js';
import { Capture } from './capture.js';
import { changeSetting } from './change-setting.js';
import { type ClusterChange, clusterChangeOf } from './cluster-change.js';
import { describeHelp } from './help.js';
import { interpret, isOnKeys, type Request, type Understood } from './interpret.js';
import { OpenKeys } from './open-keys.js';
import { PagedSink } from './paged-sink.js';
import { parseLine } from './parse-line.js';
import { plainGetKey, readAhead, readOf } from './read-ahead.js';
import { RedisLine, type Route } from './redis-line.js';
import { formatRedisReply } from './redis-reply-text.js';
import { Run, type Sink, type UserTerminal } from './run.js';
import type { SessionOptions } from './session-options.js';
import { flagsOf, type Timer } from './settings.js';
import { otherMeaning, RESET_REMARK } from './shared-names.js';
import { explainUnknownCommand } from './unknown-command.js';
import type { Verbs } from './verbs.js';

/** These can be interrupted, but they end by themselves. */
const FINITE_VERBS = ['scan', 'get', 'diff', 'revisions'];
/** These print their newest line last, and that is what people look for. */
const CHRONOLOGICAL_VERBS = ['logs', 'events'];

export interface RunOptions {
  /** Receives the output as it is written; without a sink, the answer contains it. */
  readonly sink?: Sink;
  readonly signal?: AbortSignal;
  readonly terminal?: UserTerminal;
  /** The lines of a script that have arrived with this one. Each of them must be run, in their order. */
  readonly arrived?: ArrivedLines | undefined;
}

/** The result of a line. */
export interface Answer {
  /** The exit code is 0. */
  readonly ok: boolean;
  /** The same as for a separate command: 0, 1, 2 or 130. */
  readonly exitCode: number;
  /** Answers and messages in order; empty if a sink received them. */
  readonly output: string;
  /** The line was a command to leave. */
  readonly leaves: boolean;
}

export class LineRunner {
  readonly redis = new RedisLine();
  private readonly openKeys = new OpenKeys();
  private readonly lastDiffs: LastDiffs = { startedMs: Date.now(), revisions: new Map() };
  private readonly writtenOnce = new Set<string>();
  /** The first write of the open transaction. */
  private queuedWrite: KeyUse | null = null;
  /** The previous line, if repeating it confirms it. */
  private unconfirmed: string | null = null;

  constructor(
    private readonly options: SessionOptions,
    private readonly verbs: Verbs,
  ) {}

  async run(line: string, { arrived, sink, signal, terminal }: RunOptions): Promise<Answer> {
    const capture = new Capture();
    const { settings } = this.options;
    const startedMs = performance.now();
    const paged = new PagedSink(sink ?? capture);
    const run = this.begin(paged, signal ?? new AbortController().signal, terminal);
    run.isConfirmed = line === this.unconfirmed;
    let request: Request | null = null;
    let change: ClusterChange | null = null;
    try {
      let answered = arrived?.take(line);
      const understood = answered ? { request: answered.request, repetitions: 1 } : this.understand(line);
      request = understood.request;
      const { repetitions } = understood;
      if (answered === undefined && repetitions === 1 && arrived?.mayReadAhead && !run.signal.aborted)
        answered = await this.readAhead(run, { line, request }, arrived);
      if (request.kind === 'clear') sink?.clear?.();
      if (request.kind === 'verb' && CHRONOLOGICAL_VERBS.includes(request.entry.name)) sink?.showEnd?.();
      if (
        terminal !== undefined &&
        settings.pager === 'on' &&
        run.showsTables &&
        repetitions === 1 &&
        isPageable(request)
      )
        paged.hold();
      // What goes on until Ctrl-C must be seen as it comes.
      if (request.kind !== 'verb' || !FINITE_VERBS.includes(request.entry.name))
        run.onLongWork = () => paged.release();
      if (request.kind === 'verb')
        change = clusterChangeOf(request.entry.name, request.argv, settings.cluster);
      if (change !== null) terminal?.onClusterChange?.(change);
      for (let left = repetitions; left > 0 && run.exitCode === 0 && !run.signal.aborted; left -= 1) {
        if (answered === undefined) await this.timed(run, request, arrived);
        else this.showRead(run, answered);
      }
    } catch (error) {
      run.fail(error);
    }
    if (change !== null && run.exitCode !== 0 && !run.signal.aborted)
      terminal?.onClusterChange?.({ ...change, hasFailed: true });
    const notice = this.redis.takeLossNotice();
    if (notice !== null) run.remark(notice);
    run.end();
    arrived?.noteEnd(request, run.exitCode === 0, performance.now() - startedMs);
    this.unconfirmed = run.awaitsRepetition ? line : null;
    if (terminal !== undefined && !run.signal.aborted) await paged.page(terminal);
    paged.release();
    const leaves = request?.kind === 'leave';
    return { ok: run.exitCode === 0, exitCode: run.exitCode, output: capture.text, leaves };
  }

  /** For completion, which queries the cluster independently of the lines and prints nothing. */
  accessFor(signal: AbortSignal): Access {
    return this.access(this.begin(new Capture(), signal));
  }

  close(): void {
    this.openKeys.close();
    this.redis.disconnect();
  }

  private begin(sink: Sink, signal: AbortSignal, terminal?: UserTerminal): Run {
    const { clusters, settings, isColoured, isScript = false, isShown, progressStream } = this.options;
    return new Run({
      clusters,
      sink: answerFileBefore(sink, settings),
      answerFile: settings.output,
      mode: settings.mode,
      terminal,
      isPretty: settings.pretty === 'on',
      confirmsFlush: settings['confirm-flush'] === 'on',
      isColoured: isColoured && settings.output === null,
      isShown: isShown && settings.output === null,
      isScript,
      progressStream,
      signal,
      openKeys: this.openKeys,
      database: this.redis.database,
      lastDiffs: this.lastDiffs,
      writtenOnce: this.writtenOnce,
      look: () => lookForLeader(clusters, settings.cluster),
    });
  }

  /** Throws usage errors. */
  private understand(line: string): Understood {
    const { isScript, settings } = this.options;
    const { namesProgram, repetitions, words } = parseLine(
      line,
      this.verbs,
      !isScript && settings.mode !== 'json',
    );
    const request = interpret(words, this.verbs, this.redis.inTransaction, { isScript, namesProgram });
    return { request, repetitions };
  }

  private async timed(run: Run, request: Request, arrived: ArrivedLines | undefined): Promise<void> {
    await run.loadFormats();
    const startedMs = performance.now();
    await run.finish(this.carryOut(run, request, arrived));
    const isTimed = request.kind === 'verb' || request.kind === 'redis';
    if (!isTimed || run.hasWaitedForUser || run.signal.aborted) return;
    const text = elapsedText(performance.now() - startedMs, this.options.settings.timer);
    if (text !== null) run.remark(text);
  }

  /** Those that fit the cluster of the session as it is now. */
  suggestedVerbs(): Verbs {
    const { clusters, settings } = this.options;
    return this.verbs.fitting(attempt(() => clusters.find(settings.cluster)) ?? null);
  }

  /** Undefined if the line has to run alone. */
  private async readAhead(
    run: Run,
    first: ReadLine,
    arrived: ArrivedLines,
  ): Promise<AnsweredLine | undefined> {
    const { at, timer } = this.options.settings;
    if (readOf(first.request) === null || timer !== 'off' || run.showsTables || !this.redis.isPlain)
      return undefined;
    const backend = await this.wake(arrived);
    // A selector such as `random` chooses anew for each line.
    if (backend === undefined || (at !== null && !backend.nodes.some(({ id }) => id === at)))
      return undefined;
    run.wokenBackend = backend;
    const route = await this.route(run);
    const ask = (words: Words): Promise<Reply> => this.send(run, route, words);
    const understand = (line: string): Understood => this.understand(line);
    arrived.keep(await readAhead(first, arrived, { ask, run, redis: this.redis, route, understand }));
    return arrived.take(first.line);
  }

  private showRead(run: Run, { reply, request }: AnsweredLine): void {
    const key = plainGetKey(request);
    if (key === null) this.show(run, withLines(readOf(request) ?? [], reply));
    else if (typeof reply !== 'string') throw keyNotFound(key);
    else if (this.options.settings.mode === 'json') run.writeJson(stringToJson(key, reply));
    else writeString(run, reply, toPrintable);
  }

  /** Returns the cluster if the lines of a script share it. One that cannot be opened is left to the command, which may name another. */
  private async wake(arrived: ArrivedLines | undefined): Promise<Backend | undefined> {
    const { clusters, settings, wake } = this.options;
    const known = arrived?.backend;
    if (known !== undefined) return known;
    await wake?.(settings.cluster);
    if (arrived !== undefined) arrived.backend = attempt(() => clusters.open(settings.cluster));
    return arrived?.backend;
  }

  private async carryOut(run: Run, request: Request, arrived: ArrivedLines | undefined): Promise<void> {
    const { settings, table } = this.options;
    if (isOnKeys(request)) run.wokenBackend = await this.wake(arrived);
    switch (request.kind) {
      case 'nothing':
      case 'leave':
      case 'clear':
        return;
      case 'help':
        return describeHelp(run, request.about, this.verbs, this.suggestedVerbs(), table);
      case 'setting':
        return changeSetting(run, request, this.options, this.redis);
      case 'verb': {
        const { entry, argv } = request;
        const remark = otherMeaning(entry, argv);
        if (remark !== null) run.remark(remark);
        run.presetFlags = flagsOf(settings, entry, argv);
        await table.run(entry.name, [...run.presetFlags, ...argv], run);
        return;
      }
      case 'redis':
        if (run.confirm !== undefined && request.words.length === 1 && request.words[0] === 'reset')
          run.remark(RESET_REMARK);
        return this.askRedis(run, request.words);
    }
  }

  private async askRedis(run: Run, words: readonly BinaryString[]): Promise<void> {
    const route = this.redis.boundTo ?? (await this.route(run));
    if (isFollowed(words) && !this.redis.inTransaction) return this.follow(run, route, words);
    await run.confirmCommand(route.backend, words, route.options.timeoutMs);
    this.reportKeyUse(run, words);
    const reply = await this.send(run, route, words);
    const table = run.showsTables ? replyTable(words, reply, run.formatValue) : null;
    if (table === null) this.show(run, withLines(words, reply));
    else run.write(table);
  }

  private send(run: Run, route: Route, words: Words): Promise<Reply> {
    const startedMs = performance.now();
    return run
      .whileQuerying(
        [words],
        () => this.redis.call(route, words),
        () => this.redis.disconnect(),
      )
      .catch(async (error: unknown) => {
        if (run.signal.aborted && error instanceof ClientError && blockingMsOf(words) > 0) {
          throw new InterruptedError(
            'Interrupted; an element that arrived at this very moment may have been taken.',
          );
        }
        const { backend, options } = route;
        const explained = await backend.explain(error, options.nodes, performance.now() - startedMs);
        throw explainUnknownCommand(explained, words, this.verbs);
      });
  }

  /** The writes of a transaction enter the log together, with EXEC. */
  private reportKeyUse({ onKeyUse }: Run, words: readonly BinaryString[]): void {
    if (onKeyUse === undefined) return;
    const use = keyUseOf(words);
    if (!this.redis.inTransaction) {
      this.queuedWrite = null;
      if (use !== null) onKeyUse(use);
    } else if (nameOf(words) === 'EXEC' && this.queuedWrite !== null) onKeyUse(this.queuedWrite);
    else if (use?.kind === 'write') this.queuedWrite ??= use;
  }

  private follow(run: Run, { backend, options }: Route, words: readonly BinaryString[]): Promise<void> {
    const listener = {
      signal: run.signal,
      show: (reply: Reply) => this.show(run, reply),
      remark: (sentence: string) => run.remark(sentence),
    };
    return run.withKeys(backend, options, (keys) => followReplies(keys, words, listener));
  }

  private show(run: Run, reply: Reply): void {
    const { mode } = this.options.settings;
    if (mode === 'json') run.writeJson({ reply: replyToJson(reply) });
    else run.write(formatRedisReply(reply, mode, run.formatValue));
  }

  private async route(run: Run): Promise<Route> {
    const { at, backend, consistency, timeoutMs } = this.access(run);
    const nodes = at === undefined ? null : [await resolveOne(backend, at, timeoutMs)];
    return { backend, options: { nodes, consistency, timeoutMs, joinsApplication: true } };
  }

  private access(run: Run): Access {
    const { clusters, settings, timeoutMs } = this.options;
    const { cluster, at, consistency, timeout } = settings;
    return {
      backend: run.wokenBackend ?? clusters.open(cluster),
      at: at ?? undefined,
      consistency,
      timeoutMs: timeout ?? timeoutMs,
      context: run,
    };
  }
}

function isPageable(request: Request): boolean {
  if (request.kind === 'verb') return !request.argv.includes('--json');
  return request.kind === 'redis' ? !isFollowed(request.words) : request.kind === 'help';
}

const SLOW_MS = 500;

/** Formats how long a command took, if the user wants to see it. */
function elapsedText(ms: number, timer: Timer): string | null {
  if (timer === 'off' || (timer === 'auto' && ms <= SLOW_MS)) return null;
  return ms < 1000 ? `(${ms.toFixed(timer === 'on' && ms < 100 ? 1 : 0)} ms)` : `(${seconds(ms, 2)})`;
}
