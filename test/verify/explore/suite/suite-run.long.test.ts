/** A run of a real process, which speaks the protocol of the adapters, against a cluster that only says what it has seen. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Supervisor } from '../../../../src/base/process/supervisor.js';
import type { EmptyCluster } from '../../../../src/verify/explore/suite/reused-cluster.js';
import { SuiteRun } from '../../../../src/verify/explore/suite/suite-run.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { testRun } from '../recorded.js';

/** The body of the second test takes as many milliseconds as the argument says. */
const RUNNER = `
  const socket = require('node:net').connect(process.env.CONCLAVE_EXPLORE_SOCKET);
  const tell = (message) => new Promise((done) => socket.once('data', done).write(JSON.stringify(message) + '\\n'));
  (async () => {
    await tell({ type: 'hello', version: 1, runner: 'own' });
    for (const [name, ms] of [['first', 0], ['second', Number(process.argv[1])]]) {
      await tell({ type: 'setup', file: '/a', name });
      await tell({ type: 'body' });
      await new Promise((done) => setTimeout(done, ms));
      await tell({ type: 'teardown' });
      await tell({ type: 'end', result: 'passed' });
    }
    socket.end();
  })();`;

async function testsOfRun(hasStruck: boolean, sends: boolean, secondMs: number): Promise<readonly unknown[]> {
  const supervisor = new Supervisor();
  onTestFinished(() => supervisor.dismiss());
  const observation = testRun('SET a', { hasStruck });
  let looks = 0;
  const cluster: EmptyCluster = {
    environment: {},
    beginBody: async () => async () => observation,
    recorded: () => ({ ...observation.recording, commands: sends ? ++looks : 0 }),
  };
  const command = [process.execPath, '-e', RUNNER, String(secondMs)];
  const { tests } = await new SuiteRun(
    { command, stdio: [], supervisor, signal: new AbortController().signal },
    cluster,
    {
      ...{ tests: null, skipped: [], usesAdapters: true, standIns: [], gates: null, isRerun: true },
      ...{
        findsStrays: false,
        findsPlaces: false,
        readsData: false,
        idleLimitsMs: null,
        timeLeftMs: 600_000,
      },
      orderFor: () => ({ fault: null, timeLimitMs: null, silenceMsMax: 10 }),
      ended: () => true,
    },
    join(temporaryFolder(), 'output'),
  ).run();
  return [...tests.values()].map(({ id }) => id?.name);
}

test('after a fault, a test that sends nothing ends the run, and gets no result', async () => {
  expect(await testsOfRun(true, false, 600_000)).toEqual(['first']);
});

test.each([
  ['no fault has struck before it', false, false],
  ['it has sent something', true, true],
])('a slow test runs to its end if %s', async (_, hasStruck, sends) => {
  expect(await testsOfRun(hasStruck, sends, 100)).toEqual(['first', 'second']);
});
