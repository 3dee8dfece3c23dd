/** What a run writes to its folder is read again as it was, also if the run was killed in the middle. */

import { appendFileSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import type { ClusterEvent } from '../../../../src/contracts/trace/events.js';
import { formatRun } from '../../../../src/ui/cli/torture/run-text.js';
import type { HistoryCommand } from '../../../../src/verify/check/history.js';
import { judge } from '../../../../src/verify/torture/checks/judge.js';
import { endLine, invocationLine } from '../../../../src/verify/torture/folder/history-lines.js';
import { readRun } from '../../../../src/verify/torture/folder/read-run.js';
import {
  COORDINATION_FILE,
  EVENTS_FILE,
  FAULTS_FILE,
  HISTORY_FILE,
  RunFolder,
  type SavedResult,
} from '../../../../src/verify/torture/folder/run-folder.js';
import type { RunFault } from '../../../../src/verify/torture/run.js';
import { incidentsOf } from '../../../../src/verify/torture/timeline/incidents.js';
import { OperationLog } from '../../../../src/verify/workload/operation-log.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const RESULT: SavedResult = {
  ...{ verdict: 'Unknown', reason: 'It was interrupted.', incomplete: 'It was interrupted.' },
  ...{ engine: 'raft', nodes: ['n1', 'n2', 'n3'], seed: 7, startedAt: 1000, healedMs: null, endedMs: null },
  leaders: [{ leader: 'n1', term: 1, fromMs: 0, untilMs: 5 }],
  findings: [],
};
const FAULT: RunFault = { text: 'kill n1', nodes: ['n1'], fromMs: 1, untilMs: 2 };
const LIMITS = { timeMs: 60_000, memoryBytesMax: 2 ** 28 };
const EVENT: ClusterEvent = { type: 'peerUp', term: 1, peer: 'n2', time: 1001, node: 'n1', sequence: 4 };

const command = (...words: string[]): HistoryCommand => ({ kind: 'single', words });

/** Three operations that ended, and one that did not. */
async function savedRun(
  result = RESULT,
): Promise<{ readonly folder: RunFolder; readonly log: OperationLog }> {
  const folder = await RunFolder.create(temporaryFolder(), new Date(0));
  let now = 0;
  const log = new OperationLog(() => ++now, {
    invoked: (operation) => folder.add(HISTORY_FILE, invocationLine(operation)),
    ended: (operation, ended) => folder.add(HISTORY_FILE, endLine(operation, ended)),
  });
  const write = log.begin('c1', 'n1', command('SET', 'k', 'v'));
  const transaction = log.begin('c2', 'n2', {
    kind: 'transaction',
    commands: [
      ['INCR', 'c'],
      ['GET', 'k'],
    ],
  });
  log.end(write, { outcome: 'acknowledged', response: 'OK' });
  log.end(transaction, { outcome: 'refused', response: new ErrorReply('TRYAGAIN busy', 'received') });
  const read = log.begin('c1', 'n1', command('GET', 'k'));
  log.end(read, { outcome: 'unknown', response: new ErrorReply('TIMEOUT no answer', 'received') });
  log.begin('c1', 'n3', command('DEL', 'k'));
  folder.add(FAULTS_FILE, FAULT);
  folder.add(EVENTS_FILE, EVENT);
  await folder.flush();
  await folder.writeResult(result);
  return { folder, log };
}

it('reads what was written', async () => {
  const { folder, log } = await savedRun();
  const open = { client: 'c1', node: 'n3', command: command('DEL', 'k'), invokedMs: 7, endedMs: 7 };
  expect(await readRun(folder.path)).toEqual({
    ...{ engine: 'raft', nodes: ['n1', 'n2', 'n3'], seed: 7, startedAt: 1000, healedMs: 7, endedMs: 7 },
    operations: [...log.operations, { ...open, outcome: 'unknown', response: null }],
    ...{ faults: [FAULT], events: [EVENT], observed: [], coordination: [], incomplete: RESULT.incomplete },
    firstLeaders: [RESULT.leaders[0]],
  });
});

