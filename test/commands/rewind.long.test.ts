/** `rewind` on real nodes, beside clients and failures. `test/server/past/rewind.long.test.ts` has its rules one by one. */

import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { identityOf, stateOf } from '../../src/base/process/process-identity.js';
import { Random } from '../../src/base/random/random.js';
import { flatReply } from '../../src/base/resp/flat-reply.js';
import { ErrorReply, type Reply } from '../../src/base/resp/reply.js';
import { ClientError } from '../../src/cluster/api/client-error.js';
import { nodeDataFolder, requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { nodeMachineDisk } from '../../src/server/wal/files/node-machine-disk.js';
import { listPins } from '../../src/server/wal/pins.js';
import { connectToNode } from '../connect-to-node.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const ROUNDS = IS_CAMPAIGN ? 30 : 1;
const ANSWER_MS_MAX = 30_000;
const ACCOUNTS = 500;
const OLD_ENTRIES = 3000;

const conclave = new Conclave();
beforeAll(() => conclave.output('up', '--election-timeout', '1000', '--heartbeat', '100'));
afterAll(() => conclave.remove());

type Commands = readonly (readonly string[])[];
const words = (...lines: string[]): Commands => lines.map((line) => line.split(' '));
const many = (count: number, wordsOf: (at: number) => string[]): string[] =>
  Array.from({ length: count }, (_, at) => wordsOf(at)).flat();

async function status(): Promise<{ leader: string; commitIndex: number }> {
  await conclave.output('wait', '--for', 'leader', '--timeout', '60s');
  return conclave.json('status');
}

function connectTo(node: string, push?: (items: readonly Reply[]) => void) {
  const member = requireClusterRecord(conclave.home, 'default').members.find(({ id }) => id === node)!;
  return connectToNode(
    member,
    { password: null, timeoutMs: ANSWER_MS_MAX, isVisible: true },
    push && { push },
  );
}

/** Returns the revision after the commands. */
async function send(commands: Commands): Promise<number> {
  const connection = await connectTo((await status()).leader);
  expect((await connection.callAll(commands, ANSWER_MS_MAX)).filter(isFailure)).toEqual([]);
  connection.close();
  return (await status()).commitIndex;
}

const isFailure = (reply: unknown): boolean => reply instanceof ErrorReply || reply instanceof ClientError;

/** Starts a rewind that pauses itself after that many replies. Also returns the process that reads the past for it. */
async function pausedRewind(revision: number, replies: number) {
  const hook = `import { subscribe } from 'node:diagnostics_channel'; let left = ${replies};
    subscribe('conclave:step', () => --left === 0 && process.kill(process.pid, 'SIGSTOP'));`;
  const env = {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(hook)}`,
    TMPDIR: temporaryFolder(),
  };
  const { child, outcome } = conclave.start(
    ['rewind', String(revision), '--yes', '--json', '--timeout', '30s'],
    { env },
  );
  onTestFinished(() => void child.kill('SIGKILL'));
  const identity = identityOf(child.pid!)!;
  await expect.poll(() => stateOf(identity), { timeout: 60_000 }).toBe('paused');
  const table = execFileSync('ps', ['-ax', '-o', 'pid=,ppid='], { encoding: 'utf8' });
  const reader = identityOf(Number(new RegExp(`(\\d+) +${child.pid}$`, 'm').exec(table)![1]))!;
  return { child, outcome, reader, temporary: env.TMPDIR };
}

const COUNT_AUDIT = words('MULTI', 'SELECT 1', 'DBSIZE', 'SELECT 0', 'XLEN ledger', 'GET transfers', 'EXEC');
const SUMS = `local keys, sums = {}, {0, 0}
  for at = 1, ${ACCOUNTS} do keys[at] = 'account:' .. at - 1 end
  for database = 0, 1 do
    redis.call('SELECT', database)
    for _, value in ipairs(redis.call('MGET', unpack(keys))) do sums[database + 1] = sums[database + 1] + value end
  end
  return {-sums[1], sums[2]}`;
const SUM_AUDIT = [['EVAL', SUMS, '0']];

/** Clients that repeat their work on a node of their own, and go on after any failure. */
class Application {
  /** What no client may see. */
  readonly violations: unknown[] = [];
  /** How often each kind of client has succeeded. */
  readonly counts = { transfers: 0, audits: 0, deliveries: 0 };
  private isRunning = true;
  private readonly clients: Promise<void>[];

  constructor(private readonly random: Random) {
    this.clients = ['n1', 'n2', 'n3'].flatMap((node) => {
      const consumption = words(`XREADGROUP GROUP g ${node} BLOCK 500 STREAMS ledger >`);
      return [
        this.repeat(node, this.transfer, () => (this.counts.transfers += 1)),
        this.repeat(node, () => (random.chance(0.5) ? COUNT_AUDIT : SUM_AUDIT), this.audit),
        this.repeat(node, () => consumption, this.consume),
      ];
    });
  }

  async stop(): Promise<void> {
    this.isRunning = false;
    await Promise.all(this.clients);
  }

  /** Moves money from database 0 to database 1, and notes that in a stream, a counter and a key of its own. */
  private readonly transfer = (): Commands => {
    const [from, to] = [0, 1].map(() => this.random.integer(0, ACCOUNTS - 1));
    const receipt = `receipt:${this.random.integer(0, 2 ** 40)}`;
    return words(
      'MULTI',
      'SELECT 1',
      `INCR account:${to}`,
      `SET ${receipt} 1`,
      'SELECT 0',
      `DECR account:${from}`,
      'XADD ledger * age new',
      'INCR transfers',
      'EXEC',
    );
  };

  /** Each number of an audit is the number of transfers, plus a constant. */
  private readonly audit = (reply: Reply): void => {
    const numbers = (reply as Reply[]).map(Number).filter((number) => !Number.isNaN(number));
    const constants = numbers.length === 2 ? [0, 0] : [ACCOUNTS, OLD_ENTRIES, 0];
    if (new Set(constants.map((constant, at) => numbers[at]! - constant)).size > 1)
      this.violations.push(numbers);
    this.counts.audits += 1;
  };

  /** The old entries were acknowledged before any point of a rewind. */
  private readonly consume = (reply: Reply): void => {
    const entries = [flatReply(reply)]
      .flat(3)
      .filter(Array.isArray)
      .map((entry) => entry.flat().join(' '));
    this.violations.push(...entries.filter((entry) => !entry.endsWith('age new')));
    this.counts.deliveries += entries.length;
  };

  private async repeat(
    node: string,
    commands: () => Commands,
    use: (reply: Reply) => unknown,
  ): Promise<void> {
    let connection: Awaited<ReturnType<typeof connectTo>> | null = null;
    while (this.isRunning) {
      if (connection?.isOpen !== true) connection = await connectTo(node).catch(() => null);
      const reply = (await connection?.callAll(commands(), ANSWER_MS_MAX))?.at(-1) ?? null;
      if (reply instanceof ErrorReply && !/^(CLUSTERDOWN|TRYAGAIN|UNKNOWNOUTCOME)/.test(reply.message))
        this.violations.push(reply.message);
      else if (reply !== null && !isFailure(reply)) use(reply as Reply);
      await sleep(20);
    }
    connection?.close();
  }
}

test(`clients see only whole states while rewinds run and leaders are killed, with seed ${TEST_SEED}`, {
  timeout: (ROUNDS + 1) * 120_000,
}, async () => {
  const random = new Random(TEST_SEED);
  const accounts = ['MSET', ...many(ACCOUNTS, (at) => [`account:${at}`, '0'])];
  const points = [
    await send([
      ...[['FLUSHALL'], ['SELECT', '1'], accounts, ['SELECT', '0'], accounts, ['SET', 'transfers', '0']],
      ...Array.from({ length: OLD_ENTRIES }, () => ['XADD', 'ledger', '*', 'age', 'old']),
      ...words('XGROUP CREATE ledger g 0', 'XREADGROUP GROUP g first NOACK STREAMS ledger >'),
    ]),
  ];
  const application = new Application(new Random(TEST_SEED + 1));
  onTestFinished(() => application.stop());
  const allHaveWorked = async (): Promise<void> => {
    const earlier = Object.values(application.counts);
    await expect
      .poll(() => Object.values(application.counts).every((count, at) => count > earlier[at]! + 5))
      .toBe(true);
  };
  for (let round = 0; round < ROUNDS; round += 1) {
    await allHaveWorked();
    const point = random.pick(points);
    const { commitIndex, leader } = await status();
    points.push(commitIndex);
    // The leader dies between two requests of the rewind, or while one is under way.
    const { child, outcome } = await pausedRewind(point, random.integer(1, 3));
    const { pid } = ((await conclave.json('status')) as { nodes: { id: string; pid: number }[] }).nodes.find(
      ({ id }) => id === leader,
    )!;
    child.kill('SIGCONT');
    await sleep(random.pick([0, 5, 20, 50]));
    process.kill(pid, 'SIGKILL');
    const { code, stdout } = await outcome;
    expect(code, stdout).toBe(0);
    await conclave.output('node', 'start', leader);
    await status();
    const rewound = Number(JSON.parse(stdout).undo.split(' ')[2]) + 1;
    expect(
      await conclave.json('diff', '--since', String(point), '--until', String(rewound), '--timeout', '30s'),
    ).toMatchObject({ keys: [] });
  }
  await allHaveWorked();
  expect(application.violations).toEqual([]);
});

test('watchers, caches, blocked clients and transactions learn of a rewind on every node', async () => {
  const revision = await send(words('FLUSHALL', 'SET cached old', 'RPUSH jobs a b c'));
  await send(words('SET cached new', 'DEL jobs'));
  const clients = await Promise.all(
    ['n1', 'n2', 'n3'].map(async (node) => {
      const pushes: string[] = [];
      const connection = await connectTo(node, (items) => pushes.push(items.flat().join(' ')));
      const blocked = await connectTo(node);
      for (const one of [connection, blocked]) onTestFinished(() => one.close());
      await connection.callAll(words('CLIENT TRACKING ON', 'WATCH cached', 'GET cached'), ANSWER_MS_MAX);
      return { connection, pushes, popped: blocked.callAll(words('BLPOP jobs 0'), 60_000) };
    }),
  );
  const watch = conclave.start(['watch', 'cached', '--initial', '--count', '2']);
  await new Promise((resolve) => watch.child.stdout!.once('data', resolve));
  await conclave.output('rewind', String(revision), '--yes');
  expect((await watch.outcome).stdout).toMatch(/new\n.*old\n$/);
  const popped = await Promise.all(clients.map((client) => client.popped));
  expect(popped.map(String).sort()).toEqual(['jobs,a', 'jobs,b', 'jobs,c']);
  for (const { connection, pushes } of clients) {
    await expect.poll(() => pushes).toEqual(['invalidate cached']);
    expect(
      flatReply(
        (await connection.callAll(words('MULTI', 'SET cached lost', 'EXEC'), ANSWER_MS_MAX))[2] as Reply,
      ),
    ).toBe(null);
  }
});

test('two snapshots erase the history that an interrupted rewind has kept', async () => {
  const revision = await send(words('SET secret 1'));
  await send(words('DEL secret'));
  const { child, outcome } = await pausedRewind(revision, 1);
  child.kill('SIGINT');
  child.kill('SIGCONT');
  await outcome;
  const record = requireClusterRecord(conclave.home, 'default');
  const folders = record.members.map(({ id }) => nodeDataFolder(conclave.home, record, id));
  for (const left of [1, 0]) {
    await conclave.output('snapshot');
    expect(await listPins(nodeMachineDisk, folders)).toHaveLength(left);
  }
});

// This comes last, because each later rewind would have to read its long log.
test('an interrupted rewind changes nothing and leaves nothing, and the next one can be undone', async () => {
  const keys = many(20_000, (at) => [`key:${at}`, 'v'.repeat(100)]);
  const revision = await send([['FLUSHALL'], ['MSET', ...keys]]);
  await send(words('FLUSHALL', 'SET later 1'));
  for (const ending of ['SIGINT', 'SIGKILL'] as const) {
    const { child, outcome, reader, temporary } = await pausedRewind(revision, 3);
    child.kill(ending);
    child.kill('SIGCONT');
    const { stderr, stdout } = await outcome;
    if (ending === 'SIGINT') expect(stdout + stderr).toContain('Interrupted. No key was changed.');
    await expect.poll(() => stateOf(reader)).toBe('ended');
    expect(readdirSync(temporary)).toEqual([]);
    expect(await conclave.output('scan')).toBe('later\n');
    expect(await conclave.output('status')).not.toContain('rewind');
  }
  const { child, outcome } = await pausedRewind(revision, 3);
  await conclave.output('put', 'meanwhile', '1');
  child.kill('SIGCONT');
  const { undo, ...rewound } = JSON.parse((await outcome).stdout);
  expect(rewound).toMatchObject({
    restored: 20_000,
    otherWrites: { count: 1, keys: [{ key: 'meanwhile' }] },
  });
  expect(await conclave.output('exec', 'DBSIZE')).toContain('20000');
  await conclave.output(...undo.split(' ').slice(1), '--yes');
  expect(await conclave.output('scan')).toBe('later\nmeanwhile\n');
});
