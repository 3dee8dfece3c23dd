/**
 * A REPL without a terminal: lines in, answers out. It uses neither standard input nor output, so the prompt,
 * batches and the command line of the dashboard can share it.
 */

import type { Completion } from '../prompt/candidates.js';
import { completeLine } from '../prompt/complete.js';
import { hintFor } from '../prompt/hint.js';
import { LeaderWatch, lookForLeader } from '../prompt/leader-watch.js';
import { lookUpNames, searchOn } from '../prompt/lookups.js';
import type { NameSearch } from '../prompt/name-search.js';
import { leaderlessShards, type SeenLeader } from './leader-news.js';
import { type Answer, LineRunner, type RunOptions } from './line-runner.js';
import { type Quoting, quotingOf } from './parse-line.js';
import type { SessionOptions } from './session-options.js';
import type { SettingValues } from './settings.js';
import { Verbs } from './verbs.js';

/** What the prompt shows. The leader is that of the last poll. */
export interface PromptFacts extends Omit<SeenLeader, 'sharding' | 'shards'> {
  readonly cluster: string;
  /** Whether the cluster exists, as of the last poll. */
  readonly exists: boolean;
  /** Present while the first answers of the cluster are awaited: `exists` says nothing yet. */
  readonly isPending?: true;
  /** Present if the cluster has shards: their number, and how many had no leader at the last poll. */
  readonly shards?: { readonly all: number; readonly leaderless: number };
  /** The database chosen with SELECT; 0 by default. */
  readonly database: number;
  /** Between MULTI and EXEC. */
  readonly inTransaction: boolean;
  /** Present if this state was lost with a connection, so that EXEC will fail. */
  readonly lost?: 'WATCH' | 'MULTI';
}

export interface ReplSession {
  readonly settings: Readonly<SettingValues>;
  /** Returns at once; `refresh` updates it. */
  prompt(): PromptFacts;
  /** Queries the leader. Never rejects. */
  refresh(): Promise<void>;
  /** Polls once a second until `close`, and calls `onChange` when the prompt has changed. */
  watchPrompt(onChange: () => void): void;
  /**
   * Runs one line, with its repetitions. Never rejects: errors are part of the answer. Lines run one after
   * the other, even if called concurrently. Aborting `signal` interrupts the command.
   */
  run(line: string, options?: RunOptions): Promise<Answer>;
  /** Candidates for the word before `cursor`, an index into `line`. Never rejects. */
  complete(line: string, cursor: number): Promise<Completion>;
  /** What may follow, such as ` KEY VALUE [--ttl TIME]`; null if there is nothing to show. */
  hint(line: string, cursor: number): string | null;
  /** Whether the line ends within a quote, and so continues. */
  quoting(line: string): Quoting;
  /** Whether MULTI or WATCH is open, even if its connection is lost. */
  hasTransaction(): boolean;
  /** Closes all connections. Nothing can be run afterwards. */
  close(): void;
}

export function openSession(options: SessionOptions): ReplSession {
  return new Session(options);
}

class Session implements ReplSession {
  readonly settings: SettingValues;
  private readonly verbs: Verbs;
  private readonly runner: LineRunner;
  private readonly watch: LeaderWatch;
  private readonly search: NameSearch;
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: SessionOptions) {
    this.settings = options.settings;
    this.verbs = new Verbs(options.table);
    this.runner = new LineRunner(options, this.verbs);
    this.search = searchOn(this.runner);
    this.watch = new LeaderWatch(() => lookForLeader(options.clusters, this.settings.cluster));
  }

  prompt(): PromptFacts {
    const { seen } = this.watch;
    const { inTransaction, database, lost } = this.runner.redis;
    return {
      cluster: this.settings.cluster,
      exists: seen !== null,
      ...(seen === null && this.watch.isLooking && { isPending: true }),
      engine: seen?.engine ?? null,
      quorum: seen?.quorum ?? false,
      leader: seen?.leader ?? null,
      ...(seen?.leaderUnknown && { leaderUnknown: true }),
      term: seen?.term ?? null,
      ...(seen?.sharding && {
        shards: { all: seen.sharding.shards, leaderless: leaderlessShards(seen).length },
      }),
      database,
      inTransaction,
      ...(lost !== null && { lost }),
    };
  }

  refresh(): Promise<void> {
    return this.watch.refresh();
  }

  watchPrompt(onChange: () => void): void {
    this.watch.start(onChange);
  }

  run(line: string, options: RunOptions = {}): Promise<Answer> {
    // The line may change keys, or choose another cluster or database.
    this.search.forget();
    const answer = this.last.then(() => this.runner.run(line, options));
    this.last = answer;
    return answer;
  }

  complete(line: string, cursor: number): Promise<Completion> {
    const { clusters } = this.options;
    return completeLine(line.slice(0, cursor), this.runner.suggestedVerbs(), {
      ...lookUpNames(clusters, this.settings),
      names: (query) => this.search.find(query),
    });
  }

  hint(line: string, cursor: number): string | null {
    return cursor === line.length ? hintFor(line, this.runner.suggestedVerbs()) : null;
  }

  quoting(line: string): Quoting {
    return quotingOf(line, this.verbs);
  }

  hasTransaction(): boolean {
    const { boundTo, inTransaction, lost } = this.runner.redis;
    return inTransaction || (boundTo ?? lost) !== null;
  }

  close(): void {
    this.watch.stop();
    this.search.forget();
    this.runner.close();
  }
}
