/** Backups of running clusters, and new clusters made from them. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { OutputBuffer } from '../../src/base/bytes/output-buffer.js';
import type { Reply } from '../../src/base/resp/reply.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { ArchiveWriter } from '../../src/contracts/archive/archive-writer.js';
import { beginRecord } from '../../src/contracts/archive/record.js';
import { connectToNode } from '../connect-to-node.js';
import { eventually } from '../eventually.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const CALL_MS_MAX = 30_000;
const PAIRS = 50;
let conclave: Conclave;

beforeAll(async () => {
  conclave = new Conclave({ timing: 'default' });
  // The first test needs one leader under its load, and deletes this cluster. The others wait for elections.
  await conclave.output('up', '--election-timeout', '3000', '--no-lease-reads');
});

/** Starts the nodes that the test before has ended. */
beforeEach(async () => {
  // Under a lease, a leader still serves a backup for a moment after it has lost its majority.
  await conclave.output('up', '--no-lease-reads');
  await conclave.output('wait', '--for', 'healthy');
});

afterAll(() => conclave.remove());

async function connectTo(cluster: string, place = 0): Promise<NodeConnection> {
  const { nodes }: ClusterStatus = await conclave.json('status', '-c', cluster);
  const { host, id, port } = nodes[place]!;
  return connectToNode({ id, host, clientPort: port }, { password: null, timeoutMs: CALL_MS_MAX });
}

function call(connection: NodeConnection, ...words: string[]): Promise<Reply> {
  return connection.call(words, CALL_MS_MAX);
}

/** Changes both keys of a pair together, again and again, until the connection is lost. */
class PairWriter {
  /** The number that was last acknowledged for each pair. */
  readonly acknowledged = new Array<number>(PAIRS).fill(0);
  readonly ended: Promise<void>;

  constructor(connection: NodeConnection) {
    this.ended = this.run(connection).catch(() => undefined);
  }

  private async run(connection: NodeConnection): Promise<void> {
    for (let number = 1; ; number += 1) {
      const pair = number % PAIRS;
      await Promise.all([
        call(connection, 'MULTI'),
        call(connection, 'SET', `left:${pair}`, String(number)),
        call(connection, 'SET', `right:${pair}`, String(number)),
        call(connection, 'EXEC'),
      ]);
      this.acknowledged[pair] = number;
    }
  }
}

test('a backup under load shows one moment, and outlives its cluster on another engine', async () => {
  const file = join(temporaryFolder(), 'backup');
  const direct = await connectTo('default');
  const expiresAtMs = Date.now() + 3_600_000;
  await call(direct, 'SET', 'expires', 'later', 'PXAT', String(expiresAtMs));
  await call(direct, 'SELECT', '9');
  await call(direct, 'SET', '\0ÿ', 'binary\r\n');
  await call(direct, 'SELECT', '0');
  const writer = new PairWriter(await connectTo('default', 1));
  await eventually(() => expect(Math.min(...writer.acknowledged)).toBeGreaterThan(0));
  const before = [...writer.acknowledged];
  // The first election may have needed several terms.
  const { term }: ClusterStatus = await conclave.json('wait', '--for', 'leader');
  // Long enough to be in the backup, even on a busy machine.
  const goneAtMs = Date.now() + 5000;
  await call(direct, 'SET', 'gone', 'soon', 'PXAT', String(goneAtMs));
  await call(direct, 'LOCK', 'FLOOR', '8000000000000000');
  const token = await call(direct, 'LOCK', 'ACQUIRE', 'a', 'x', '60000');
  direct.close();
  const saved: { keys: number; index: number } = await conclave.json('backup', file);
  expect(saved).toMatchObject({ cluster: 'default', engine: 'raft', file, keys: 2 * PAIRS + 3, term });
  expect(saved.index).toBeGreaterThan(before.length);
  conclave.kill();
  await writer.ended;
  await conclave.output('down', '--wipe', '--yes');
  await eventually(() => expect(Date.now()).toBeGreaterThan(goneAtMs));

  const output = await conclave.output('restore', file, '-c', 'copy', '--engine', 'paxos', '--nodes', '1');
  expect(output).toMatch(/^Restored 102 keys of cluster "default", saved at .* Left out 1 key that expired/);
  const copy = await connectTo('copy');
  for (const [pair, acknowledged] of before.entries()) {
    const [left, right] = [await call(copy, 'GET', `left:${pair}`), await call(copy, 'GET', `right:${pair}`)];
    expect(left).toBe(right);
    expect(Number(left)).toBeGreaterThanOrEqual(acknowledged);
  }
  expect(await call(copy, 'PEXPIRETIME', 'expires')).toBe(expiresAtMs);
  expect(await call(copy, 'GET', 'gone')).toBe(null);
  expect(await call(copy, 'LOCK', 'ACQUIRE', 'a', 'y', '60000')).toBe(Number(token) + 1);
  await call(copy, 'SELECT', '9');
  expect(await call(copy, 'GET', '\0ÿ')).toBe('binary\r\n');
  copy.close();

  const again = join(temporaryFolder(), 'again');
  expect(await conclave.json('backup', again, '-c', 'copy')).toMatchObject({
    keys: 102,
    index: null,
    term: null,
  });
  await conclave.output('restore', again, '-c', 'third', '--nodes', '1', '--ephemeral');
  expect(await conclave.output('exec', '-c', 'third', '--', 'DBSIZE')).toBe('(integer) 101\n');
  await conclave.output('down', '-c', 'third');
  await conclave.output('down', '-c', 'copy', '--wipe', '--yes');
});

