/** `conclave run --chaos` and `--schedule`. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { IS_CAMPAIGN } from '../seed.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave, type Outcome } from './conclave.js';

const SHOP = [process.execPath, fileURLToPath(new URL('../../examples/retry/shop.js', import.meta.url))];
const RUN = fileURLToPath(new URL('../../bin/run.js', import.meta.url));

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

function run(flags: string, command: readonly string[], input = ''): Promise<Outcome> {
  return conclave.start(['run', ...flags.split(' '), '--', ...command], { input }).outcome;
}

test('chaos finds the retry bug of the example, and in a campaign the fixed example passes the same schedule', async () => {
  const { code, stderr } = await run('--chaos --seed 1 --kinds kill,client --runs 10', SHOP);
  expect(code, stderr).toBe(1);
  const [, flags = '', file = ''] = /To repeat this: conclave run (.* (\S+)) -- /.exec(stderr) ?? [];
  expect(readdirSync(dirname(file))).toEqual(['n1.log', 'n2.log', 'n3.log', 'schedule.txt', 'timeline.txt']);
  if (IS_CAMPAIGN) expect(await run(flags, [...SHOP, '--fixed'])).toMatchObject({ code: 0 });
  expect(conclave.pids()).toEqual([]);
});

test.each([
  [[], false],
  [['--chaos'], true],
  [['--schedule', '-'], true],
  [['--fault', 'slow-disk n1 1ms'], true],
])('with the flags %j, task runners lose their caches: %s', async (flags, isUncached) => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'turbo/bin'), { recursive: true });
  writeFileSync(
    join(folder, 'turbo/bin/turbo'),
    'const { argv, env } = process; console.log(argv.slice(2).join(), env.GOFLAGS, env.TURBO_CACHE, env.TURBO_CONCURRENCY)',
  );
  const command = [process.execPath, join(folder, 'turbo/bin/turbo'), 'test', '--force'];
  const options = { input: '60s kill n1', env: { GOFLAGS: '-v' } };
  const { stdout } = await conclave.run(['run', '--nodes=1', ...flags, '--', ...command], options);
  expect(stdout).toBe(
    isUncached ? 'test -v -count=1 local:,remote: undefined\n' : 'test,--force -v undefined undefined\n',
  );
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

test('--like redis leaves a client with a replica, and the saved schedule has the same faults', async () => {
  const source = `const socket = require('node:net').connect(process.env.REDIS_PORT, process.env.REDIS_HOST);
    socket.on('data', (reply) => String(reply).includes('READONLY') && process.exit(4));
    setInterval(() => socket.write('SET a 1\\r\\n'), 20);`;
  const flags = '--nodes 1 --standalone --chaos --like redis --kinds failover --seed 1 --interval 300ms';
  const command = [process.execPath, '-e', source];
  const { code, stderr } = await run(flags, command);
  expect(code, stderr).toBe(4);
  expect(stderr).toContain('--chaos --seed 1 --like redis --kinds failover --interval 300ms -- ');
  const [, again = '', file = ''] =
    /To repeat this: conclave run (.* --schedule (\S+)) -- /.exec(stderr) ?? [];
  expect(readFileSync(file, 'utf8')).toMatch(/^ *0s {2}like redis\n( *[\d.]+s {2}failover\n)+$/);
  // The saved schedule ends with its last failover, which a client that starts slowly would miss. So this one waits for the faults.
  const waiting = `const socket = require('node:net').connect(process.env.REDIS_PORT, process.env.REDIS_HOST);
    socket.on('data', (reply) => /outcome is unknown.*failover/s.test(reply) && process.exit(4));
    setInterval(() => socket.write('FAULT LIST\\r\\n'), 20);`;
  expect(await run(again, [process.execPath, '-e', waiting])).toMatchObject({ code: 4 });
});

test('the report says which data was lost on purpose', async () => {
  const source = `const port = process.env.REDIS_PORT, net = require('node:net');
    net.connect(port, process.env.REDIS_HOST).end('SET lost 1\\r\\n').resume();
    const socket = net.connect(port, process.env.REDIS_HOST);
    socket.on('data', (reply) => String(reply).includes(':0') && process.exit());
    socket.write('SET a 1 EX 100\\r\\n');
    setInterval(() => socket.write('EXISTS a\\r\\n'), 20);`;
  const flags = ['--nodes', '1', '--fault', 'command SET lose-write --key lost', '--schedule', '-'];
  const input = Array.from({ length: 60 }, (_, second) => `${second}s evict\n`).join('');
  const { code, stderr } = await conclave.start(['run', ...flags, '--', process.execPath, '-e', source], {
    input,
  }).outcome;
  expect(code, stderr).toBe(0);
  expect(stderr).toContain('lose-write lost 1 acknowledged write on purpose.');
  expect(stderr).toContain('evict deleted 1 key on purpose.');
});

test.each([
  ['--like redis', '--like needs --chaos'],
  ['--chaos --kinds failovr', 'Did you mean failover?'],
  ['--seed 0', '--seed needs --chaos'],
  ['--chaos --schedule -', 'either --chaos or --schedule'],
  ['--chaos --engine etcd --kinds drop', 'cannot inject drop'],
  ['--nodes 1 --schedule -', 'n9'],
])('%s is refused before the command starts', async (flags, message) => {
  const outcome = await run(flags, ['echo', 'ran'], '1s kill n9');
  expect(outcome).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
});

test('a pass says whether its faults met a client', async () => {
  const flags = '--nodes 1 --schedule -';
  const waits = `until '${process.execPath}' '${RUN}' fault list | grep -q slow-disk; do :; done`;
  const empty = await run(flags, ['sh', '-c', waits], '0s slow-disk n1 1ms');
  expect(empty.stderr).toMatch(/Saw 0 commands; 0 faults met a connected client.\nWarning: No client sent/);
  const met = await run(
    flags,
    ['sh', '-c', `${waits}; redis-cli -p $REDIS_PORT ping`],
    '0s slow-disk n1 1ms',
  );
  expect(met.stderr).toMatch(/Saw 1 command; 1 fault met a connected client.\n$/);
});