it('keeps the findings that only the run itself could make', async () => {
  const lost = { type: 'node lost', node: 'n1', message: 'n1 does not start again.' } as const;
  const { folder } = await savedRun({
    ...RESULT,
    ...{ healedMs: 5, endedMs: 6, findings: [{ type: 'not linearizable' }, lost] },
  });
  expect(await readRun(folder.path)).toMatchObject({ healedMs: 5, endedMs: 6, observed: [lost] });
});

it.each(['request failed', 'reply lost'] as const)(
  'keeps the finding "%s", and places it in the run',
  async (type) => {
    const finding = { type, node: 'n2', fault: 'kill n1', fromMs: 2, untilMs: 4, message: 'n2 has failed.' };
    const { folder } = await savedRun({ ...RESULT, findings: [finding] });
    const run = await judge(await readRun(folder.path), LIMITS, () => undefined);
    expect(run).toMatchObject({ verdict: 'Illegal', findings: [finding] });
    expect(formatRun(run, (_, text) => text)).toContain(finding.message);
    const [incident] = incidentsOf(run, run.findings);
    expect([...(incident?.contradicting ?? [])]).toMatchObject([{ client: 'c2', outcome: 'refused' }]);
  },
);

it.each([
  ['no fault has met a request', [0, 0], 'Unknown', 2],
  ['one fault has met a request', [0, 3], 'Ok', 1],
  ['an earlier release has not counted them', [undefined], 'Ok', 0],
  ['there was no fault', [], 'Ok', 0],
])('judges a run in which %s', async (_, counts, verdict, reported) => {
  const { folder } = await savedRun({ ...RESULT, incomplete: null, healedMs: 9, endedMs: 9 });
  const lines = counts.map((requests) => `${JSON.stringify({ ...FAULT, requests })}\n`);
  writeFileSync(join(folder.path, FAULTS_FILE), lines.join(''));
  const run = await judge(await readRun(folder.path), LIMITS, () => undefined);
  expect(run.verdict).toBe(verdict);
  expect(formatRun(run, (_, text) => text).match(/^kill n1 at .* met no request$/gm) ?? []).toHaveLength(
    reported,
  );
});

it('reads the records of locks and watchers, and judges them again', async () => {
  const { folder } = await savedRun();
  const hold = {
    type: 'hold',
    client: 'h1',
    lock: 'l',
    token: 5,
    askedMs: 0,
    fromMs: 1,
    untilMs: 2,
    isPaused: false,
  };
  const end = { type: 'watch end', watch: 'w1.1', atMs: 3, count: 1 };
  for (const record of [hold, { ...hold, fromMs: 3, untilMs: 4 }, end]) folder.add(COORDINATION_FILE, record);
  await folder.flush();
  const { findings, verdict } = await judge(await readRun(folder.path), LIMITS, () => undefined);
  expect(verdict).toBe('Illegal');
  expect(findings.map(({ type }) => type)).toEqual(['token not growing', 'wrong change']);
});

it('ignores half a line at the end, and rejects one before it', async () => {
  const { folder, log } = await savedRun();
  const file = join(folder.path, HISTORY_FILE);
  truncateSync(file, readFileSync(file).length - 5);
  const { operations } = await readRun(folder.path);
  expect(operations).toEqual(log.operations);
  appendFileSync(file, '\n{}\n');
  await expect(readRun(folder.path)).rejects.toThrow(`${file} is damaged in line 7.`);
  writeFileSync(file, '{"type":"ok","id":1,"time":1,"response":"OK"}\n');
  await expect(readRun(folder.path)).rejects.toThrow(`${file} is damaged in line 1.`);
});

it('rejects a folder that is not a run', async () => {
  await expect(readRun(temporaryFolder())).rejects.toMatchObject({ code: 'NOT_A_RUN', kind: 'usage' });
});

it.runIf(process.platform === 'linux')('a folder in which none can be created is refused', async () => {
  await expect(RunFolder.create('/proc/conclave/runs', new Date(0))).rejects.toMatchObject({
    code: 'HOME_NOT_WRITABLE',
    hint: expect.stringContaining('--output'),
  });
});
