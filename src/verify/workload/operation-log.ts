/** Records what clients send and what they get back. */
import type { HistoryCommand } from '../check/history.js';
import type { RunOperation } from '../torture/run.js';
import type { Answer } from './clients/roaming-client.js';

/** An operation that has not ended yet. */
export interface OpenOperation {
  /** Counts up from 1. */
  readonly id: number;
  readonly client: string;
  readonly node: string;
  readonly command: HistoryCommand;
  readonly invokedMs: number;
}

export interface OperationObserver {
  invoked(operation: OpenOperation): void;
  ended(operation: OpenOperation, result: RunOperation): void;
}

export class OperationLog {
  /** In the order in which they ended. */
  readonly operations: RunOperation[] = [];
  private readonly counts = { acknowledged: 0, refused: 0, unknown: 0 };
  private invoked = 0;

  constructor(
    /** Milliseconds since the start of the run. */
    private readonly nowMs: () => number,
    private readonly observer: OperationObserver,
  ) {}

  get tally(): Readonly<Record<RunOperation['outcome'], number>> {
    return this.counts;
  }

  begin(client: string, node: string, command: HistoryCommand): OpenOperation {
    this.invoked += 1;
    const operation = { id: this.invoked, client, node, command, invokedMs: this.nowMs() };
    this.observer.invoked(operation);
    return operation;
  }

  end(operation: OpenOperation, { outcome, response }: Answer): void {
    const { client, command, invokedMs, node } = operation;
    const result: RunOperation = {
      client,
      node,
      command,
      invokedMs,
      endedMs: this.nowMs(),
      outcome,
      response,
    };
    this.counts[outcome] += 1;
    this.operations.push(result);
    this.observer.ended(operation, result);
  }
}
