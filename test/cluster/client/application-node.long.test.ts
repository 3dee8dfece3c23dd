/** Commands about clients go from `exec` and the REPL to the node of the application. The tests share a cluster. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { Conclave } from '../../commands/conclave.js';
import { eventually } from '../../eventually.js';
import { TestClient } from '../../server/redis/harness.js';

const cluster = new Conclave({ timing: 'default' });
let status: Required<ClusterStatus>;

beforeAll(async () => {
  const file = join(cluster.home.folder, 'password');
  writeFileSync(file, 'secret', { mode: 0o600 });
  status = await cluster.json(
    'up',
    '--standalone',
    '--no-keep-connections',
    '--election-timeout',
    '1000',
    '--password-file',
    file,
  );
});
afterAll(() => cluster.remove());

async function application(port: number = status.endpoint.port): Promise<TestClient> {
  const client = await TestClient.open(port);
  onTestFinished(async () => {
    client.destroy();
    await eventually(async () => expect(await exec('CLIENT LIST')).not.toContain('name=application'));
  });
  await client.ask('AUTH secret', 'CLIENT SETNAME application');
  return client;
}

function exec(command: string, ...flags: string[]): Promise<string> {
  return cluster.output('exec', ...flags, '--', ...command.split(' '));
}

function lead(node: string): Promise<string> {
  return cluster.output('leader', 'transfer', node);
}

/** Resolves once the command listens, with a function that returns all it has printed. */
async function listen(...words: string[]): Promise<() => string> {
  const { child, outcome } = cluster.start(['exec', '--', ...words]);
  onTestFinished(async () => {
    child.kill();
    await outcome;
  });
  let printed = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (chunk: Buffer) => {
      printed += chunk;
    });
  }
  await eventually(() => expect(printed).toContain('Listening on'));
  return () => printed;
}

test('exec and the REPL find an application that is on neither the first node nor the leader, unless a node is named', async () => {
  await lead('n2');
  await (await application()).call('SUBSCRIBE news');
  await lead('n3');
  expect(await exec('CLIENT LIST')).toContain('name=application');
  expect(await exec('pubsub numsub news')).toContain('(integer) 1');
  expect(await exec('PUBLISH news hello')).toContain('(integer) 1');
  expect(await exec('INFO commandstats')).toContain('cmdstat_subscribe');
  expect(await exec('CLIENT LIST', '--at', 'n1')).not.toContain('name=application');
  const repl = async (...lines: string[]): Promise<string> =>
    (await cluster.run(['repl'], { input: lines.join('\n') })).stdout;
  const listed = await repl('SELECT 2', 'SET a 1', 'CLIENT LIST');
  expect(listed).toContain('name=application');
  expect(listed).toMatch(/db=2 .*cmd=client\|list/);
  expect(await repl('GET a', 'MULTI', 'PUBSUB NUMSUB news', 'EXEC')).toMatch(/news\W+2\) \(integer\) 1/);
  const named = await repl('.at n1', 'CLIENT LIST');
  expect(named).toContain('cmd=client|list');
  expect(named).not.toContain('name=application');
  expect(await exec('CLIENT KILL TYPE pubsub')).toContain('(integer) 1');
});

test('they find an application that is connected to a node directly', async () => {
  await lead('n2');
  await application(status.nodes[2]!.port);
  expect(await exec('CLIENT LIST')).toContain('name=application');
});

test('a subscriber is counted by an application that connects after an election', async () => {
  await lead('n2');
  await listen('SUBSCRIBE', 'news');
  await lead('n3');
  expect(await exec('PUBLISH news hello')).toContain('(integer) 1');
  expect(await (await application()).call('PUBLISH news hello')).toBe(1);
});

test('MONITOR shows an application that connects after an election, and ends when that has to move', async () => {
  await lead('n2');
  const printed = await listen('MONITOR');
  // The endpoint takes another node if the leader is slow to answer.
  const [, node = ''] = /Listening on (n\d)/.exec(printed()) ?? [];
  await lead(node === 'n3' ? 'n1' : 'n3');
  await (await application()).call('GET seen');
  await eventually(() => expect(printed()).toContain('"GET" "seen"'));
  await cluster.output('node', 'pause', node);
  await eventually(() => expect(printed()).toContain(`The connection to ${node} was lost`));
  await cluster.output('node', 'resume', node);
});
