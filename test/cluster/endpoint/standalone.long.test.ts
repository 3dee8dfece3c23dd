/** A standalone endpoint beside a real Redis, and from its start to its end. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { encodeRequest } from '../../../src/base/resp/encode-request.js';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { startLocalCluster } from '../../../src/cluster/library/start-cluster.js';
import { endpointFile } from '../../../src/cluster/local/registry/endpoint-file.js';
import { hasProgram } from '../../process/cluster.js';
import { startRedis } from '../../process/redis-comparison/comparison.js';
import { play } from '../../process/redis-comparison/conversation.js';
import { TestClient } from '../../server/redis/harness.js';
import { freePort } from '../local/free-ports.js';
import { rueidisFacts, stackExchangeFacts } from './client-handshakes.js';
import { EndpointCluster } from './endpoint-cluster.js';

const host = '127.0.0.1';
const NOT_SUPPORTED = expect.stringMatching(/^-NOTSUPPORTED/);
const REFUSED = [
  ...['INFO', 'SLOTS', 'SHARDS', 'NODES', 'MYID', 'HELP', 'KEYSLOT a', 'MEET a 1', 'FAILOVER'].map(
    (one) => `CLUSTER ${one}`,
  ),
  ...['READONLY', 'READWRITE', 'ASKING'],
];
const QUESTIONS = [
  ...REFUSED,
  ...['HELLO', 'ROLE', 'INFO cluster', 'INFO replication'],
  ...['cluster-enabled', 'databases', 'replicaof', 'slave-read-only'].map((name) => `CONFIG GET ${name}`),
];
const MISTAKES = [
  'CLUSTER',
  'CLUSTER FOO',
  'CLUSTER KEYSLOT',
  'cluster meet',
  'READONLY a',
  'SENTINEL MASTERS',
  'CONFIG SET cluster-enabled yes',
];
const IN_SCRIPTS = ["'cluster','info'", "'readonly'", "'asking'"].flatMap((words) =>
  ['call', 'pcall'].map((call) => `EVAL return(redis.${call}(${words})) 1 key`),
);

/** The bytes of each reply, without the IDs of the connection and of the server. */
async function answers(port: number, requests: readonly string[], protocol: 2 | 3): Promise<string[]> {
  const lines = requests.map((source) => ({
    source,
    connection: 1,
    bytes: encodeRequest(source.split(' ')),
    replies: 1,
  }));
  const replies = await play({ title: '', lines }, { host, port }, protocol);
  return replies.map((reply, at) =>
    `${requests[at]}: ${reply}`.replaceAll(
      /(?<=\nid\r\n:)\d+|(?<=master_replid:)\w{40}|(?<=\nversion\r\n)\$\d+\r\n[\d.]+/g,
      '#',
    ),
  );
}

async function modeAt(port: number): Promise<unknown> {
  const client = await TestClient.open(port);
  const hello = await client.call('HELLO 3').finally(() => client.destroy());
  return Object(hello).mode;
}

describe.skipIf(!hasProgram('redis-server'))('beside redis-server', () => {
  let redisPort: number;
  let stopRedis: () => Promise<void>;

  beforeAll(async () => {
    redisPort = await freePort();
    stopRedis = await startRedis(redisPort);
  });
  afterAll(() => stopRedis());

  test.for(['raft', 'paxos', 'etcd'] as const)(
    'under %s it gives the same answers',
    async (engine, { skip }) => {
      skip(engine === 'etcd' && !hasProgram('etcd'), 'needs etcd');
      // With this timing, a stall does not make the endpoint close the connection.
      const shape = engine === 'raft' ? { nodes: 3, electionTimeoutMs: 3000 } : { nodes: 1 };
      const cluster = await startLocalCluster({ engine, ...shape });
      onTestFinished(() => cluster[Symbol.asyncDispose]());
      const port = Number(new URL(cluster.url).port);
      const transaction =
        engine === 'paxos' ? [] : ['MULTI', ...QUESTIONS, 'EXEC', 'MULTI', 'CLUSTER FOO', 'EXEC'];
      const requests = [...QUESTIONS, ...MISTAKES, ...IN_SCRIPTS, ...transaction, 'RESET', ...QUESTIONS];
      for (const protocol of [2, 3] as const) {
        expect(await answers(port, requests, protocol)).toEqual(await answers(redisPort, requests, protocol));
        const facts = await stackExchangeFacts(port, protocol);
        const noMessages = engine === 'paxos' && protocol === 2 ? { subscription: NOT_SUPPORTED } : {};
        expect(facts).toEqual({
          ...(await stackExchangeFacts(redisPort, protocol)),
          ...noMessages,
          version: '7.4',
        });
        expect(facts).toMatchObject({ serverType: 'standalone', role: 'master', otherServers: [] });
      }
      // Paxos has no feed of changes, so rueidis needs its option DisableCache there.
      const differences = engine === 'paxos' ? { failures: [NOT_SUPPORTED] } : {};
      expect(await rueidisFacts(port)).toEqual({ ...(await rueidisFacts(redisPort)), ...differences });

      const node = cluster.nodes[0]!.port;
      expect(await stackExchangeFacts(node, 3)).toMatchObject({ serverType: 'cluster' });
      expect(await rueidisFacts(node)).toMatchObject({ isSingleServer: false });
    },
  );
});

