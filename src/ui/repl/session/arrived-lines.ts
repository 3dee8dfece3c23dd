/**
 * Lines of a script that have arrived together. None of them can depend on the answer to another, nor on what its sender has done in
 * between. So they share one look at the cluster's files, and consecutive reads share a round trip. They still run one by one.
 */

import type { Reply } from '../../../base/resp/reply.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { isOnKeys, type Request } from './interpret.js';

/** Lines that are slow notice soon enough what others do to the cluster. */
const OPENED_MS_MAX = 100;

/** A pipeline that fails has cost time. After a line that took this long, the next one probably would. */
const QUICK_LINE_MS_MAX = 250;

export interface ReadLine {
  readonly line: string;
  readonly request: Request;
}

export interface AnsweredLine extends ReadLine {
  readonly reply: Reply;
}

interface Opened {
  readonly backend: Backend;
  readonly atMs: number;
  hasOperations?: boolean;
}

export class ArrivedLines {
  private opened: Opened | null = null;
  /** The next line is the last one. */
  private answered: AnsweredLine[] = [];
  private wasQuick = true;

  /** `later` gives the lines after the one that runs. */
  constructor(readonly later: () => Iterable<string>) {}

  /** The cluster that an earlier line has woken and opened; undefined if that has to be done again. */
  get backend(): Backend | undefined {
    const { opened } = this;
    return opened !== null && performance.now() - opened.atMs < OPENED_MS_MAX ? opened.backend : undefined;
  }

  set backend(backend: Backend | undefined) {
    this.opened = backend === undefined ? null : { backend, atMs: performance.now() };
  }

  /** Whether `backend` is open and has no unfinished operation, such as a rewind. */
  get isSettled(): boolean {
    const { opened } = this;
    if (opened === null) return false;
    opened.hasOperations ??= opened.backend.operations.length > 0;
    return !opened.hasOperations;
  }

  /** Whether the next command has its reply already. */
  get isAhead(): boolean {
    return this.answered.length > 0;
  }

  get mayReadAhead(): boolean {
    return !this.isAhead && this.wasQuick;
  }

  keep(lines: readonly AnsweredLine[]): void {
    this.answered = lines.toReversed();
  }

  /** Undefined unless the line has been sent ahead. */
  take(line: string): AnsweredLine | undefined {
    return this.answered.at(-1)?.line === line ? this.answered.pop() : undefined;
  }

  /** Call it after each line. Any other than a command on keys may have changed the cluster, or chosen another. */
  noteEnd(request: Request | null, isOk: boolean, tookMs: number): void {
    if (request?.kind === 'nothing') return;
    if (!isOk || request === null || !isOnKeys(request)) this.opened = null;
    this.wasQuick = tookMs < QUICK_LINE_MS_MAX;
  }
}
