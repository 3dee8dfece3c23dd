/** `conclave run --explore`. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Exploration } from '../../src/verify/explore/exploration.js';
import { IS_CAMPAIGN } from '../seed.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave, type Outcome } from './conclave.js';

const pathOf = (file: string): string => fileURLToPath(new URL(`../../${file}`, import.meta.url));
const SHOP = [process.execPath, pathOf('examples/retry/shop.js'), '--short'];
const FUNCTIONS = `conclave() { '${process.execPath}' '${pathOf('bin/run.js')}' "$@"; }
redis() { redis-cli -h $REDIS_HOST -p $REDIS_PORT "$@"; }
`;

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

function shell(script: string): readonly string[] {
  return ['sh', '-c', `${FUNCTIONS}cd "$CONCLAVE_HOME"\n${script}`];
}

/** It runs in an empty folder, because an exploration lists all files below that several times. */
function start(flags: string, command: readonly string[]): ReturnType<Conclave['start']> {
  return conclave.start(['run', '--explore', ...flags.split(' '), '--', ...command], {
    cwd: temporaryFolder(),
  });
}

async function explore(flags: string, command: readonly string[]): Promise<Exploration & Outcome> {
  const outcome = await start(`--json ${flags}`, command).outcome;
  return { ...JSON.parse(outcome.stdout), ...outcome };
}

function rowsOf({ runs }: Exploration): readonly string[] {
  return runs.map((run) => `${run.request}, ${run.effect}: ${run.outcome}, ${run.appliedTwice}`);
}

/** Runs the line of a report as a person would. */
function repeat(line: string): Promise<Outcome> {
  return conclave.start([], { wrapper: ['sh', ['-c', FUNCTIONS + line]] }).outcome;
}

test('it finds the bug of the example, and its line repeats that', async () => {
  const { code, stdout, stderr } = await start('--nodes 1 --budget 3', SHOP).outcome;
  expect(code, stderr).toBe(1);
  expect(stdout).toContain('1. applied twice: INCRBY till:*\n');
  expect(stdout).toMatch(/^1 finding, \d+ untried faults\. 3 faults struck\.$/m);
  expect((stdout + stderr).match(/.*cents/g)).toEqual(['   Result:  15000 cents']);
  expect(stdout.split('\n').filter((line) => line.length > 80 && !line.includes('/'))).toEqual([]);
  const totals = '15000 cents taken, 15250 recorded\n';
  expect(readFileSync(/Output: +(.*)/.exec(stdout)?.[1] ?? '', 'utf8')).toBe(totals);
  expect(await repeat(/Repeat: +(.*)/.exec(stdout)?.[1] ?? '')).toMatchObject({
    code: 1,
    stdout: totals,
    stderr: expect.stringMatching(/^The fault struck 1 command: .*\n.* 1 applied twice/),
  });
  expect(conclave.pids()).toEqual([]);
});

test('a repeat whose fault misses says so', async () => {
  const { code, stderr } = await repeat("conclave run --nodes 1 --fault 'command SET lose-reply' -- true");
  expect([code, stderr]).toEqual([0, 'Warning: The fault never struck: command SET lose-reply\n']);
});

// manual.long.test.ts explores it too, with `conclave explore`.
if (IS_CAMPAIGN) {
  test('it clears the fixed example', async () => {
    const found = await explore('--nodes 1 --fail-on-applied-twice --budget 3', [...SHOP, '--fixed']);
    expect(found).toMatchObject({ code: 0, verdict: 'passed', faultsStruck: 3, findings: [], warnings: [] });
  });
}

test('it strikes scripts, transactions, pops and random keys, and tells a retry from a repetition', async () => {
  const script = `id=$(od -An -N8 -tx1 /dev/urandom | tr -d ' ')
    redis set "order:$id:it's" 1; redis set order:$id 1
    for n in 1 2; do redis incr visits; done
    for n in 1 2; do redis incr paid || redis incr paid; done
    sha=$(redis script load '-- Count a sale
      return redis.call("incr", KEYS[1])')
    redis evalsha $sha 1 sales || redis eval '-- Count a sale
      return redis.call("incr", KEYS[1])' 1 sales
    printf 'multi\\nget a\\nsadd queues a\\nlpush jobs 1\\nexec\\n' | redis
    redis brpop none 0.01; redis get a; true`;
  const found = await explore('--nodes 1 --effects lose-reply --fail-on-applied-twice', shell(script));
  expect(rowsOf(found).map((row) => row.replace(/:[0-9a-f]{8}/, ':SHA'))).toEqual([
    "SET order:*:it's, lose-reply: passed, no",
    'SET order:*, lose-reply: passed, no',
    ...Array(2).fill('INCR visits, lose-reply: passed, no'),
    ...Array(2).fill('INCR paid, lose-reply: passed, yes'),
    'script:SHA sales, lose-reply: passed, yes',
    'MULTI SADD queues, LPUSH jobs, lose-reply: passed, no',
    'BRPOP none, lose-reply: passed, no',
  ]);
  expect([found.code, found.runs[6]?.title]).toEqual([1, 'Count a sale']);
});

test('a pipeline that is sent again applies its earlier writes twice, unless it begins afresh', async () => {
  const program = `const { Redis } = require(${JSON.stringify(pathOf('node_modules/ioredis'))});
    async function send(...commands) {
      const redis = new Redis(process.env.REDIS_URL, { retryStrategy: null });
      const replies = await redis.pipeline(commands).exec();
      redis.disconnect();
      if (replies.some(([error]) => error)) await send(...commands);
    }
    send(['incr', 'sales'], ['set', 'last', 1]).then(() => send(['del', 'top'], ['rpush', 'top', 'a']));`;
  const flags = '--nodes 1 --effects lose-reply,lose-request --commands SET,RPUSH';
  const found = await explore(flags, [process.execPath, '-e', program]);
  expect(rowsOf(found)).toEqual([
    'SET last, lose-reply: passed, yes',
    'SET last, lose-request: passed, yes',
    'RPUSH top, lose-reply: passed, no',
    'RPUSH top, lose-request: passed, no',
  ]);
  expect(found.runs[0]?.note).toContain('applied INCR sales twice');
});