test('a failed backup leaves no file, and keeps the one that was there', async () => {
  const folder = temporaryFolder();
  const file = join(folder, 'backup');
  writeFileSync(file, 'earlier');
  await conclave.output('node', 'stop', 'n2,n3');
  expect(await conclave.failure('backup', file, '--timeout', '1s')).toMatchObject({
    exit: 1,
    code: 'NO_QUORUM',
  });
  expect([readdirSync(folder), readFileSync(file, 'utf8')]).toEqual([['backup'], 'earlier']);
  expect(await conclave.failure('backup', folder)).toMatchObject({ exit: 2, code: 'FILE_FAILED' });
  expect(await conclave.failure('backup', join(folder, 'none', 'x'))).toMatchObject({ code: 'FILE_FAILED' });
  expect(await conclave.failure('backup', file, '--at', 'n7')).toMatchObject({ code: 'UNKNOWN_NODE' });
});

test('import asks before a backup replaces a key, in any database', async () => {
  const file = join(temporaryFolder(), 'backup');
  const key = ['asked', '--db', '3'];
  await conclave.output('exec', 'FLUSHALL');
  await conclave.output('put', 'asked', 'old', '--db', '3');
  await conclave.output('backup', file);
  await conclave.output('put', 'asked', 'newer', '--db', '3');
  expect(await conclave.failure('import', file)).toMatchObject({
    code: 'CONFIRMATION_NEEDED',
    message: expect.stringContaining('1 key of the backup (asked)'),
  });
  expect(await conclave.output('get', ...key)).toBe('newer');
  await conclave.output('import', file, '--yes');
  expect(await conclave.output('get', ...key)).toBe('old');
  await conclave.output('del', ...key);
  await conclave.output('import', file);
  expect(await conclave.output('del', ...key)).toBe('1\n');
});

test('restore refuses an existing cluster and damaged files, and creates nothing', async () => {
  const file = join(temporaryFolder(), 'backup');
  await conclave.output('put', 'k', 'v'.repeat(1000));
  await conclave.output('backup', file);
  const failure = await conclave.failure('restore', file);
  expect(failure).toMatchObject({ exit: 1, code: 'CLUSTER_EXISTS' });
  expect(failure.hint).toContain('--cluster NAME');
  const whole = readFileSync(file);
  const flipped = Buffer.from(whole);
  flipped[500] = whole.readUInt8(500) ^ 1;
  for (const [bytes, code, message] of [
    [whole.subarray(0, -1), 'BACKUP_DAMAGED', `ends after ${whole.length - 1} bytes`],
    [flipped, 'BACKUP_DAMAGED', 'part 1 at byte'],
    [Buffer.alloc(0), 'BACKUP_DAMAGED', 'it is empty'],
    [Buffer.from('no backup at all'), 'NOT_A_BACKUP', 'it is not a backup'],
  ] as const) {
    writeFileSync(file, bytes);
    const refusal = await conclave.failure('restore', file, '-c', 'copy');
    expect(refusal).toMatchObject({ exit: 2, code, message: expect.stringContaining(message) });
    expect(refusal.message).toContain(file);
  }
  expect(await conclave.failure('restore', `${file}x`, '-c', 'copy')).toMatchObject({ code: 'FILE_FAILED' });
  expect(existsSync(conclave.home.clusterFolder('copy'))).toBe(false);
});

