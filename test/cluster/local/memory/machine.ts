/** The `Machine` that one process of a computer in memory sees. */

import { dirname, join } from 'node:path';
import { type ProcessIdentity, sameProcess } from '../../../../src/base/process/process-identity.js';
import { SELF, Timeouts } from '../../../../src/base/progress/timeouts.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { type Clock, waitingOn } from '../../../../src/base/system/poll.js';
import { toBinary } from '../../../../src/base/text/binary-text.js';
import type { NodeAddress } from '../../../../src/cluster/api/backend.js';
import { ClientError } from '../../../../src/cluster/api/client-error.js';
import type {
  Connection,
  Locks,
  Machine,
  Network,
  Processes,
} from '../../../../src/cluster/local/machine.js';
import { IN_USE, LISTENING } from '../../../../src/cluster/local/registry/endpoint-file.js';
import { MemoryNode } from './node.js';
import { MemoryProcess, type MemorySystem } from './system.js';

const LATENCY_MS = 0.1;

/** `onNode` sees each node before it has done anything. */
export function memoryMachine(self: MemoryProcess, onNode: (node: MemoryNode) => void): Machine {
  const { disk, queue, sleep, wallMs } = self.system;
  const timeouts = new Timeouts({
    nowMs: () => queue.nowMs,
    after: self.after,
    names: () => (self.system.isSlow ? [SELF] : []),
    look: () => 'starvation',
  });
  const clock: Clock = { timeouts, wallMs, sleep, every: self.every };
  return {
    ...disk.files,
    ...locks(self.system),
    ...processes(self, onNode),
    ...network(self, timeouts),
    ...clock,
    ...waitingOn(clock),
  };
}

function processWith(system: MemorySystem, identity: ProcessIdentity): MemoryProcess | undefined {
  const found = system.processes.get(identity.pid);
  return found && sameProcess(found.identity, identity) ? found : undefined;
}

/** There are no containers, so a holder needs no announcement. */
function locks(system: MemorySystem): Locks {
  const { isThere, makeFolder, save } = system.disk.files;
  return {
    createLock(file, text) {
      if (isThere(file)) return false;
      makeFolder(dirname(file));
      save(file, text);
      return true;
    },
    newHolder: (identity) => identity,
    announce: () => undefined,
    withdraw: () => undefined,
    removeDeadSockets: () => undefined,
    removeDeadSocketsBelow: async () => undefined,
    isAlive: (_, holder) => processWith(system, holder) !== undefined,
    isLocked: async (folder) => [...system.processes.values()].some((one) => one.lockedFolder === folder),
  };
}

function processes({ identity, system }: MemoryProcess, onNode: (node: MemoryNode) => void): Processes {
  const { files } = system.disk;
  return {
    ownIdentity: () => identity,
    async startNode(order) {
      const node = new MemoryNode(system, order);
      onNode(node);
      return { identity: node.identity, ended: () => node.ending };
    },
    async startEndpoint(file) {
      const endpoint = new MemoryProcess(system, file);
      endpoint.lockedFolder = dirname(file);
      const listens = endpoint.listen(Object(files.readJson(file)).port);
      if (!listens) endpoint.exit('exit code 0');
      await system.sleep(5);
      return { identity: endpoint.identity, answer: listens ? LISTENING : IN_USE };
    },
    findServers: (homeFolder, place) =>
      [...system.processes.values()].flatMap(({ file, identity }) => {
        const [cluster = '', node = ''] = file.split('/').slice(-3);
        return place === 'here' && file.startsWith(`${homeFolder}/clusters/`)
          ? { identity, cluster, node }
          : [];
      }),
    stateOf: (identity) => processWith(system, identity)?.state ?? 'ended',
    signalProcess(identity, signal) {
      const found = processWith(system, identity);
      found?.signal(signal);
      return found !== undefined;
    },
    refreshStates: async () => undefined,
    isEnding: () => false,
    maySignal: () => true,
    namespaceOf: () => undefined,
    isTableRefused: () => false,
    countMemoryKills: () => undefined,
  };
}

function network(self: MemoryProcess, timeouts: Timeouts): Network {
  const { system } = self;
  const listenerOn = (port: number) => system.sleep(LATENCY_MS).then(() => system.listenerOn(port));
  return {
    callEtcd: () => Promise.reject(new Error('this machine has no etcd')),
    canTellUsers: async () => system.showsUsers,
    isPortFree: async (port) => !(await listenerOn(port)),
    obstacleAt: async ({ port }) => ((await listenerOn(port)) ? IN_USE : null),
    acceptsConnections: async (_, port) => Boolean(await listenerOn(port)),
    async holdPort(port) {
      if (!self.listen(port)) return null;
      return () => {
        self.ports = self.ports.filter((one) => one !== port);
      };
    },
    async isEndpointAnswering(_, port, pid) {
      const listener = await listenerOn(port);
      return listener?.identity.pid === pid && listener.state === 'running';
    },
    portClaims: (folder) => ({
      add: (port) => system.claims.set(port, (system.claims.get(port) ?? new Set<string>()).add(folder)),
      remove: (port) => system.claims.get(port)?.delete(folder),
      removeAll(except = []) {
        for (const [port, folders] of system.claims) if (!except.includes(port)) folders.delete(folder);
      },
      rivals: (port) =>
        [...(system.claims.get(port) ?? [])].filter(
          (one) => one !== folder && system.disk.files.isThere(join(one, '../..')),
        ),
    }),
    async connectToNode(address, { password, shard, signal, timeoutMs }) {
      const node = system.listenerOn(address.clientPort);
      if (node?.state === 'paused') await system.sleep(timeoutMs, signal).catch(() => undefined);
      if (!(node instanceof MemoryNode) || node.state !== 'running') throw notReached(address);
      const needed = node.configuration.password;
      if (needed !== null && toBinary(needed) !== password)
        throw new ClientError('WRONG_PASSWORD', `${address.id} needs another password`, 'give it');
      return connectionTo(node, address, timeouts, shard);
    },
  };
}

export function notReached({ id }: NodeAddress): ClientError {
  return new ClientError('UNREACHABLE', `${id} cannot be reached`, 'start it');
}

function connectionTo(
  node: MemoryNode,
  address: NodeAddress,
  timeouts: Timeouts,
  shard?: number,
): Connection {
  const pending = new Set<(error: unknown) => void>();
  const close = () => {
    node.onExit.delete(close);
    for (const reject of pending) reject(notReached(address));
  };
  node.onExit.add(close);
  return {
    address,
    close,
    get isOpen() {
      return node.onExit.has(close);
    },
    call: (words, timeoutMs, excuses) =>
      node.system.wait<Reply>((resolve, reject) => {
        if (!node.onExit.has(close)) return reject(notReached(address));
        pending.add(reject);
        const expire = () => {
          if (pending.delete(reject))
            reject(new ClientError('TIMEOUT', `${address.id} did not answer`, 'wait'));
        };
        if (excuses === undefined) node.system.queue.after(timeoutMs, expire);
        else timeouts.start(timeoutMs, expire, { excuses });
        node.after(LATENCY_MS, () =>
          node.answer(
            words,
            (reply) => {
              pending.delete(reject);
              resolve(reply);
            },
            shard,
          ),
        );
      }),
  };
}
