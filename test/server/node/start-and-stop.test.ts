/** The order in which a node opens and closes its components, also when the stop arrives during the start. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pino from 'pino';
import { afterEach, expect, it, vi } from 'vitest';
import {
  FAULTS_ACTIVE_FILE,
  FAULTS_FOLDER,
  type NodeConfiguration,
} from '../../../src/contracts/configuration/configuration.js';
import { encodeFault, faultFileName } from '../../../src/contracts/faults/saved-fault.js';
import { EtcdReplica } from '../../../src/server/etcd/etcd-replica.js';
import { ClientPort } from '../../../src/server/node/client-port.js';
import { EtcdProcess } from '../../../src/server/node/etcd/etcd-process.js';
import { ClusterNode } from '../../../src/server/node/node.js';
import { PeerTransport } from '../../../src/server/peers/peer-transport.js';
import { ClientServer } from '../../../src/server/redis/connections/client-server.js';
import { RaftReplica } from '../../../src/server/replica/engines/raft/raft-replica.js';
import { isLocked } from '../../../src/server/wal/files/folder-lock.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { listenAs, members } from '../peers/harness.js';
import { configurationOf } from './node-configuration.js';

afterEach(() => vi.restoreAllMocks());

/** Runs a node from its start to its stop, and returns the calls on its components. It is stopped during the call `stopAt`, if given. */
async function callsOf(configuration: NodeConfiguration, stopAt?: string): Promise<readonly string[]> {
  const calls: string[] = [];
  const fail = (error: unknown): void => void calls.push(`failed: ${error}`);
  const node = new ClusterNode(configuration, '/nowhere/n1', pino({ level: 'silent' }), fail, fail);
  let stopped: Promise<void> | undefined;
  const note = (call: string): void => {
    calls.push(call);
    // A signal never arrives in the middle of synchronous code.
    if (call === stopAt) stopped = Promise.resolve().then(() => node.stop(true));
  };
  const follow = (name: string, target: object, ...methods: string[]): void => {
    const functions = target as Record<string, (...words: unknown[]) => unknown>;
    for (const method of methods) {
      const original = functions[method]!;
      vi.spyOn(functions, method).mockImplementation(function (this: unknown, ...words) {
        note(`${name} ${method}`);
        return original.apply(this, words);
      });
    }
  };
  follow('replica', RaftReplica, 'open');
  for (const { prototype } of [RaftReplica, EtcdReplica])
    follow('replica', prototype, 'start', 'stop', 'close');
  follow('peers', PeerTransport.prototype, 'listen', 'close');
  follow('clients', ClientPort.prototype, 'open');
  follow('clients', ClientServer.prototype, 'drain', 'close');
  vi.spyOn(EtcdProcess, 'enterFolder').mockReturnValue();
  vi.spyOn(EtcdProcess, 'start').mockImplementation(async () => {
    note('etcd start');
    let isRunning = true;
    const stop = async (): Promise<void> => {
      if (isRunning) note('etcd stop');
      isRunning = false;
    };
    return { stop } as unknown as EtcdProcess;
  });
  await node.start();
  if (stopAt === undefined) expect(await isLocked(configuration.dataFolder)).toBe(true);
  await (stopped ?? node.stop(true));
  expect(await isLocked(configuration.dataFolder)).toBe(false);
  const self = configuration.members[0]!;
  for (const peerPort of [self.peerPort, self.clientPort])
    await listenAs({ ...self, peerPort }, () => undefined);
  return calls;
}

const nodeWithData = async (): Promise<NodeConfiguration> => configurationOf(await members('n1'));

async function gateway(): Promise<NodeConfiguration> {
  const files = { caFile: null, certificateFile: null, keyFile: null, user: null, passwordFile: null };
  const etcd = { endpoints: [`http://127.0.0.1:${await freePort()}`], prefix: 'p/', ...files };
  return { ...(await nodeWithData()), engine: 'etcd', etcd, etcdProgram: '/nowhere/etcd' };
}

const CLOSING = ['clients drain', 'clients close', 'replica stop', 'peers close', 'replica close'];

it('a node with data closes its components in the reverse order of their start', async () => {
  const opening = ['replica open', 'peers listen', 'clients open', 'replica start'];
  expect(await callsOf(await nodeWithData())).toEqual([...opening, ...CLOSING]);
});

it('a gateway has no peers, and its member of etcd starts first and stops last', async () => {
  expect(await callsOf(await gateway())).toEqual([
    ...['etcd start', 'clients open', 'replica start'],
    ...['clients drain', 'clients close', 'replica stop', 'replica close', 'etcd stop'],
  ]);
});

it.each([
  ['replica open', []],
  ['peers listen', ['replica open']],
  ['clients open', ['replica open', 'peers listen']],
])('a stop during "%s" closes what is open, and nothing else is started', async (stopAt, earlier) => {
  expect(await callsOf(await nodeWithData(), stopAt)).toEqual([...earlier, stopAt, ...CLOSING]);
});

it('a member of etcd that starts while its node stops is stopped too', async () => {
  expect(await callsOf(await gateway(), 'etcd start')).toEqual(['etcd start', 'etcd stop']);
});

it('a stop before the folder is locked leaves it unlocked', async () => {
  const configuration = await nodeWithData();
  const fail = (error: unknown): never => expect.unreachable(String(error));
  const node = new ClusterNode(configuration, '/nowhere/n1', pino({ level: 'silent' }), fail, fail);
  await Promise.all([node.start(), node.stop(true)]);
  expect(await isLocked(configuration.dataFolder)).toBe(false);
});

it('a saved fault is in force from the first access to the disk', async () => {
  const configuration = await nodeWithData();
  const folder = join(configuration.dataFolder, 'n1');
  const faults = join(folder, FAULTS_FOLDER);
  mkdirSync(faults, { recursive: true });
  const parts = [{ of: 'disk', rule: { type: 'failing' } }] as const;
  writeFileSync(
    join(faults, faultFileName('f1')),
    encodeFault({ id: 'f1', slot: 'disk', text: 'disk failing', parts, sinceMs: 0, untilMs: null }),
  );
  const fail = (error: unknown): never => expect.unreachable(String(error));
  const node = new ClusterNode(configuration, folder, pino({ level: 'silent' }), fail, fail);
  await expect(node.start()).rejects.toThrow(/EIO/);
  expect(readFileSync(join(faults, FAULTS_ACTIVE_FILE), 'utf8')).toBe('f1\n');
  await node.stop(true);
  expect(await isLocked(configuration.dataFolder)).toBe(false);
});
