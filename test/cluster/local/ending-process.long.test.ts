/** A process that is still stopping or exiting is neither running nor gone, so starting its node again has to wait. */

import { once } from 'node:events';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { isEnding, type ProcessIdentity, stateOf } from '../../../src/base/process/process-identity.js';
import { ensureGateway, GATEWAY } from '../../../src/cluster/local/attached/gateway.js';
import { actOnNodes } from '../../../src/cluster/local/nodes/node-actions.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { settledProcessesOf } from '../../../src/cluster/local/processes/stop-nodes.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { ENDPOINT, writeEndpoint } from '../../../src/cluster/local/registry/endpoint-file.js';
import { endpointStatus } from '../../../src/cluster/local/state/endpoint-status.js';
import { markAsStopping } from '../../../src/server/node/process/process-file.js';
import { attach, Etcd } from '../../server/etcd/attached-etcd.js';
import { hasEtcd } from '../../server/etcd/etcd-cluster.js';
import { World } from './world.js';

/** A process whose entry in /proc is replaced, and how often that was read. */
const watched = { pid: 0, reads: 0, isExiting: false, readsBeforeEnd: Number.POSITIVE_INFINITY };

const { readFileSync } = fs;

beforeAll(() => {
  fs.readFileSync = ((...call: Parameters<typeof readFileSync>): unknown => {
    const content = readFileSync(...call);
    if (call[0] !== `/proc/${watched.pid}/stat`) return content;
    watched.reads += 1;
    const hasEnded = watched.reads > watched.readsBeforeEnd;
    if (!watched.isExiting && !hasEnded) return content;
    // The name may contain anything, even spaces: the other fields start after its last parenthesis.
    const [, name = '', fields = ''] = /^(.*\) )(.*)$/s.exec(String(content)) ?? [];
    const words = fields.split(' ');
    words[6] = String(Number(words[6]) | 0x4);
    if (hasEnded) [words[0], words[17]] = ['Z', '1'];
    return name + words.join(' ');
  }) as typeof readFileSync;
  syncBuiltinESMExports();
});

afterAll(() => {
  fs.readFileSync = readFileSync;
  syncBuiltinESMExports();
});

const isLinux = process.platform === 'linux';
let world: World;
beforeEach(() => {
  world = new World();
});
afterEach(() => {
  Object.assign(watched, { pid: 0, readsBeforeEnd: Number.POSITIVE_INFINITY });
  world.remove();
});

async function endingNode(): Promise<ProcessIdentity> {
  await world.up({ nodes: 1 });
  const identity = readNodeProcess(world.home, 'default', 'n1');
  if (identity === null) throw new Error('the node has no process');
  expect(isEnding(identity)).toBe(false);
  Object.assign(watched, { pid: identity.pid, reads: 0, isExiting: true });
  return identity;
}

it.runIf(isLinux)(
  'is distinguished from a running process, and from another process with the same pid',
  async () => {
    const identity = await endingNode();
    expect(stateOf(identity)).toBe('running');
    expect(isEnding(identity)).toBe(true);
    expect(isEnding({ ...identity, startTime: `${identity.startTime}0` })).toBe(false);
    expect(isEnding({ ...identity, bootId: 'an earlier boot' })).toBe(false);
  },
);

it.runIf(isLinux).each([
  ['start', (): Promise<unknown> => actOnNodes(world.home, 'default', 'start', 'n1', { timeoutMs: 5000 })],
  ['up', (): Promise<unknown> => world.up()],
])('%s waits until the process is gone, then starts the node', async (_, startAgain) => {
  const old = await endingNode();
  const done = startAgain();
  await vi.waitFor(() => expect(watched.reads).toBeGreaterThan(10), { timeout: 20_000 });
  expect(readNodeProcess(world.home, 'default', 'n1')).toEqual(old);
  process.kill(old.pid, 'SIGKILL');
  await done;
  const fresh = readNodeProcess(world.home, 'default', 'n1');
  expect(fresh).not.toEqual(old);
  expect(fresh === null ? 'none' : stateOf(fresh)).toBe('running');
});

it.runIf(isLinux && hasEtcd)('a command replaces a gateway that is exiting (needs etcd)', async () => {
  const { home } = (await attach(await Etcd.start())).conclave;
  const { pid } = readNodeProcess(home, 'default', GATEWAY)!;
  Object.assign(watched, { pid, reads: 0, isExiting: true });
  const done = ensureGateway(home, 'default');
  await Promise.race([
    done,
    vi.waitFor(() => expect(watched.reads).toBeGreaterThan(10), { timeout: 20_000 }),
  ]);
  process.kill(pid, 'SIGKILL');
  await done;
  expect(readNodeProcess(home, 'default', GATEWAY)).not.toMatchObject({ pid });
});

it.runIf(isLinux)('a node that is stopping is started again once it has stopped', async () => {
  await world.up({ nodes: 1 });
  const old = readNodeProcess(world.home, 'default', 'n1');
  if (old === null) throw new Error('the node has no process');
  // As the node does itself.
  markAsStopping(world.home.nodeConfigurationFile('default', 'n1'), old.pid);
  Object.assign(watched, { pid: old.pid, reads: 0, isExiting: false });
  const done = actOnNodes(world.home, 'default', 'start', 'n1', { timeoutMs: 5000 });
  await vi.waitFor(() => expect(watched.reads).toBeGreaterThan(10), { timeout: 20_000 });
  process.kill(old.pid, 'SIGKILL');
  expect(await done).toMatchObject([{ outcome: 'started' }]);
  expect(readNodeProcess(world.home, 'default', 'n1')).not.toMatchObject({ pid: old.pid });
});

it.runIf(isLinux)('a node whose process ends while it is looked for has no process', async () => {
  await world.up({ nodes: 1 });
  const identity = readNodeProcess(world.home, 'default', 'n1');
  if (identity === null) throw new Error('the node has no process');
  for (let readsBeforeEnd = 1; readsBeforeEnd < 10; readsBeforeEnd += 1) {
    Object.assign(watched, { pid: identity.pid, reads: 0, isExiting: false, readsBeforeEnd });
    const found = await settledProcessesOf(world.home, 'default', ['n1']);
    const isSeenEnded = watched.reads > readsBeforeEnd;
    expect(found.get('n1')).toHaveLength(isSeenEnded ? 0 : 1);
  }
});

it.runIf(isLinux)('a server on the port of an exiting endpoint is not taken for it', async () => {
  await endingNode();
  const { home } = world;
  let connections = 0;
  const other = createServer((socket) => socket.end(`-ERR ${++connections}\r\n`)).listen(0, '127.0.0.1');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  // The copy names the exiting process as that of the endpoint.
  fs.cpSync(home.nodeFolder('default', 'n1'), home.nodeFolder('default', ENDPOINT), { recursive: true });
  writeEndpoint(home, 'default', { port: (other.address() as AddressInfo).port, standalone: false });
  const status = await endpointStatus(home, requireClusterRecord(home, 'default'), 30_000);
  expect(status).toMatchObject({ pid: watched.pid, reachable: false });
  expect(connections).toBe(0);
});