test('the mode changes on a running cluster, and outlasts a restart', async () => {
  const cluster = new EndpointCluster();
  const { port, standalone } = await cluster.up('--nodes', '1', '--endpoint');
  const stored = () => JSON.parse(readFileSync(endpointFile(cluster.home, 'default'), 'utf8'));
  expect([standalone, await modeAt(port), stored()]).toEqual([
    undefined,
    'cluster',
    { version: 3, port, standalone: false },
  ]);
  const { closed } = await cluster.connect();
  expect(await cluster.up('--standalone')).toMatchObject({ port, standalone: true });
  await closed;
  await cluster.output('down');
  expect(await cluster.output('up', '--endpoint')).toContain(`:${port}   standalone   running`);
  expect([await modeAt(port), stored().standalone]).toEqual(['standalone', true]);
  await cluster.up('--no-standalone');
  expect([await modeAt(port), stored()]).toEqual(['cluster', { version: 3, port, standalone: false }]);
});

test('up, restore and run give a standalone endpoint, which move knows as an address of its cluster', async () => {
  const cluster = new EndpointCluster();
  const file = join(cluster.home.folder, 'saved.backup');
  const url = `redis://${host}:${(await cluster.up('--nodes', '1')).port}`;
  await cluster.output('put', 'a', '1');
  await cluster.output('backup', file);
  const { endpoint }: Required<ClusterStatus> = await cluster.json(
    'restore',
    file,
    '-c',
    'copy',
    '--nodes',
    '1',
  );
  expect(await modeAt(endpoint.port)).toBe('standalone');
  await cluster.output('put', 'a', '2');
  await cluster.output('move', '--from', url, '--to', `redis://${host}:${endpoint.port}`, '--wipe', '--yes');
  expect(await cluster.output('get', 'a', '-c', 'copy')).toBe('2');
  expect(await cluster.failure('move', '--from', url, '--to', 'default', '--wipe', '--yes')).toMatchObject({
    code: 'SAME_CLUSTER',
  });
  const ask = `require('node:net').connect(process.env.REDIS_PORT, '${host}').end('INFO cluster\\r\\n').pipe(process.stdout)`;
  expect(await cluster.output('run', '--nodes', '1', '--', process.execPath, '-e', ask)).toContain(
    'cluster_enabled:0',
  );
});

test('shards are refused with the reason, before anything starts or changes', async () => {
  const cluster = new EndpointCluster();
  const refusal = { code: 'USAGE', message: expect.stringContaining('keys of several slots') };
  await expect(startLocalCluster({ standalone: true, shards: 2 })).rejects.toMatchObject(refusal);
  for (const command of [['up'], ['restore', 'no.backup']])
    expect(await cluster.failure(...command, '--standalone', '--shards', '2')).toMatchObject(refusal);
  expect(await cluster.run(['run', '--standalone', '--shards', '2', '--', 'true'])).toMatchObject({
    code: 2,
  });
  expect(await cluster.failure('up', '--standalone', '--no-endpoint')).toMatchObject({ code: 'USAGE' });
  await cluster.up('--nodes', '1', '--shards', '2', '--no-endpoint');
  expect(await cluster.failure('up', '--standalone')).toMatchObject(refusal);
  expect(await cluster.up()).toBeUndefined();
});

test.skipIf(!hasProgram('redis-cli')).for(['', '--no-endpoint', '--shards 2'])(
  'the suggestions of "up %s" work in their order',
  async (flags) => {
    const cluster = new EndpointCluster();
    const [, suggestions = ''] = (await cluster.output('up', ...flags.split(' ').filter(Boolean))).split(
      'Try:',
    );
    let printed = '';
    for (const line of suggestions.trim().split('\n')) {
      const [program = '', ...words] = line.trim().split(' ');
      if (words[0] === 'dash') {
        // It runs until it is ended.
        const { child, outcome } = cluster.start(words);
        let shown = '';
        child.stdout?.on('data', (text) => {
          shown += text;
        });
        await expect.poll(() => shown, { timeout: 60_000 }).toMatch(/\bn1\b/);
        child.kill();
        await outcome;
      } else
        printed += program === 'conclave' ? await cluster.output(...words) : execFileSync(program, words);
    }
    expect(printed).toMatch(/^OK\nhello\n.*killed/s);
  },
);
