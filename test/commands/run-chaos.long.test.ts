/** `conclave run --chaos` and `--schedule`. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Conclave, type Outcome } from './conclave.js';

const SHOP = [process.execPath, fileURLToPath(new URL('../../examples/retry/shop.js', import.meta.url))];

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

function run(flags: string, command: readonly string[], input = ''): Promise<Outcome> {
  return conclave.start(['run', ...flags.split(' '), '--', ...command], { input }).outcome;
}

test('chaos finds the retry bug of the example, and the fixed example passes the same schedule', async () => {
  const { code, stderr } = await run('--chaos --seed 1 --kinds kill,client --runs 10', SHOP);
  expect(code, stderr).toBe(1);
  const [, flags = '', file = ''] = /To repeat this: conclave run (.* (\S+)) -- /.exec(stderr) ?? [];
  expect(readdirSync(dirname(file))).toEqual(['n1.log', 'n2.log', 'n3.log', 'schedule.txt', 'timeline.txt']);
  expect(await run(flags, [...SHOP, '--fixed'])).toMatchObject({ code: 0 });
  expect(conclave.pids()).toEqual([]);
});

test('shrinking leaves the fault that matters', async () => {
  const source = `require('node:net').connect(process.env.REDIS_PORT, process.env.REDIS_HOST)
    .on('error', () => {}).on('close', () => process.exit(4));
    setTimeout(process.exit, 2000);`;
  const flags = '--nodes 1 --max-memory 1mb --no-endpoint --schedule - --shrink --tries 1';
  const schedule = '0s slow-disk n1 1ms\n0.1s kill n1\n60s pause n1\n';
  const { code, stderr } = await run(flags, [process.execPath, '-e', source], schedule);
  expect([code, stderr]).toEqual([4, expect.stringContaining('Shrinking 2 faults')]);
  expect(stderr).toMatch(/To repeat this: .* --max-memory 1048576 /);
  expect(readFileSync(/\S+shrunk\/schedule.txt/.exec(stderr)?.[0] ?? '', 'utf8')).toBe('0.1s  kill n1\n');
});

test('each run has the next seed, and a signal ends the series without a pass or a report', async () => {
  const flags = '--nodes 1 --chaos --seed 7 --runs 2';
  expect((await run(flags, ['true'])).stderr).toMatch(/--seed 7\n.*passed.*\n.*--seed 8\n.*passed/);
  const script = 'trap "exit 0" TERM; kill $PPID; while sleep 0.1; do :; done';
  expect(await run(flags, ['sh', '-c', script])).toMatchObject({
    code: 143,
    stderr: 'Run 1 of 2: --chaos --seed 7\n',
  });
});

test.each([
  ['--seed 0', '--seed needs --chaos'],
  ['--chaos --schedule -', 'either --chaos or --schedule'],
  ['--chaos --engine etcd --kinds drop', 'cannot inject drop'],
  ['--nodes 1 --schedule -', 'n9'],
])('%s is refused before the command starts', async (flags, message) => {
  const outcome = await run(flags, ['echo', 'ran'], '1s kill n9');
  expect(outcome).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
});
