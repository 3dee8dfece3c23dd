/** Common Redis clients with a cluster that requires a password. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster as ClusterOfIoredis, Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Cluster, hasProgram } from './cluster.js';

const PASSWORD = 'open sésame $now';
const folder = mkdtempSync(join(tmpdir(), 'conclave-password-'));
const file = join(folder, 'password');
writeFileSync(file, `${PASSWORD}\n`);
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(['raft', 'paxos'])('a %s cluster with a password', (engine) => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.upForAll({ nodes: 3, flags: ['--engine', engine, '--password-file', file] });
  });
  afterAll(() => cluster.close());

  const portOf = (id: string): number => cluster.member(id).clientPort;

  it('warns that a reader of dotenv files changes the password', async () => {
    const warning = async (shell: string): Promise<string> =>
      (await cluster.run('env', '--shell', shell)).stderr;
    expect(await warning('dotenv')).toContain('dotenv-expand may change REDIS_PASSWORD');
    expect(await warning('sh')).toBe('');
  });

  it('accepts ioredis with the password', async () => {
    const client = new Redis({ port: portOf('n2'), password: PASSWORD, maxRetriesPerRequest: 0 });
    onTestFinished(() => client.disconnect());
    expect(await client.set('io', '1')).toBe('OK');
    expect(await client.incr('io')).toBe(2);
    const named = new Redis({ port: portOf('n1'), username: 'default', password: PASSWORD });
    onTestFinished(() => named.disconnect());
    expect(await named.get('io')).toBe('2');
  });

  it('rejects ioredis without a password and with a wrong one', async () => {
    const greeting = new Redis({ port: portOf('n1'), retryStrategy: null }).on('error', () => undefined);
    onTestFinished(() => greeting.disconnect());
    await expect(greeting.get('io')).rejects.toThrow('NOAUTH');
    // In RESP2 it sends no HELLO, so it gets as far as a command.
    const bare = new Redis({
      port: portOf('n1'),
      protocol: 2,
      maxRetriesPerRequest: 0,
      enableReadyCheck: false,
    });
    onTestFinished(() => bare.disconnect());
    await expect(bare.get('io')).rejects.toThrow('NOAUTH Authentication required.');
    const wrong = new Redis({ port: portOf('n1'), protocol: 2, lazyConnect: true, enableReadyCheck: false });
    onTestFinished(() => wrong.disconnect());
    wrong.on('error', () => undefined);
    await wrong.connect();
    await expect(wrong.auth('open sesame')).rejects.toThrow(
      'WRONGPASS invalid username-password pair or user is disabled.',
    );
    await expect(wrong.auth('someone', PASSWORD)).rejects.toThrow('WRONGPASS');
    await expect(wrong.get('io')).rejects.toThrow('NOAUTH');
  });

  it('accepts ioredis in cluster mode', async () => {
    const client = new ClusterOfIoredis([{ host: '127.0.0.1', port: portOf('n1') }], {
      redisOptions: { password: PASSWORD },
    });
    onTestFinished(() => client.disconnect());
    expect(await client.set('cluster', 'x')).toBe('OK');
    expect(await client.get('cluster')).toBe('x');
  });

  it.each([2, 3] as const)('accepts node-redis with the password (RESP%i)', async (RESP) => {
    const client = createClient({ url: `redis://127.0.0.1:${portOf('n3')}`, password: PASSWORD, RESP });
    client.on('error', () => undefined);
    await client.connect();
    onTestFinished(() => client.destroy());
    expect(await client.set('nr', 'x')).toBe('OK');
    expect(await client.get('nr')).toBe('x');
    const wrong = createClient({
      url: `redis://127.0.0.1:${portOf('n3')}`,
      password: 'wrong',
      RESP,
      socket: { reconnectStrategy: false },
    });
    wrong.on('error', () => undefined);
    await expect(wrong.connect()).rejects.toThrow('WRONGPASS');
  });

  it.skipIf(!hasProgram('redis-cli'))('accepts redis-cli -a', async () => {
    const cli = async (...args: string[]): Promise<string> => {
      const { stdout, stderr } = await promisify(execFile)('redis-cli', [
        '-p',
        String(portOf('n1')),
        '--no-auth-warning',
        ...args,
      ]);
      return `${stdout}${stderr}`;
    };
    expect(await cli('-a', PASSWORD, 'SET', 'cli', 'x')).toBe('OK\n');
    expect(await cli('-a', PASSWORD, '--user', 'default', '-3', 'GET', 'cli')).toBe('x\n');
    const { REDIS_URL } = JSON.parse(await cluster.command('env', '--json'));
    expect(await cli('-u', REDIS_URL, 'GET', 'cli')).toBe('x\n');
    expect(await cli('GET', 'cli')).toBe('NOAUTH Authentication required.\n\n');
    expect(await cli('-a', 'wrong', 'GET', 'cli')).toContain('WRONGPASS invalid username-password pair');
    expect(await cli('-a', PASSWORD, 'CONFIG', 'GET', 'requirepass')).not.toContain(PASSWORD);
  });
});
