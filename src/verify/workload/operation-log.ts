/** Records what clients send and what they get back. */
import type { ErrorReply, Reply } from '../../base/resp/reply.js';
import type { HistoryCommand, Operation } from '../check/history.js';

/** `refused`: certainly without effect. `unknown`: it may have taken effect, now or later. */
export type Outcome = 'acknowledged' | 'refused' | 'unknown';

/** All times are in milliseconds since the start of the run. */
export interface RunOperation {
  readonly client: string;
  /** The node that the client was connected to. */
  readonly node: string;
  readonly command: HistoryCommand;
  readonly invokedMs: number;
  /** When the client got an answer or gave up. */
  readonly endedMs: number;
  readonly outcome: Outcome;
  /** The answer; for a refusal its error. Null if there was none. */
  readonly response: Reply;
}

export interface Answer extends Pick<RunOperation, 'outcome' | 'response'> {
  /** If the response is an error, the same for a person. */
  readonly error?: Error;
  /** Set if the node failed the request, by this reply or by closing the connection, which may leave a write `in doubt`. */
  readonly failure?: ErrorReply | 'closed' | 'in doubt' | undefined;
}

export interface Request {
  readonly command: HistoryCommand;
  ended?(answer: Answer, node: string): void;
}

export function single(...words: readonly string[]): HistoryCommand {
  return { kind: 'single', words };
}

/** An operation that has not ended yet. */
export interface OpenOperation extends Pick<RunOperation, 'client' | 'node' | 'command' | 'invokedMs'> {
  /** Counts up from 1. */
  readonly id: number;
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
    private readonly observer?: OperationObserver,
  ) {}

  get tally(): Readonly<Record<Outcome, number>> {
    return this.counts;
  }

  begin(client: string, node: string, command: HistoryCommand): OpenOperation {
    this.invoked += 1;
    const operation = { id: this.invoked, client, node, command, invokedMs: this.nowMs() };
    this.observer?.invoked(operation);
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
    this.observer?.ended(operation, result);
  }
}

/** Without the operations that had no effect. */
export function historyOf(operations: readonly RunOperation[]): readonly Operation[] {
  return operations.flatMap(({ client, command, endedMs, invokedMs, outcome, response }) => {
    if (outcome === 'refused') return [];
    const completed = outcome === 'unknown' ? null : endedMs;
    return [{ client, command, invoked: invokedMs, completed, response }];
  });
}
