/** An endpoint on the port and address that the user has chosen. */
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { startLocalCluster } from '../../../src/cluster/library/start-cluster.js';
import { endpointFile } from '../../../src/cluster/local/registry/endpoint-file.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { freePort } from '../local/free-ports.js';
import { EndpointCluster } from './endpoint-cluster.js';

const HAS_IPV6 = Object.values(networkInterfaces())
  .flat()
  .some((one) => one?.address === '::1');
const LAST_HOST = HAS_IPV6 ? '::1' : '127.0.0.1';

async function occupy(port: number, host: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy()).listen({ port, host, ipv6Only: host === '::' });
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return server;
}

function increment(url: string): Promise<number> {
  const redis = new Redis(url, { retryStrategy: null }).on('error', () => undefined);
  return redis.incr('count').finally(() => redis.disconnect());
}

test.for(['127.0.0.1', '0.0.0.0', ...(HAS_IPV6 ? ['::1', '::'] : [])])(
  'a listener on %s keeps the command from running',
  async (host) => {
    const port = await freePort();
    const file = join(temporaryFolder(), 'ran');
    await occupy(port, host);
    expect(
      await new EndpointCluster().failure('run', '--port', `${port}`, '--', 'touch', file),
    ).toMatchObject({ code: 'PORT_TAKEN' });
    expect(existsSync(file)).toBe(false);
  },
);

test('the port changes only when the user asks', async () => {
  const cluster = new EndpointCluster();
  const { pid, port: first } = await cluster.up('--nodes', '1', '--standalone');
  const port = await freePort();
  const other = await occupy(port, LAST_HOST);
  expect(await cluster.failure('up', '--port', `${port}`)).toMatchObject({ code: 'PORT_TAKEN' });
  expect(await cluster.failure('up', '--bind', '0.0.0.0')).toMatchObject({ code: 'USAGE' });
  expect(await cluster.up('--port', `${first}`)).toMatchObject({ pid, port: first });
  other.close();
  expect(await cluster.up('--port', `${port}`)).toMatchObject({ port, standalone: true });
  await cluster.output('down');
  const later = await occupy(port, LAST_HOST);
  expect(await cluster.failure('up')).toMatchObject({ code: 'PORT_TAKEN' });
  expect((await cluster.run(['env'])).stderr).toContain('may lead to another server');
  later.close();
  expect(await cluster.up('--bind', LAST_HOST)).toMatchObject({ host: LAST_HOST, port });
  const { REDIS_URL } = await cluster.json('env');
  expect(await increment(REDIS_URL)).toBe(1);
  const bound = () => JSON.parse(readFileSync(endpointFile(cluster.home, 'default'), 'utf8')).bind;
  expect(bound()).toBe(HAS_IPV6 ? '::1' : undefined);
  await cluster.up('--bind', 'localhost');
  expect(bound()).toBeUndefined();
});

test('the library serves both meanings of localhost, with a password', async () => {
  const port = await freePort();
  const cluster = await startLocalCluster({ nodes: 1, port, bind: '0.0.0.0', password: 'a b' });
  onTestFinished(() => cluster.stop());
  expect(cluster.url).toBe(`redis://default:a%20b@127.0.0.1:${port}`);
  expect(await increment(cluster.url)).toBe(1);
  if (HAS_IPV6) expect(await increment(cluster.url.replace('127.0.0.1', '[::1]'))).toBe(2);
  await expect(increment(`redis://127.0.0.1:${port}`)).rejects.toThrow('NOAUTH');
  await expect(startLocalCluster({ port })).rejects.toMatchObject({ code: 'PORT_TAKEN' });
});

test.for([
  [{ port: 0 }, 'port must be a whole number from 1024'],
  [{ port: 7000, endpoint: false }, 'needs the endpoint'],
  [{ bind: '::1', endpoint: false }, 'needs the endpoint'],
  [{ bind: '[0::0]' }, 'on :: needs a password'],
  [{ bind: '0.0.0.0', password: '' }, 'it is empty'],
  [{ bind: '127.0.0.1:7000' }, 'not an IP address'],
] as const)('%j is refused', async ([options, reason]) => {
  await expect(startLocalCluster(options)).rejects.toThrow(reason);
});

test('the line that repeats a run has the flags, and not the password', async () => {
  const password = join(temporaryFolder(), 'password');
  writeFileSync(password, 'swordfish');
  const flags = ['--port', `${await freePort()}`, '--bind', '0.0.0.0', '--password-file', password];
  const { code, stderr, stdout } = await new EndpointCluster().run([
    'run',
    '--chaos',
    '--seed',
    '1',
    ...flags,
    '--',
    'false',
  ]);
  expect(code).toBe(1);
  expect(stderr).toContain(flags.join(' '));
  expect(stdout + stderr).not.toContain('swordfish');
});
