/** Reads the folder of a run, also of one that was killed before its end. */
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { HistoryError } from '../../check/history.js';
import { objectOf, readCommand, readResponse, readTime } from '../../check/read-json.js';
import { checkFormat } from '../../terminal/input/file-format.js';
import { readFailure } from '../../terminal/input/read-failure.js';
import { quoted } from '../../terminal/input/wrong-value.js';
import { systemErrorCode, type UserError, usageError } from '../../terminal/user-error.js';
import type { ClusterEvent } from '../../trace/events.js';
import type { OpenOperation } from '../load/operation-log.js';
import type { FaultPeriod, Finding, Outcome, RecordedRun, RunOperation } from '../run.js';
import { TYPES } from './history-lines.js';
import { EVENTS_FILE, FAULTS_FILE, HISTORY_FILE, RESULT_FILE, type SavedResult } from './run-folder.js';

/** These findings cannot be derived from the other files. */
const OBSERVED: readonly Finding['type'][] = ['replicas differ', 'no recovery', 'node lost'];

/** Throws a usage error if `path` is not the folder of a run. */
export async function readRun(path: string): Promise<RecordedRun> {
  const result = await readResult(path);
  checkFormat('run', join(path, RESULT_FILE), result, 'usage');
  const { engine, incomplete, nodes, seed, startedAt } = result;
  const [history, faults, events] = await Promise.all([
    readHistory(join(path, HISTORY_FILE)),
    listOf<FaultPeriod>(valuesIn(join(path, FAULTS_FILE))),
    listOf<ClusterEvent>(valuesIn(join(path, EVENTS_FILE))),
  ]);
  const endedMs = result.endedMs ?? history.endedMs;
  return {
    ...{ engine, nodes, seed, startedAt, incomplete, endedMs },
    healedMs: result.healedMs ?? endedMs,
    operations: history.operations,
    faults: faults.toSorted((one, other) => one.fromMs - other.fromMs),
    firstLeader: result.leaders.find(({ fromMs }) => fromMs === 0) ?? null,
    events,
    observed: result.findings.filter((finding): finding is Finding => OBSERVED.includes(finding.type)),
  };
}

async function readResult(path: string): Promise<SavedResult> {
  try {
    return JSON.parse(await readFile(join(path, RESULT_FILE), 'utf8'));
  } catch (error) {
    if (systemErrorCode(error) === null && !(error instanceof SyntaxError)) throw error;
    throw notARun(path);
  }
}

export function notARun(path: string): UserError {
  return usageError(
    'NOT_A_RUN',
    `${quoted(path)} is not the report of a torture run: it has no valid ${RESULT_FILE}.`,
    'Give a folder such as runs/2026-01-15T09-30-00, or leave it out for the latest run.',
  );
}

interface History {
  readonly operations: readonly RunOperation[];
  /** The time of the last line. */
  readonly endedMs: number;
}

async function readHistory(file: string): Promise<History> {
  const outcomes = new Map<unknown, Outcome>(
    Object.entries(TYPES).map(([outcome, type]) => [type, outcome as Outcome]),
  );
  const open = new Map<unknown, Omit<OpenOperation, 'id'>>();
  const operations: RunOperation[] = [];
  let endedMs = 0;
  const readEvent = (value: unknown): void => {
    const event = objectOf(value) ?? {};
    const { client, id, node, type } = event;
    endedMs = readTime(event);
    if (type === 'invoke') {
      const command = readCommand(event);
      open.set(id, { client: String(client), node: String(node), command, invokedMs: endedMs });
      return;
    }
    const [operation, outcome] = [open.get(id), outcomes.get(type)];
    if (operation === undefined || outcome === undefined)
      throw new HistoryError('Unknown operation or type.', '');
    open.delete(id);
    operations.push({ ...operation, endedMs, outcome, response: readResponse(event.response) });
  };
  let lines = 0;
  for await (const value of valuesIn(file)) {
    lines += 1;
    try {
      readEvent(value);
    } catch (error) {
      throw error instanceof HistoryError ? damaged(file, lines) : error;
    }
  }
  const unanswered = [...open.values()].map(
    (operation): RunOperation => ({ ...operation, endedMs, outcome: 'unknown', response: null }),
  );
  return { operations: [...operations, ...unanswered], endedMs };
}

/** The lines of a file. A killed program may have left only a part of the last one, which is ignored. */
async function* valuesIn(file: string): AsyncIterable<unknown> {
  let lines = 0;
  let isDamaged = false;
  for await (const line of linesOf(file)) {
    if (isDamaged) throw damaged(file, lines);
    lines += 1;
    const value = parsed(line);
    if (value === undefined) isDamaged = true;
    else yield value;
  }
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

/** The values must have been written as `Value`. */
async function listOf<Value>(values: AsyncIterable<unknown>): Promise<readonly Value[]> {
  const list: Value[] = [];
  for await (const value of values) list.push(value as Value);
  return list;
}

async function* linesOf(file: string): AsyncIterable<string> {
  try {
    const handle = await open(file);
    yield* handle.readLines();
  } catch (error) {
    throw readFailure(error, file, 'DAMAGED_RUN', 'Run the torture again.');
  }
}

function damaged(file: string, line: number): Error {
  return usageError('DAMAGED_RUN', `${file} is damaged in line ${line}.`);
}