test('notes tell of a flaky failure, a lost element and a retry with other arguments', async () => {
  const script = `redis set a 1 2>/dev/null || ! mkdir once || { redis get a; exit 1; }
    redis rpush jobs 1 2; redis lpop jobs; redis hset stock n 1 || redis hset stock n 2`;
  const found = await explore('--nodes 1 --effects lose-reply --commands SET,LPOP,HSET', shell(script));
  expect(found.runs.map(({ note, outcome }) => `${outcome}: ${note}`)).toEqual([
    expect.stringMatching(/^failed: .*may be flaky/),
    expect.stringMatching(/^passed: .*element that is now gone/),
    expect.stringMatching(/^passed: .*with other arguments/),
  ]);
});

// All engines reset their nodes with the same code, so one of them with several nodes is enough.
const NODES = `--nodes ${IS_CAMPAIGN ? 3 : 1}`;

test.each([
  `--engine raft ${NODES}`,
  `--engine paxos ${NODES}`,
  `--engine etcd ${NODES}`,
  '--shards 2 --nodes 3',
])('with %s, a run finds nothing of the one before', async (flags) => {
  const script = `set -ex
      test "$(redis dbsize)$(redis -n 3 dbsize)" = 00
      test $(redis script exists e0e1f9fabfc9d4800c877a703b823ac0578ff8db) = 0
      test $(redis config get tracking-table-max-keys | tail -1) != 7
      test -z "$(redis lock list)"
      if [ -e child ]; then test -z "$(cat /proc/$(cat child)/cmdline)"; fi
      redis script load 'return 1'; redis config set tracking-table-max-keys 7
      redis lock acquire door me 60000
      sleep 600 & echo $! > child
      redis -n 3 set b 1 || true; redis set a 1
      conclave fault command DBSIZE error BUSY`;
  const found = await explore(
    `${flags} --effects lose-reply --budget 1 --fail-on-applied-twice`,
    shell(script),
  );
  expect(rowsOf(found), readFileSync(join(found.folder, '1.log'), 'utf8')).toEqual([
    'SET b, lose-reply: passed, no',
  ]);
  expect(found).toMatchObject({ code: 0, verdict: 'passed', findings: [] });
  expect(readFileSync(found.runs[0]?.output ?? '', 'utf8')).toContain('closed the connection');
});

test('what a killed node has seen still counts, and the next run has all nodes', async () => {
  const script = 'test "$(redis get a)" = "" || exit 3; redis set a 1; conclave node kill all';
  const found = await explore('--nodes 1 --effects lose-request', shell(script));
  expect(rowsOf(found)).toEqual(['SET a, lose-request: passed, no']);
  expect(found.firstRun?.commands).toBe(2);
});

test('a run that hangs is ended, and a budget names what it leaves out', async () => {
  const script = 'redis set a 1 || sleep 600; redis get a; redis del a';
  const flags = '--nodes 1 --effects lose-request --commands SET,GET --budget 1 --time-limit 3s';
  const found = await explore(flags, shell(script));
  expect([found.code, ...rowsOf(found)]).toEqual([1, 'SET a, lose-request: hung, no']);
  expect(found.untried).toMatchObject([
    { request: 'GET a', reason: 'budget' },
    { request: 'DEL a', reason: 'not chosen' },
  ]);
});

test('Ctrl-C reports what is known, even if the command ignores it', async () => {
  const script = 'redis set a 1; redis set b 1 || { trap "" INT; touch waiting; sleep 600; }';
  const { child, outcome } = start('--nodes 1 --effects lose-reply', shell(script));
  await vi.waitUntil(() => existsSync(join(conclave.home.folder, 'waiting')), { timeout: 60_000 });
  child.kill('SIGINT');
  const { code, stdout } = await outcome;
  expect(stdout).toContain(
    'Not tried (interrupted):\n  SET b: lose-reply\n\n0 findings, 1 untried fault. 1 fault struck.',
  );
  expect([code, conclave.pids()]).toEqual([130, []]);
});

test.each([
  ['echo broken; exit 3', 1, /fails without faults: it exited with code 3.*\| broken/s],
  ['redis set a 1; mkdir once', 1, /fails without faults when it runs again/],
  ['conclave put a 1', 0, /Warning: No client sent a command/],
])('%s is no finding and no pass', async (script, code, report) => {
  const outcome = await start('--nodes 1 --effects lose-reply', shell(script)).outcome;
  expect(outcome).toMatchObject({ code, stdout: expect.stringMatching(report) });
  expect(outcome.stdout).not.toContain('Repeat:');
});

test.each([
  ['--chaos', 'either --explore or --chaos'],
  ['--effects lose-all', 'lose-reply, lose-request'],
  ['--commands INCRBI', 'INCRBY'],
  ['--output /dev/null/runs', 'Choose another --output'],
])('%s is refused', async (flags, message) => {
  expect(await start(flags, ['true']).outcome).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});

test('it ignores --keep-connections, and says so', async () => {
  const { code, stderr } = await start('--nodes 1 --keep-connections', shell('test ! -e clusters/*/p1'))
    .outcome;
  expect(stderr).toContain('ignores "keep-connections"');
  expect(code).toBe(0);
});
