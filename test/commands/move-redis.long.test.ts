/** All types travel through every engine, a backup, real Redis and a real Redis Cluster. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { findProgram } from '../../src/base/system/programs.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { certify, saveCertified } from '../certificates.js';
import { freePort } from '../cluster/local/free-ports.js';
import { HOST, senderTo, startRedisCluster, startServer } from '../cluster/transfer/redis/redis-servers.js';
import { fillSample, SAMPLE_KEY_COUNT, type Send, viewSample } from '../cluster/transfer/sample-keys.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const hasRedis = findProgram('redis-server', process.env) !== null;
const PASSWORD = 'se/cr@et';
let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave();
});

afterEach(() => conclave.remove());

const urlOf = (port: number): string => `redis://${HOST}:${port}`;

async function portOf(...command: readonly string[]): Promise<number> {
  const { nodes }: ClusterStatus = await conclave.json(...command, '--nodes', '1');
  return nodes[0]!.port;
}

function move(
  from: string,
  to: string,
  ...flags: readonly string[]
): Promise<{ readonly to: { digest: string } }> {
  return conclave.json('move', '--from', from, '--to', to, ...flags);
}

async function filled(port: number): Promise<Send> {
  const send = senderTo(port);
  await fillSample(send);
  return send;
}

describe.skipIf(!hasRedis || !hasEtcd)('with Redis (needs redis-server and etcd)', () => {
  test('sparse and dense HyperLogLogs count on after a move from Redis, and after one back', async () => {
    const [first, last] = [await startServer(), await startServer()];
    const node = await portOf('up');
    const countOn = async (port: number, prefix: string): Promise<unknown> => {
      const send = senderTo(port);
      const counts = [await send(['PFCOUNT', 'sparse']), await send(['PFCOUNT', 'dense'])];
      const elements = Array.from({ length: 20_000 }, (_, at) => prefix + at);
      await send(['PFADD', 'sparse', ...elements.slice(0, 200)]);
      await send(['PFADD', 'dense', ...elements]);
      for (const key of ['sparse', 'dense']) {
        expect(await send(['PFDEBUG', 'ENCODING', key])).toBe(key);
        counts.push(await send(['PFCOUNT', key]), await send(['GETRANGE', key, '16', '-1']));
      }
      return counts;
    };
    await countOn(first, 'a');
    await move(urlOf(first), 'default');
    expect(await countOn(node, 'b')).toEqual(await countOn(first, 'b'));
    await move('default', urlOf(last));
    expect(await countOn(last, 'c')).toEqual(await countOn(first, 'c'));
  });

  test('keys stay the same through every engine, a backup, a Redis Cluster, and back to Redis', async () => {
    const [first, last] = [await startServer(), await startServer()];
    const expected = await viewSample(await filled(first));
    const etcd = await portOf('up', '-c', 'etcd', '--engine', 'etcd');
    const arrived = await move(urlOf(first), 'etcd');
    expect(arrived).toMatchObject({ from: { engine: 'redis' }, copied: SAMPLE_KEY_COUNT, complete: true });
    const file = join(conclave.home.folder, 'backup');
    expect(await conclave.json('backup', file, '-c', 'etcd')).toMatchObject({ keys: SAMPLE_KEY_COUNT });
    const paxos = await portOf('restore', file, '-c', 'paxos', '--engine', 'paxos');
    const raft = await portOf('up', '-c', 'raft');
    await move('paxos', 'raft');
    const [one = 0, other = 0] = await startRedisCluster();
    await move('raft', urlOf(one));
    expect((await move(urlOf(other), urlOf(last))).to.digest).toBe(arrived.to.digest);
    for (const port of [etcd, paxos, raft, last]) {
      const send = senderTo(port);
      expect(await viewSample(send)).toEqual(expected);
      const [, keys] = (await send(['SCAN', '0', 'TYPE', 'zset', 'COUNT', '1000'])) as [string, string[]];
      expect(keys.sort()).toEqual(['large:zset', 'zset']);
    }
    for (const [from, to] of [
      [urlOf(one), urlOf(other)],
      ['raft', urlOf(raft)],
    ] as const) {
      expect(await conclave.failure('move', '--from', from, '--to', to, '--wipe', '-y')).toMatchObject({
        code: 'SAME_CLUSTER',
      });
    }
    await senderTo(raft, { db: 3 })(['SET', 'elsewhere', '1']);
    expect(
      (await conclave.failure('move', '--from', 'raft', '--to', urlOf(one), '--wipe', '-y')).message,
    ).toContain('has no database 3');
  });

  test('databases keep their numbers, unless a URL names one', async () => {
    const [from, to] = [await startServer(), await startServer()];
    const long = 'x'.repeat(100_000);
    await senderTo(from)(['MSET', 'empty', '', 'long', long]);
    await senderTo(from, { db: 5 })(['SET', 'key', 'five']);
    await move(urlOf(from), urlOf(to));
    expect(await senderTo(to)(['MGET', 'empty', 'long', 'key'])).toEqual(['', long, null]);
    expect(await senderTo(to, { db: 5 })(['GET', 'key'])).toBe('five');
    expect(await conclave.failure('move', '--from', urlOf(from), '--to', urlOf(to))).toMatchObject({
      code: 'TARGET_NOT_EMPTY',
    });
    expect(await move(`${urlOf(from)}/5`, `${urlOf(to)}/7`)).toMatchObject({ copied: 1, deleted: 0 });
    expect(await senderTo(to, { db: 7 })(['KEYS', '*'])).toEqual(['key']);
  });

  test('a move over TLS continues after a failure, and its password is in no message or file', async () => {
    const [certificate, key] = saveCertified(temporaryFolder(), certify('redis'));
    const tlsPort = await freePort();
    const tls = [
      '--tls-port',
      `${tlsPort}`,
      '--tls-cert-file',
      certificate,
      '--tls-key-file',
      key,
      '--tls-ca-cert-file',
      certificate,
    ];
    const target = senderTo(await startServer(...tls, '--requirepass', PASSWORD), { password: PASSWORD });
    const source = await startServer();
    const expected = await viewSample(await filled(source));
    const trust = ['--cacert', certificate, '--cert', certificate, '--key', key];
    const secure = (password: string): string =>
      `rediss://:${encodeURIComponent(password)}@${HOST}:${tlsPort}`;
    const fail = (...flags: string[]): ReturnType<Conclave['failure']> =>
      conclave.failure('move', '--from', urlOf(source), '--to', ...flags);
    // Every hash is left without its expiry time.
    await target(['ACL', 'SETUSER', 'default', '-pexpireat']);
    const failures = [
      await fail(secure(PASSWORD)),
      await fail(secure(`${PASSWORD}2`), ...trust),
      await fail(`rediss://:${PASSWORD}@${HOST}:${tlsPort}`),
      await fail('default', secure(PASSWORD)),
      await fail(secure(PASSWORD), ...trust),
    ];
    expect(failures.map(({ exit }) => exit)).toEqual([1, 1, 2, 2, 1]);
    expect(failures.map(({ code }) => code)).toEqual([
      'BAD_CERTIFICATE',
      'WRONG_PASSWORD',
      'BAD_URL',
      'USAGE',
      'REFUSED',
    ]);
    const files = readdirSync(conclave.home.movesFolder, { recursive: true, withFileTypes: true }).filter(
      (one) => one.isFile(),
    );
    const saved = files.map(({ name, parentPath }) => readFileSync(join(parentPath, name), 'latin1'));
    expect(saved.join()).toContain(`--to rediss://${HOST}:${tlsPort}`);
    expect(JSON.stringify([failures, saved])).not.toMatch(/cr(@|%40)et/);
    await target(['ACL', 'SETUSER', 'default', '+pexpireat']);
    const file = join(conclave.home.folder, 'password');
    writeFileSync(file, PASSWORD);
    await move(urlOf(source), `rediss://${HOST}:${tlsPort}`, ...trust, '--to-password-file', file);
    expect(await viewSample(target)).toEqual(expected);
    expect(readdirSync(conclave.home.folder)).not.toContain('moves');
  });
});
