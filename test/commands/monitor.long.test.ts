/** `monitor` on real clusters, and MONITOR and SLOWLOG against a real Redis. */

import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { freePort } from '../cluster/local/free-ports.js';
import { eventually } from '../eventually.js';
import { hasProgram } from '../process/cluster.js';
import { startRedis } from '../process/redis-comparison/comparison.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { TestClient } from '../server/redis/harness.js';
import { Conclave } from './conclave.js';

const SCRIPT = "redis.call('set', KEYS[1], ARGV[1]) return redis.call('Incr', KEYS[1])";
const KINDS = [
  ['--engine', 'raft'],
  ['--engine', 'paxos'],
  ['--shards', '2'],
  ...(hasEtcd ? [['--engine', 'etcd']] : []),
];

async function open(port: number): Promise<TestClient> {
  const client = await TestClient.open(port);
  onTestFinished(() => void client.socket.destroy());
  return client;
}

describe.each(KINDS)('with %s %s', (flag, value) => {
  const conclave = new Conclave();
  beforeAll(() => conclave.output('up', flag, value, '--election-timeout', '1000'));
  afterAll(() => conclave.remove());

  async function connect(isWanted = (role: string | null) => role !== 'leader'): Promise<TestClient> {
    const { nodes }: ClusterStatus = await conclave.json('status');
    return open(nodes.findLast(({ process, role }) => process === 'running' && isWanted(role))!.port!);
  }

  async function monitor(...flags: string[]) {
    const started = conclave.start(['monitor', ...flags]);
    const seen = { out: '', remarks: '' };
    started.child.stdout?.on('data', (chunk) => (seen.out += chunk));
    started.child.stderr?.on('data', (chunk) => (seen.remarks += chunk));
    onTestFinished(() => void started.child.kill('SIGKILL'));
    await eventually(() => expect(seen.remarks + seen.out).toContain('Following'));
    return { ...started, seen };
  }

  test('shows commands with their replies and the calls of scripts, and none of its own', async () => {
    const client = await connect();
    await client.call('CLIENT SETNAME shop');
    const { outcome } = await monitor('--count', '4');
    await conclave.output('status');
    for (const [words, reply] of [
      [['EVAL', SCRIPT, '1', 'k', '41'], 42],
      [['SET', 'a b', '\x1b[2J'], 'OK'],
      [['GET', 'a b'], '\x1b[2J'],
    ] as const)
      expect(await client.call(words)).toBe(reply);
    await client.call('AUHT secret');
    const { code, stdout } = await outcome;
    expect([code, ...stdout.replace(/^\d\d:\d\d:\d\d\.\d{3} | \([\d.]+ m?s\)$/gm, '').split('\n')]).toEqual([
      0,
      `shop [0] EVAL "redis.call('set', KEYS[1], ARGV[1]) retu"... 1 k 41 -> 42`,
      '    SET k 41',
      '    INCR k',
      'shop [0] SET "a b" "\\x1b[2J" -> OK',
      'shop [0] GET "a b" -> \\x1b[2J',
      'shop [0] AUHT (redacted) -> (error) ERR unknown command',
      '',
    ]);
  });

  test('monitor --prefix shows only commands on keys that start with it', async () => {
    const { outcome } = await monitor('--prefix', 'm?:', '--limit', '1');
    for (const key of ['mx:a', 'm?:a']) await conclave.output('exec', '--at', 'n1', 'GET', key);
    expect((await outcome).stdout).toContain('m?:a');
  });

  test('names a script alike for EVAL and EVALSHA, on a node that has not seen its text', async () => {
    const [loader, client] = [await connect((role) => role !== 'follower'), await connect()];
    const text = '--[[\n  Counts a visit.\n]]\nreturn 1';
    const sha = String(await loader.call(['SCRIPT', 'LOAD', text]));
    const { outcome } = await monitor('--json', '--count', '5', '--commands', 'EVAL,EVALSHA,EVALSHA_RO');
    const bySha = ['EVALSHA', sha, '1', 'k'];
    for (const words of [
      ['evalsha_ro', sha.toUpperCase(), '1', 'k'],
      ['EVAL', text, '1', 'k'],
      ['EVAL', text, 'no number'],
      ['EVALSHA', 'F'.repeat(40), '1', 'k'],
      // Paxos refuses MULTI, so there the script runs by itself.
      ...(value === 'paxos' ? [bySha] : ['MULTI', bySha, 'EXEC']),
    ])
      await client.call(words);
    const lines = (await outcome).stdout.trim().split('\n').slice(1);
    const script = { sha, title: 'Counts a visit' };
    expect(lines.map((line) => JSON.parse(line)).map((seen) => seen.script ?? seen.calls[0].script)).toEqual([
      ...[script, script, script],
      { sha: 'f'.repeat(40) },
      script,
    ]);
  });

  if (value !== 'raft') return;

  test.skipIf(!hasProgram('redis-server'))('MONITOR and SLOWLOG on a follower agree with Redis', async () => {
    const port = await freePort();
    onTestFinished(await startRedis(port));
    const session = async (watcher: TestClient, client: TestClient) => {
      await client.ask('FLUSHALL', 'CLIENT SETNAME shop');
      await watcher.call('MONITOR');
      const replies = await client.ask(
        ['eval', SCRIPT, '1', 'k', '1'],
        [
          'eval',
          "redis.pcall('nosuch') redis.pcall('get') redis.call('select', 2) return redis.call('ping')",
          '0',
        ],
        ['EVAL', SCRIPT, '1', 'k', 'no number'],
        ...['MULTI', ['eval', SCRIPT, '1', 'k', '5'], 'get k', 'EXEC'],
        ...['SELECT 3', 'get k', 'SELECT 99', 'RESET', 'CLIENT SETNAME shop', 'MULTI', 'EXEC now'],
      );
      // Their replies differ, or are compared elsewhere.
      await client.ask(
        ...[
          'SLOWLOG LEN',
          'SLOWLOG HELP',
          'CLIENT LIST',
          'CLIENT ID',
          'CLIENT UNPAUSE',
          'CLIENT KILL ID 999999',
        ],
        ...[
          'CONFIG GET save',
          'CONFIG HELP',
          'ACL WHOAMI',
          'ACL USERS',
          'LATENCY LATEST',
          'PFDEBUG ENCODING k',
          'ROLE',
        ],
        ...['MULTI', 'CLIENT LIST', 'SELECT 0', 'EXEC', 'ECHO end'],
      );
      const lines = [];
      while (!lines.at(-1)?.endsWith('"end"'))
        lines.push(String(await watcher.next(1)).replace(/^\S+ |127[\d.:]+/g, ''));
      watcher.socket.destroy();
      const many = ['sadd', 's', ...Array.from({ length: 40 }, (_, at) => 'm'.repeat(at * 10))];
      const commands = [
        'slowlog reset',
        many,
        ['set', 'long', 'x'.repeat(9000)],
        'nosuch',
        'get',
        'auth secret',
        'multi',
        'del k',
        'exec',
      ];
      for (const each of ['CONFIG SET slowlog-log-slower-than 0', ...commands]) await client.call(each);
      const log = (await client.call('SLOWLOG GET -1')) as [
        number,
        number,
        number,
        string[],
        string,
        string,
      ][];
      await client.call('CONFIG SET slowlog-log-slower-than 10000');
      return { replies, lines, log: log.map(([id, , , words, , name]) => [log[0]![0] - id, words, name]) };
    };
    const ofRedis = await session(await open(port), await open(port));
    expect(ofRedis.lines).toContain('[0 lua] "Incr" "k"');
    expect(await session(await connect(), await connect())).toEqual(ofRedis);
  });

  test('skips commands while its output is not read, and says how many', async () => {
    const client = await connect((role) => role === 'leader');
    const { child, seen } = await monitor('--json');
    child.stdout?.pause();
    // In small portions, so that it is not the node that has to skip them.
    for (let sent = 0; sent < 1000; sent += 10)
      await client.ask(...Array(10).fill(['ECHO', 'x'.repeat(8000)]));
    child.stdout?.resume();
    const lines = () =>
      seen.out
        .split('\n')
        .slice(1, -1)
        .map((line) => JSON.parse(line));
    await eventually(() => expect(lines().reduce((sum, { count = 1 }) => sum + count, 0)).toBe(1000));
    expect(lines().filter(({ type }) => type === 'command').length).toBeLessThan(1000);
  });

  test('continues through a failover and on a new member, and ends with Ctrl-C', async () => {
    const { child, outcome, seen } = await monitor('--json', '--match', 'job:*');
    await conclave.output('node', 'kill', 'leader');
    await conclave.output('node', 'start', 'all');
    await eventually(() => expect(seen.out).toMatch(/does not answer.*\n.*its commands are shown/));
    await conclave.output('node', 'add');
    for (const node of ['n1', 'n2', 'n3', 'n4']) {
      await eventually(async () => {
        await conclave.output('exec', '--at', node, 'MSET', 'other', '1');
        await conclave.output('exec', '--at', node, 'SET', 'job:é', node);
        expect(seen.out).toContain(`"node":"${node}"`);
      });
    }
    child.kill('SIGINT');
    expect((await outcome).code).toBe(130);
    const lines = seen.out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    for (const line of lines.filter(({ type }) => type !== 'notice'))
      expect(line).toMatchObject({
        type: 'command',
        words: ['SET', 'job:é', line.node],
        keys: ['job:é'],
        reply: 'OK',
      });
  });
});

test('events names a stopped cluster, and monitor and watch end when a new one takes its name', async () => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  await conclave.output('up', '--nodes', '1');
  const followers = [['monitor'], ['watch', 'k']].map((line) => conclave.start(line));
  for (const { child } of followers) onTestFinished(() => void child.kill('SIGKILL'));
  await Promise.all(followers.map(({ child }) => once(child.stderr!, 'data')));
  await conclave.output('down');
  expect(await conclave.failure('events')).toMatchObject({
    code: 'UNREACHABLE',
    message: '"default" is stopped.',
  });
  await conclave.output('down', '--wipe', '--yes');
  await conclave.output('up', '--nodes', '1');
  for (const { outcome } of followers)
    expect(await outcome).toMatchObject({ code: 1, stderr: expect.stringContaining('was replaced') });
});
