/** Reads a history and checks it in slices, so the event loop can handle signals and show progress. */

import { misspeltField } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { exceededJsonLimit } from '../../../base/input/json-limits.js';
import { inputChunks, inputName, type LineSource, lineText, splitLines } from '../../../base/input/lines.js';
import { REQUEST_BYTES_MAX } from '../../../base/resp/limits.js';
import { runInTurns } from '../../../base/system/in-turns.js';
import { type CheckProgress, checkInSlices } from '../../../verify/check/check-history.js';
import { HistoryError } from '../../../verify/check/history.js';
import type { ExactTimes } from '../../../verify/check/history-clock.js';
import { EVENT_FIELDS, HistoryParser } from '../../../verify/check/parse-history.js';
import type { CheckResult } from '../../../verify/check/verdict.js';

export interface HistoryFile {
  /** `-` means standard input. */
  readonly path: string;
  readonly timeMs: number;
  readonly memoryBytesMax: number;
}

/** The result of checking a file. */
export interface FileReport {
  readonly result: CheckResult;
  readonly exactTimes?: ExactTimes;
  readonly failed: number;
  readonly unanswered: number;
  readonly timeMs: number;
}

/**
 * Throws usage errors if the file is not a history. Calls `showProgress` several times a second with a
 * progress line.
 */
export async function checkHistoryFile(
  file: HistoryFile,
  showProgress: (text: string) => void,
): Promise<FileReport> {
  const startedMs = performance.now();
  const elapsedMs = (): number => performance.now() - startedMs;
  const { timeMs, memoryBytesMax } = file;
  try {
    const parser = new HistoryParser();
    const isRead = await readHistory(file, parser, elapsedMs, showProgress);
    if (isRead !== 'whole') return { ...unreadReport(parser, isRead), timeMs: elapsedMs() };
    const history = parser.finish();
    const left = memoryBytesMax - parser.memoryBytes;
    const check = checkInSlices(history.operations, { timeMs, memoryBytesMax: left, elapsedMs });
    const result = await runInTurns(check, (progress) => showProgress(describeProgress(progress)));
    return {
      result,
      exactTimes: parser.exactTimes,
      failed: history.failed,
      unanswered: history.unanswered,
      timeMs: elapsedMs(),
    };
  } catch (error) {
    if (error instanceof HistoryError) throw usageError('BAD_HISTORY', error.message, error.hint);
    throw error;
  }
}

/** Returns `whole`, or the limit that was exceeded before the end. */
async function readHistory(
  { path, timeMs, memoryBytesMax }: HistoryFile,
  parser: HistoryParser,
  elapsedMs: () => number,
  showProgress: (text: string) => void,
): Promise<'whole' | 'memory' | 'time'> {
  const source: LineSource = {
    name: inputName(path),
    lineBytesMax: REQUEST_BYTES_MAX,
    code: 'NOT_A_HISTORY',
    item: 'event',
    bytesHint: 'Write bytes that are not text as {"base64":"…"}.',
  };
  for await (const { lines, isWhole } of splitLines(inputChunks(path), source)) {
    for (const line of lines) readEvent(parser, lineText(line, parser.lineCount + 1, source), isWhole);
    if (parser.memoryBytes > memoryBytesMax) return 'memory';
    if (elapsedMs() > timeMs) return 'time';
    showProgress(`Read ${parser.lineCount.toLocaleString('en')} lines`);
  }
  return 'whole';
}

function readEvent(parser: HistoryParser, line: string, isWhole: boolean): void {
  if (line.trimStart().startsWith('[')) {
    throw new HistoryError(
      `Line ${parser.lineCount + 1} starts an array, not an event.`,
      "Write one event per line, as jq -c '.[]' does.",
    );
  }
  const limit = exceededJsonLimit(line);
  if (limit !== null)
    throw new HistoryError(`Line ${parser.lineCount + 1} ${limit}.`, 'Write one event per line.');
  try {
    parser.read(line, isWhole);
  } catch (error) {
    // Unknown fields are legal, but every known one is required, so a misspelt one always ends up here.
    if (!(error instanceof HistoryError)) throw error;
    const misspelt = misspeltField(error.event, EVENT_FIELDS);
    throw misspelt === null ? error : new HistoryError(error.message, `${misspelt}. ${error.hint}`);
  }
}

/** The history was not read to its end, so nothing was checked. */
function unreadReport(parser: HistoryParser, exceeded: 'memory' | 'time'): Omit<FileReport, 'timeMs'> {
  const { operations, failed, unanswered } = parser.finish();
  const tally = {
    operations: operations.length,
    unknownOutcomes: operations.filter(({ completed }) => completed === null).length,
    clients: new Set(operations.map(({ client }) => client)).size,
    keyGroups: 0,
    keyGroupsChecked: 0,
    steps: 0,
  };
  return { result: { verdict: 'Unknown', tally, exceeded }, failed, unanswered };
}

export function describeProgress({ keyGroupsChecked, keyGroups, steps }: CheckProgress): string {
  return `Checked ${keyGroupsChecked} of ${keyGroups} key groups; ${steps.toLocaleString('en')} steps`;
}
