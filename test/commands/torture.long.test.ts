/** `conclave torture` on real clusters: its report, and what is left after interruptions. */
import { existsSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RunReport } from '../../src/ui/cli/torture/judge-run.js';
import { FAULTS_FILE, HISTORY_FILE, TIMELINE_FILE } from '../../src/verify/torture/folder/run-folder.js';
import { eventually } from '../eventually.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

/** Runs `conclave torture` in a process of its own, because loading its source takes longer than the test. */
async function torture(...args: string[]): Promise<{ readonly runs: readonly RunReport[] }> {
  const { stdout } = await conclave.start(['torture', ...args, '--json']).outcome;
  return JSON.parse(stdout);
}

/** Starts a long run, and returns once it has recorded operations. */
async function startedRun(): Promise<ReturnType<Conclave['start']> & { readonly folder: string }> {
  const options = ['--nodes', '3', '--seed', '1', '--time', '10m', '--faults', 'pause', '--json'];
  const started = conclave.start(['torture', ...options]);
  const latest = join(conclave.home.folder, 'runs/latest');
  await eventually(() => expect(readFileSync(join(latest, HISTORY_FILE), 'utf8')).toContain('"ok"'));
  return { ...started, folder: realpathSync(latest) };
}

test('a run leaves a complete report, which can be checked again', async () => {
  const { runs } = await torture('--nodes', '3', '--time', '2s', '--seed', '3', '--faults', 'kill,delay');
  const [run] = runs;
  expect(run).toMatchObject({ verdict: 'Ok', seed: 3, engine: 'raft', findings: [] });
  expect(run?.figures).toMatchObject({
    coordination: { grants: expect.toSatisfy((n) => n > 0), revisions: expect.toSatisfy((n) => n > 0) },
  });
  const folder = run?.folder ?? '';
  expect(readdirSync(folder).sort()).toEqual([
    ...[
      'coordination.ndjson',
      'events.ndjson',
      'faults.ndjson',
      'history.ndjson',
      'logs',
      'result.json',
      'timeline.html',
    ],
  ]);
  expect(readdirSync(join(folder, 'logs'))).toEqual(['n1.log', 'n2.log', 'n3.log', 'proxy.log']);
  expect(await torture('recheck')).toEqual(run);
  expect(await conclave.json('torture', 'open', folder)).toEqual({ file: join(folder, TIMELINE_FILE) });
  expect(await conclave.json('check', join(folder, HISTORY_FILE))).toMatchObject({ verdict: 'Ok' });
  expect(await conclave.json('ls')).toEqual({ clusters: [] });
});

test('faults begin once the clients send, and a rolling restart fails no request', async () => {
  const schedule = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(schedule, '0s restart n1,n2 --rolling\n');
  const { runs } = await torture('--nodes', '3', '--time', '1s', '--rate', '100', '--schedule', schedule);
  expect(runs).toMatchObject([{ verdict: 'Ok', figures: { faults: 1, faultsWithoutRequests: 0 } }]);
  const linesOf = (file: string): Record<string, unknown>[] =>
    readFileSync(join(runs[0]?.folder ?? '', file), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  const answered = linesOf(HISTORY_FILE).find(({ type }) => type === 'ok');
  expect(answered?.time).toBeLessThan(Number(linesOf(FAULTS_FILE)[0]?.fromMs));
});

test('a run in which no fault was possible is not Ok', async () => {
  const schedule = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(schedule, '0s lost-disk n1\n');
  const { runs } = await torture('--engine', 'paxos', '--nodes', '3', '--time', '1s', '--schedule', schedule);
  expect(runs).toMatchObject([
    { verdict: 'Unknown', reason: expect.stringMatching(/^No fault was possible/) },
  ]);
});

test('Ctrl-C ends the cluster, and what was recorded is checked', async () => {
  const { child, folder, outcome } = await startedRun();
  child.kill('SIGINT');
  const { code, stderr, stdout } = await outcome;
  expect({ code, stderr }).toEqual({ code: 130, stderr: '' });
  const { runs } = JSON.parse(stdout) as { readonly runs: readonly RunReport[] };
  expect(runs).toMatchObject([{ verdict: 'Unknown', reason: 'The run was interrupted.', folder }]);
  expect(existsSync(join(folder, TIMELINE_FILE))).toBe(true);
  expect(conclave.pids()).toEqual([]);
});

test('after SIGKILL, nothing is left but a report that can be completed', async () => {
  const { child, folder, outcome } = await startedRun();
  child.kill('SIGKILL');
  await outcome;
  await eventually(() => expect(conclave.pids()).toEqual([]));
  await eventually(async () =>
    expect(await conclave.json('doctor')).toEqual({ healthy: true, findings: [] }),
  );
  const { code, stdout } = await conclave.run(['torture', 'recheck', '--json']);
  expect(code).toBe(3);
  const reason = 'The run was killed before its end.';
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'Unknown', reason, folder });
  expect(existsSync(join(folder, TIMELINE_FILE))).toBe(true);
});

test('a wrong schedule is reported before anything is saved', async () => {
  const schedule = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(schedule, '0s heal\n1s kill n9\n');
  const failure = await conclave.failure('torture', '--nodes', '3', '--schedule', schedule);
  expect(failure).toMatchObject({ exit: 2, message: 'Line 2: there is no node "n9".' });
  expect(existsSync(join(conclave.home.folder, 'runs'))).toBe(false);
});

test.each([
  ['evict --all', 'deletes acknowledged data on purpose'],
  ['command @write lose-write', 'is shown only to applications'],
])('a schedule with %s is refused with the reason', async (step, reason) => {
  const schedule = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(schedule, `0s ${step}\n`);
  const failure = await conclave.failure('torture', '--nodes', '3', '--time', '1s', '--schedule', schedule);
  expect(failure).toMatchObject({ exit: 2, message: expect.stringContaining(reason) });
});
