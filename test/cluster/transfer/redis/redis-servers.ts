/** Real servers of Redis on loopback, which end with the test. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Redis, type RedisOptions } from 'ioredis';
import { expect, onTestFinished } from 'vitest';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { eventually } from '../../../eventually.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { freePort, requireListening } from '../../local/free-ports.js';
import type { Send } from '../sample-keys.js';

export const HOST = '127.0.0.1';
const SLOTS = 16_384;

/** Resolves with its port. */
export function startServer(...options: readonly string[]): Promise<number> {
  return startProgram('redis-server', options);
}

/** Like `startServer`, with another release of Redis. */
export async function startProgram(program: string, options: readonly string[] = []): Promise<number> {
  const port = await freePort();
  const basics = ['--port', String(port), '--bind', HOST, '--save', '', '--dir', temporaryFolder()];
  const child = spawn(program, [...basics, ...options], { stdio: 'ignore' });
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await ended;
  });
  await eventually(() => requireListening(port));
  return port;
}

/** Resolves with the ports of three masters. */
export async function startRedisCluster(
  options: readonly string[] = [],
  mastersWithSlots = 3,
): Promise<readonly number[]> {
  const nodes: { port: number; busPort: string; send: Send }[] = [];
  for (let place = 0; place < 3; place += 1) {
    const busPort = String(await freePort());
    const port = await startServer('--cluster-enabled', 'yes', '--cluster-port', busPort, ...options);
    const send = senderTo(port);
    const [first = 0, end = 0] = [place, place + 1].map((edge) =>
      Math.floor((edge * SLOTS) / mastersWithSlots),
    );
    if (place < mastersWithSlots) await send(['CLUSTER', 'ADDSLOTSRANGE', String(first), String(end - 1)]);
    for (const other of nodes) await send(['CLUSTER', 'MEET', HOST, String(other.port), other.busPort]);
    nodes.push({ port, busPort, send });
  }
  for (const { send } of nodes) {
    await eventually(async () =>
      expect(await send(['CLUSTER', 'INFO'])).toMatch(/cluster_state:ok.*cluster_known_nodes:3/s),
    );
    await eventually(async () => expect(await send(['CLUSTER', 'NODES'])).not.toContain('handshake'));
  }
  return nodes.map(({ port }) => port);
}

/** Works with nodes of conclave, too. */
export function senderTo(port: number, options: Omit<RedisOptions, 'replyMapping'> = {}): Send {
  const client = new Redis({ host: HOST, port, protocol: 2, ...options });
  client.on('error', () => undefined);
  onTestFinished(() => client.disconnect());
  const replyOf = (value: unknown): Reply =>
    Array.isArray(value)
      ? value.map(replyOf)
      : Buffer.isBuffer(value)
        ? value.toString('latin1')
        : (value as Reply);
  // In capitals, so that ioredis leaves the replies as they are.
  return async ([name = '', ...words]) =>
    replyOf(
      await client.callBuffer(
        name,
        words.map((word) => Buffer.from(word, 'latin1')),
      ),
    );
}
