/** `conclave lab` as a command: its verdicts, its flags, and that no process outlives it. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { systemTable } from '../../src/base/process/table/system-table.js';
import { hasProgram } from '../process/cluster.js';
import { PLANTED_BUGS, patchedExample } from '../verify/lab/planted-bugs.js';
import { judgeRecording } from '../verify/lab/story.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave();
afterAll(() => conclave.remove());

describe.runIf(hasProgram('python3'))('nodes in Python (needs python3)', () => {
  test.concurrent.for([
    ['3', 'python3', 'examples/lab/raft.py'],
    ['5', process.execPath, 'test/verify/lab/fixtures/library-node.js'],
  ])('%s nodes of %s %s pass', async ([nodes = '', ...command], { expect }) => {
    const flags = [
      '--nodes',
      nodes,
      '--faults',
      'all',
      '--only',
      'leader-away,restarts',
      '--strict',
      '--keep-going',
    ];
    const { code, stdout } = await conclave.run(['lab', ...flags, '--', ...command]);
    expect(stdout).toMatch(/^A node votes once in a term +5\.2 +\d+$/m);
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /passed: leader-away, restarts .*Ok for 5 of \d+ tests: No rule was broken/,
    );
    expect(code).toBe(0);
  });

  test('a finding has exit code 1, and the recording gives the same one', async () => {
    const { patch, rule } = PLANTED_BUGS['commits-alone']!;
    const file = join(conclave.home.folder, 'bug.py');
    writeFileSync(file, patchedExample(patch));
    const output = join(conclave.home.folder, 'reports');
    const { code, stdout } = await conclave.run([
      'lab',
      '--json',
      '--only',
      'first-requests',
      '--seed',
      '7',
      '--output',
      output,
      '--',
      'python3',
      file,
    ]);
    const report = JSON.parse(stdout);
    expect(report).toMatchObject({ verdict: 'Illegal', seed: 7, finding: { kind: rule, section: '5.3' } });
    expect(code).toBe(1);
    const read = (name: string): string => readFileSync(join(output, 'latest', name), 'utf8');
    expect(JSON.parse(read('report.json'))).toEqual(report);
    expect(read('timeline.txt')).toMatch(/n\d stderr: .* sends #/s);
    expect(read('timeline.txt')).toContain(report.finding.evidence[0].quote);
    const events = read('events.ndjson')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(
      judgeRecording(events.slice(events.findLastIndex(({ type }) => type === 'began'))).finding,
    ).toMatchObject({ kind: rule, node: report.finding.node });
  });
});

test.runIf(existsSync('/proc')).concurrent.for([
  ['SIGINT', 130],
  ['SIGKILL', null],
] as const)(
  'after %s, neither the nodes nor their daemons are left',
  async ([signal, exitCode], { expect }) => {
    const output = join(conclave.home.folder, signal);
    const left = async () =>
      (await systemTable().list()).filter(({ environment }) =>
        environment().includes(`CONCLAVE_LAB_FOLDER=${output}/`),
      );
    const { child, outcome } = conclave.start([
      'lab',
      '--output',
      output,
      '--',
      'sh',
      '-c',
      'setsid sleep 600 & exec sleep 600',
    ]);
    await expect.poll(left).toHaveLength(6);
    child.kill(signal);
    expect((await outcome).code).toBe(exitCode);
    await expect.poll(left).toEqual([]);
  },
);

test.each([
  [['--faults', 'kil', '--', 'true'], 2, 'UNKNOWN_FAULT'],
  [['--fields', 'epoch', '--', 'true'], 2, 'USAGE'],
  [['--fields', 'trem=epoch', '--', 'true'], 2, 'BAD_CHOICE'],
  [['--only', 'figure8', '--', 'true'], 2, 'BAD_CHOICE'],
  [['--only', 'restarts', '--', 'true'], 2, 'USAGE'],
  [['--time', '2h', '--', 'true'], 2, 'BAD_DURATION'],
  [['--dash', '--', 'true'], 2, 'USAGE'],
  [['--', 'no-such-program'], 127, 'COMMAND_NOT_FOUND'],
])('lab %j is refused', async (words, exit, code) => {
  expect(await conclave.failure('lab', ...words)).toMatchObject({ exit, code });
});
