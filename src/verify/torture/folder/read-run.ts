/** Reads the folder of a run, also of one that was killed before its end. */

import { createReadStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { type UserError, usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseJson } from '../../../base/input/json-file.js';
import { parseOwnJson } from '../../../base/input/json-limits.js';
import { splitLines } from '../../../base/input/lines.js';
import { readFailure } from '../../../base/input/read-failure.js';
import { checkShape, fields } from '../../../base/input/schema.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { REQUEST_BYTES_MAX } from '../../../base/resp/limits.js';
import { toText } from '../../../base/text/binary-text.js';
import { ENGINE_NAMES } from '../../../contracts/report/engines.js';
import { SHARDS_MAX } from '../../../contracts/shards/slots.js';
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { HistoryError } from '../../check/history.js';
import { objectOf, readCommand, readResponse, readTime } from '../../check/read-json.js';
import type { OpenOperation } from '../../workload/operation-log.js';
import { COORDINATION_RECORD } from '../coordination/records.js';
import { type Finding, modeIn, type Outcome, type RecordedRun, type RunOperation, zonesIn } from '../run.js';
import { TYPES } from './history-lines.js';
import { COORDINATION_FILE, EVENTS_FILE, FAULTS_FILE, HISTORY_FILE, RESULT_FILE } from './run-folder.js';

/** These findings cannot be derived from the other files. */
const OBSERVED: readonly string[] = [
  'replicas differ',
  'no recovery',
  'node lost',
  'wrong message',
  'wrong order',
  'request failed',
  'reply lost',
];

const RUN_AGAIN = 'Run the torture again.';

const period = { fromMs: v.number(), untilMs: v.number() };
const RESULT = fields({
  engine: v.picklist(ENGINE_NAMES),
  nodes: v.array(v.string()),
  sharding: v.optional(
    v.looseObject({
      shards: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(SHARDS_MAX)),
      replicas: v.number(),
    }),
  ),
  ...v.entriesFromList(
    ['backgroundSync', 'leaseReads', 'adaptiveHeartbeat', 'keepConnections'],
    v.optional(v.literal(true)),
  ),
  ...v.entriesFromList(['zones', 'zoneDelay'], v.optional(v.string())),
  seed: v.number(),
  startedAt: v.number(),
  incomplete: v.nullable(v.string()),
  healedMs: v.nullable(v.number()),
  endedMs: v.nullable(v.number()),
  leaders: v.array(
    v.object({ shard: v.optional(v.number()), leader: v.string(), term: v.number(), ...period }),
  ),
  findings: v.array(v.looseObject({ type: v.string() })),
});
const FAULT = fields({
  text: v.string(),
  nodes: v.array(v.string()),
  ...period,
  requests: v.optional(v.number()),
});
/** Only what all types of event have is checked. */
const EVENT = v.pipe(
  v.looseObject({ type: v.string(), time: v.number(), node: v.string() }),
  v.transform((event) => event as ClusterEvent),
);

/** Throws a usage error if `path` is not the folder of a run. */
export async function readRun(path: string): Promise<RecordedRun> {
  const result = readResult(path);
  const { engine, incomplete, nodes, seed, sharding, startedAt } = result;
  const coordinationFile = join(path, COORDINATION_FILE);
  const [history, faults, events, coordination] = await Promise.all([
    readHistory(join(path, HISTORY_FILE)),
    listOf(FAULT, join(path, FAULTS_FILE)),
    listOf(EVENT, join(path, EVENTS_FILE)),
    existsSync(coordinationFile) ? listOf(COORDINATION_RECORD, coordinationFile) : [],
  ]);
  const endedMs = result.endedMs ?? history.endedMs;
  return {
    engine,
    nodes,
    sharding,
    ...modeIn(result),
    ...zonesIn(result),
    seed,
    startedAt,
    incomplete,
    endedMs,
    healedMs: result.healedMs ?? endedMs,
    operations: history.operations,
    coordination,
    faults: faults.toSorted((one, other) => one.fromMs - other.fromMs),
    firstLeaders: result.leaders.filter(({ fromMs }) => fromMs === 0),
    events,
    observed: result.findings.filter((finding): finding is Finding => OBSERVED.includes(finding.type)),
  };
}

function readResult(path: string): v.InferOutput<typeof RESULT> {
  const file = join(path, RESULT_FILE);
  if (!existsSync(file)) throw notARun(path);
  const source = { name: file, code: 'NOT_A_RUN', hint: RUN_AGAIN };
  const parsed = parseJson(readUserFile(file, source.code), source);
  checkFormat('run', file, parsed, 'usage');
  return checkShape(RESULT, parsed, source);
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
  for await (const { value, line } of valuesIn(file)) {
    try {
      readEvent(value);
    } catch (error) {
      throw error instanceof HistoryError ? damaged(file, line) : error;
    }
  }
  const unanswered = [...open.values()].map(
    (operation): RunOperation => ({ ...operation, endedMs, outcome: 'unknown', response: null }),
  );
  return { operations: [...operations, ...unanswered], endedMs };
}

/** The lines of a file. A killed program may have left only a part of the last one, which is ignored. */
async function* valuesIn(file: string): AsyncIterable<{ readonly value: unknown; readonly line: number }> {
  const source = {
    name: file,
    lineBytesMax: REQUEST_BYTES_MAX,
    code: 'DAMAGED_RUN',
    item: 'event',
  };
  let line = 0;
  let damage: Error | null = null;
  try {
    for await (const { lines } of splitLines(createReadStream(file), source)) {
      for (const bytes of lines) {
        line += 1;
        if (bytes.trim() === '') continue;
        if (damage !== null) throw damage;
        const value = parseOwnJson(toText(bytes) ?? '');
        if (value === undefined) damage = damaged(file, line);
        else yield { value, line };
      }
    }
  } catch (error) {
    throw readFailure(error, file, source.code, RUN_AGAIN);
  }
}

async function listOf<Value>(
  schema: v.GenericSchema<unknown, Value>,
  file: string,
): Promise<readonly Value[]> {
  const list: Value[] = [];
  for await (const { value, line } of valuesIn(file)) {
    list.push(
      checkShape(schema, value, { name: `Line ${line} of ${file}`, code: 'DAMAGED_RUN', hint: RUN_AGAIN }),
    );
  }
  return list;
}

function damaged(file: string, line: number): Error {
  return usageError('DAMAGED_RUN', `${file} is damaged in line ${line}.`);
}
