/**
 * Parses a history from NDJSON, with one event per line. The format is described in docs/reference/history-format.md. The
 * caller provides the lines, and limits their length and nesting.
 */
import type { Reply } from '../../base/resp/reply.js';
import { checkResponse } from './compiled-operation.js';
import { type HistoryCommand, HistoryError, type Operation } from './history.js';
import { type ExactTimes, HistoryClock } from './history-clock.js';
import { findModel } from './model/find-model.js';
import { objectOf, readCommand, readName, readResponse, readTime, shown } from './read-json.js';

export interface ParsedHistory {
  /** In the order of invocation, without failed operations. */
  readonly operations: readonly Operation[];
  /** The number of operations that had no effect. */
  readonly failed: number;
  /** The number of operations without a final event. Their outcome is unknown. */
  readonly unanswered: number;
}

type Outcome = 'open' | 'ok' | 'fail' | 'unknown';

interface Recorded {
  readonly client: string;
  readonly command: HistoryCommand;
  readonly invoked: number;
  readonly line: number;
  outcome: Outcome;
  completed: number | null;
  response: Reply;
  /** The line of its final event, or 0. */
  endLine: number;
}

export const EVENT_FIELDS = ['type', 'id', 'client', 'time', 'command', 'commands', 'response'];
const TYPES = '"invoke", "ok", "fail" and "unknown" (or "info")';

/** An upper estimate of the memory for an operation, here and in the check, in addition to its line. */
const OPERATION_BYTES = 700;
const CHARACTER_BYTES = 2;

export class HistoryParser {
  private readonly byId = new Map<string, Recorded>();
  private readonly openByClient = new Map<string, Recorded>();
  private lines = 0;
  private readonly clock = new HistoryClock();
  private bytes = 0;

  /** The number of lines read so far. */
  get lineCount(): number {
    return this.lines;
  }

  get exactTimes(): ExactTimes {
    return this.clock.exactTimes;
  }

  /** An estimate of the memory that the history needs until it is checked. */
  get memoryBytes(): number {
    return this.bytes;
  }

  /**
   * Reads a line, given without its line break. Blank lines are counted and ignored. `isWhole` is false if
   * the file ended without a line break. Throws `HistoryError` with the line number.
   */
  read(line: string, isWhole = true): void {
    this.lines += 1;
    const text = line.trim();
    if (text === '') return;
    let event: unknown;
    try {
      event = parseJson(text, isWhole);
      this.readEvent(event, text);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      throw new HistoryError(`Line ${this.lines}: ${error.message}`, error.hint, event);
    }
    this.bytes += CHARACTER_BYTES * line.length;
  }

  /** Throws `HistoryError` if there were no events. */
  finish(): ParsedHistory {
    if (this.byId.size === 0) {
      throw new HistoryError(
        'The history is empty.',
        'Write one event per line, as "conclave check --help" describes.',
      );
    }
    const recorded = [...this.byId.values()];
    const operations = recorded.flatMap(
      ({ outcome, client, command, invoked, completed, response }): Operation[] =>
        outcome === 'fail' ? [] : [{ client, command, invoked, completed, response }],
    );
    const unanswered = recorded.filter(({ outcome }) => outcome === 'open').length;
    return { operations, failed: recorded.length - operations.length, unanswered };
  }

  private readEvent(value: unknown, line: string): void {
    const event = objectOf(value);
    if (event === null) {
      throw new HistoryError(
        `Expected an event, got ${shown(value)}.`,
        'Write each event as a JSON object on a separate line.',
      );
    }
    const type = typeof event.type === 'string' ? event.type.trim().toLowerCase() : event.type;
    if (type !== 'invoke' && type !== 'ok' && type !== 'fail' && type !== 'info' && type !== 'unknown') {
      throw new HistoryError(`Invalid "type": ${shown(type)}.`, `Event types: ${TYPES}.`);
    }
    const id = readName(event, 'id');
    const time = this.clock.advance(readTime(event), line);
    if (type === 'invoke') {
      this.invoke(id, readName(event, 'client'), readCommand(event), time);
      return;
    }
    const operation = this.end(id, type);
    if (type !== 'ok') {
      operation.outcome = type === 'fail' ? 'fail' : 'unknown';
      return;
    }
    if (event.response === undefined) {
      throw new HistoryError(
        'An "ok" event needs a "response".',
        'Write the reply of the command, or null for nil.',
      );
    }
    operation.response = readResponse(event.response);
    checkResponse(operation.response);
    operation.outcome = 'ok';
    operation.completed = time;
  }

  private invoke(id: string, client: string, command: HistoryCommand, time: number): void {
    const same = this.byId.get(id);
    if (same !== undefined) {
      throw new HistoryError(
        `Duplicate id ${shown(id)}: already used on line ${same.line}.`,
        'Give each operation a unique id.',
      );
    }
    const open = this.openByClient.get(client);
    if (open !== undefined) {
      throw new HistoryError(
        `Client ${shown(client)} already has an open operation, invoked on line ${open.line}.`,
        'End that one first, with "unknown" if it got no reply, or use one client name per connection.',
      );
    }
    for (const words of command.kind === 'single' ? [command.words] : command.commands) findModel(words);
    const recorded: Recorded = {
      client,
      command,
      invoked: time,
      line: this.lines,
      outcome: 'open',
      completed: null,
      response: null,
      endLine: 0,
    };
    this.byId.set(id, recorded);
    this.openByClient.set(client, recorded);
    this.bytes += OPERATION_BYTES;
  }

  private end(id: string, type: string): Recorded {
    const operation = this.byId.get(id);
    if (operation === undefined) {
      throw new HistoryError(
        `Unknown id ${shown(id)} in an event of type "${type}".`,
        'Write the "invoke" event of an operation first, with the same id.',
      );
    }
    if (operation.endLine !== 0) {
      throw new HistoryError(
        `Operation ${shown(id)} already ended on line ${operation.endLine}.`,
        'Write one final event per operation, with the latest known outcome.',
      );
    }
    operation.endLine = this.lines;
    this.openByClient.delete(operation.client);
    return operation;
  }
}

function parseJson(line: string, isWhole: boolean): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw isWhole
      ? new HistoryError(
          `${shown(line)} is not JSON.`,
          'Write each event as a JSON object on a separate line.',
        )
      : new HistoryError(
          `The file ends in the middle of a line: ${shown(line)}.`,
          'Remove that line (the outcome of its operation is then unknown), or record the history again.',
        );
  }
}