/** Enough that loading it into a Paxos cluster takes a while. */
function writeLongBackup(file: string): void {
  const writer = new ArchiveWriter(crc32);
  const index = { index: null, term: null };
  const pieces = [
    ...writer.begin({ cluster: 'x', engine: 'raft', savedAt: '2026-01-01T00:00:00Z', ...index }),
  ];
  for (let part = 0; part < 100; part += 1) {
    const output = new OutputBuffer();
    for (let key = 0; key < 1000; key += 1) {
      beginRecord(output, 0, null);
      output.writeString(`${part}:${key}`);
      output.writeString('v'.repeat(100));
    }
    pieces.push(...writer.add({ keyCount: 1000, bytes: Buffer.concat(output.take()) }));
  }
  writeFileSync(file, Buffer.concat([...pieces, ...writer.end()]));
}

test.each([
  ['is interrupted', 130, /^Error: Interrupted; the new cluster "copy" was removed again\.$/m],
  [
    'loses its nodes',
    1,
    /^Error: The keys could not be loaded, and the new cluster "copy" was removed again\./m,
  ],
])('a restore that %s removes the new cluster', async (how, code, message) => {
  const file = join(temporaryFolder(), 'backup');
  writeLongBackup(file);
  const running = new Set(conclave.pids());
  const { child, outcome } = conclave.start([
    'restore',
    file,
    '-c',
    'copy',
    '--engine',
    'paxos',
    '--timeout',
    '5s',
  ]);
  await eventually(async () => {
    const copy = await connectTo('copy');
    expect(await call(copy, 'DBSIZE').finally(() => copy.close())).toBeGreaterThan(0);
  });
  if (how === 'is interrupted') child.kill('SIGINT');
  else for (const pid of conclave.pids()) if (!running.has(pid)) process.kill(pid, 'SIGKILL');
  const ended = await outcome;
  expect(ended.stderr).toMatch(message);
  expect(ended.code).toBe(code);
  expect(existsSync(conclave.home.clusterFolder('copy'))).toBe(false);
  expect(new Set(conclave.pids())).toEqual(running);
});

test('snapshot shortens the logs of the chosen nodes, which restart from it', async () => {
  const direct = await connectTo('default');
  await call(direct, 'SET', 'long', 'v'.repeat(50_000));
  direct.close();
  // A snapshot covers only what its node has applied.
  await conclave.output('wait', '--for', 'converged');
  const { nodes }: { nodes: { id: string; index: number; logBytesBefore: number; logBytesAfter: number }[] } =
    await conclave.json('snapshot');
  expect(nodes.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
  for (const { index, logBytesAfter, logBytesBefore } of nodes) {
    expect(index).toBeGreaterThan(1);
    expect(logBytesBefore).toBeGreaterThan(50_000);
    expect(logBytesAfter).toBeLessThan(5000);
  }
  await conclave.output('node', 'restart', 'all');
  expect(await conclave.output('exec', '--', 'STRLEN', 'long')).toBe('(integer) 50000\n');
  expect(await conclave.output('snapshot', 'n2')).toMatch(/^NODE +UP TO ENTRY .*\nn2 /);
  await conclave.output('node', 'kill', 'n3');
  const { code, stderr, stdout } = await conclave.run(['snapshot', 'n2,n3']);
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/^Warning: n3 crashed: it wrote no snapshot\.\nRun: conclave node start n3/),
  ]);
  expect(stdout).toContain('\nn2 ');
  expect(await conclave.failure('snapshot', 'n9')).toMatchObject({ exit: 2, code: 'UNKNOWN_NODE' });
});
