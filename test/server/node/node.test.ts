/** A whole node in this process: what the tests of its parts cannot cover. */
import pino from 'pino';
import { expect, it } from 'vitest';
import type { NodeConfiguration } from '../../../src/contracts/configuration/configuration.js';
import { encodeConfiguration, newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { type Configuration, EntryKind, LogEntry } from '../../../src/protocols/consensus/types.js';
import { ClusterNode } from '../../../src/server/node/node.js';
import { raftSettings } from '../../../src/server/node/open-replica.js';
import { takeHandshakeMessage } from '../../../src/server/peers/handshake/handshake.js';
import { decodeHello } from '../../../src/server/peers/handshake/hello.js';
import { recoverMachine } from '../../../src/server/replica/engines/raft/recover-machine.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { listenAs, members, until } from '../peers/harness.js';
import { PaxosCluster } from '../replica/paxos-cluster.js';
import { configurationOf } from './node-configuration.js';

/** A folder that does not exist. */
const NO_FAULTS = '/nowhere/faults';

/** Appends a configuration to the log of a stopped node. `isFinal`: a snapshot covers it, so it is committed. */
async function writeMembers(
  configuration: NodeConfiguration,
  inForce: Configuration,
  isFinal = false,
): Promise<void> {
  const cluster = new PaxosCluster([]);
  const { store, wal, snapshots } = await recoverMachine(raftSettings(configuration), cluster.host('n1'));
  const entry = new LogEntry(1, 1, EntryKind.Configuration, encodeConfiguration(inForce));
  const hardState = { currentTerm: 1, votedFor: null };
  await new Promise<void>((resolve) => wal.append({ sequence: 1, hardState, entries: [entry] }, resolve));
  if (isFinal) {
    store.advance(1);
    await snapshots.write({ index: 1, term: 1, configuration: inForce }, store.snapshot());
  }
  await wal.close();
  await snapshots.close();
  await cluster.remove();
}

it('connects to the members in its log, at the addresses in its configuration file', async () => {
  const [self, moved, left, joined] = await members('n1', 'n2', 'n3', 'n4');
  const configuration = await configurationOf([self, moved, left]);
  const former = { ...moved, peerPort: await freePort() };
  const inForce = newConfiguration(['n1', 'n2', 'n4'], [self, former, joined]);
  await writeMembers(configuration, inForce);
  const dialled = new Set<string>();
  for (const address of [moved, former, left, joined]) {
    await listenAs(address, (socket) =>
      socket.once('data', (bytes: Buffer) => {
        const hello = takeHandshakeMessage(bytes);
        if (hello !== null) dialled.add(`${decodeHello(hello.message).to} at ${address.peerPort}`);
        socket.destroy();
      }),
    );
  }
  const failures: unknown[] = [];
  const fail = (error: unknown): void => void failures.push(error);
  const node = new ClusterNode(configuration, NO_FAULTS, pino({ level: 'silent' }), fail, () =>
    fail('removed'),
  );
  await node.start();
  await until('both members to be dialled', () => dialled.size === 2);
  await node.stop(true);
  expect([...dialled].sort()).toEqual([`n2 at ${moved.peerPort}`, `n4 at ${joined.peerPort}`]);
  expect(failures).toEqual([]);
});

it('a node whose data says that it was removed reports that once, when it has started', async () => {
  const [self, other] = await members('n1', 'n2');
  const configuration = await configurationOf([self, other]);
  await writeMembers(configuration, { ...newConfiguration(['n2'], [other]), removed: ['n1'] }, true);
  const lines: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line: string) => void lines.push(line) });
  const calls: string[] = [];
  const fail = (error: unknown): void => void calls.push(`failed: ${error}`);
  const node = new ClusterNode(configuration, NO_FAULTS, log, fail, () => calls.push('removed'));
  const started = node.start().then(() => calls.push('started'));
  await started;
  expect(calls).toEqual(['removed', 'started']);
  expect(lines.filter((line) => line.includes('n1 was removed from the cluster'))).toHaveLength(1);
  await node.stop(true);
  expect(calls).toHaveLength(2);
});
