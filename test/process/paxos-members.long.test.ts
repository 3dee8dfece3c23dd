/** Members of a cluster of real Paxos nodes change while clients write. */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type MapReply, OK, type Reply } from '../../src/base/resp/reply.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import type { MemberAddress } from '../../src/contracts/configuration/configuration.js';
import { freeBasePort } from '../cluster/local/free-ports.js';
import { connectToNode } from '../connect-to-node.js';
import { Cluster } from './cluster.js';
import { Load } from './load.js';

const call = (connection: NodeConnection, ...command: string[]): Promise<Reply> =>
  connection.call(command, 60_000);

/** Starts a node with an empty disk that knows the others. It joins once it is added. */
async function startSpare(cluster: Cluster, id: string): Promise<MemberAddress> {
  const clientPort = await freeBasePort(1);
  const address = { id, host: '127.0.0.1', clientPort, peerPort: clientPort + 100 };
  const file = cluster.home.nodeConfigurationFile('default', id);
  const model = cluster.configuration('n1');
  const dataFolder = join(dirname(file), 'data');
  mkdirSync(dirname(file), { recursive: true });
  const configuration = { ...model, nodeId: id, members: [...model.members, address], dataFolder };
  writeFileSync(file, JSON.stringify(configuration));
  const exit = cluster.spawnNode(id);
  onTestFinished(async () => {
    if (cluster.pid(id) !== null) await cluster.signal(id, 'SIGTERM');
    await exit;
  });
  await expect.poll(() => connects(address), { timeout: 20_000 }).toBe(true);
  return address;
}

async function connects(address: MemberAddress): Promise<boolean> {
  return connectToNode(address, { password: null, timeoutMs: 1000 }).then(
    (connection) => {
      connection.close();
      return true;
    },
    () => false,
  );
}

async function rolesSeenBy(connection: NodeConnection): Promise<Record<string, Reply>> {
  const members = (await call(connection, 'PAXOS', 'MEMBERS')) as MapReply[];
  const fields = members.map(({ entries }) => Object.fromEntries(entries));
  return Object.fromEntries(fields.map(({ id, role }) => [String(id), role ?? null]));
}

test('a node that lost its disk is replaced under load, and no acknowledged write is lost', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--engine', 'paxos'] });
  const load = new Load({ members: cluster.members.slice(0, 2) });
  await load.progress(100);
  await cluster.signal('n3', 'SIGKILL');
  rmSync(cluster.configuration('n3').dataFolder, { recursive: true });
  const { clientPort, host, id, peerPort } = await startSpare(cluster, 'n4');
  const [n1, n2] = [await cluster.connect('n1'), await cluster.connect('n2')];
  expect(await call(n1, 'PAXOS', 'ADD', id, host, String(clientPort), String(peerPort))).toEqual(OK);
  expect(await rolesSeenBy(n1)).toEqual({ n1: 'voter', n2: 'voter', n3: 'voter', n4: 'learner' });
  await load.progress(50);
  expect(await call(n2, 'PAXOS', 'PROMOTE', 'n4', 'REPLACING', 'n3')).toEqual(OK);
  await load.progress(50);
  await load.stop();
  const n4 = await connectToNode({ id, host, clientPort }, { password: null, timeoutMs: 5000 });
  onTestFinished(() => n4.close());
  expect(await rolesSeenBy(n4)).toEqual({ n1: 'voter', n2: 'voter', n3: 'removed', n4: 'voter' });
  // Without n1, every read needs the new node.
  await cluster.signal('n1', 'SIGKILL');
  await load.verify(n4);
});

test('if the node that adds a voter is killed, another one completes the change', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--engine', 'paxos'] });
  const [n1, n2] = [await cluster.connect('n1'), await cluster.connect('n2')];
  const keys = Array.from({ length: 5000 }, (_, place) => `key:${place}`);
  await Promise.all(keys.map((key) => call(n1, 'SET', key, key)));
  const { clientPort, host, id, peerPort } = await startSpare(cluster, 'n4');
  expect(await call(n1, 'PAXOS', 'ADD', id, host, String(clientPort), String(peerPort))).toEqual(OK);
  // The scan needs dozens of round trips. Slow ones keep it from ending before the kill.
  await cluster.command('fault', 'delay', '80ms', '--from', 'n1');
  const promoted = call(n1, 'PAXOS', 'PROMOTE', 'n4').catch(() => 'lost');
  await expect.poll(() => rolesSeenBy(n2), { interval: 2, timeout: 20_000 }).toMatchObject({ n4: 'joining' });
  await cluster.signal('n1', 'SIGKILL');
  expect(await promoted).toBe('lost');
  await expect.poll(() => rolesSeenBy(n2), { timeout: 60_000 }).toMatchObject({ n4: 'voter' });
  for (const key of keys.slice(0, 100)) expect(await call(n2, 'GET', key)).toBe(key);
});
