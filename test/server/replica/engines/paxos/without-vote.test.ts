/** What a Paxos replica finds in its own registers must also work at the proxy, which has none. */
import { afterEach, expect, it, vi } from 'vitest';
import { ErrorReply, OK, type Reply } from '../../../../../src/base/resp/reply.js';
import { NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import type { NodeId } from '../../../../../src/protocols/consensus/types.js';
import {
  type LockRequest,
  parseLockRequest,
} from '../../../../../src/server/replica/contract/lock-request.js';
import type { PaxosReplicaSettings } from '../../../../../src/server/replica/engines/paxos/paxos-parts.js';
import type { PaxosReplica } from '../../../../../src/server/replica/engines/paxos/paxos-replica.js';
import type { ReplicatedLocks } from '../../../../../src/server/replica/shared/locks/replicated-locks.js';
import { KEYSPACE_READ } from '../../../../../src/server/store/commands/internal-reads.js';
import { OUT_OF_MEMORY } from '../../../../../src/server/store/errors.js';
import { WriteAheadLog } from '../../../../../src/server/wal/log/write-ahead-log.js';
import { eventually } from '../../../../eventually.js';
import { PaxosCluster } from '../../paxos-cluster.js';

const VOTERS = ['n1', 'n2', 'n3'];
const HOUR_MS = 3_600_000;
let cluster: PaxosCluster;

const replica = (id: NodeId): PaxosReplica => cluster.replicas.get(id)!;
const registersOf = (id: NodeId): number => replica(id).engine.status().registers;

async function running(settings: Partial<PaxosReplicaSettings> = {}): Promise<void> {
  cluster = new PaxosCluster(VOTERS, settings);
  await cluster.start(...VOTERS, 'p1');
  const add = [{ id: 'p1', host: 'p1', clientPort: 1, peerPort: 2 }];
  const reply = await new Promise((resolve) =>
    replica('n1').engine.changeMembers({ ...NO_CHANGE, add }, resolve),
  );
  expect(reply).toBe(OK);
  await eventually(() => expect(replica('p1').core.members).toContain('p1'));
}

function read(...words: string[]): Promise<Reply> {
  return new Promise((resolve) =>
    replica('p1').engine.read({ kind: 'single', database: 0, arguments: words }, 'linearizable', resolve),
  );
}

afterEach(() => cluster.remove());

it('the figures of the proxy include each write that it has acknowledged', async () => {
  await running();
  for (let count = 1; count <= 10; count += 1) {
    await cluster.ask('p1', 'SET', `k${count}`, 'v'.repeat(100), 'EX', '1000');
    expect(await read(KEYSPACE_READ)).toEqual([count, count, expect.closeTo(1_000_000, -5)]);
  }
  expect(await read('DBSIZE')).toBe(10);
  expect(replica('p1').engine.status()).toMatchObject({ keys: 10, registers: 0 });
  await cluster.ask('n2', 'DEL', 'k1');
  await eventually(() => expect(replica('p1').engine.status().keys).toBe(9));
  await eventually(() => expect(replica('p1').engine.memory).toEqual(replica('n1').engine.memory));
});

it('the proxy enforces max-memory, also after its restart, until keys are deleted', async () => {
  await running({ dataBytesMax: 20_000 });
  expect(await cluster.ask('p1', 'SET', 'large', 'v'.repeat(30_000))).toBe(OK);
  expect(await cluster.ask('p1', 'SET', 'k', 'v')).toBe(OUT_OF_MEMORY);
  await cluster.stop('p1');
  await cluster.start('p1');
  for (const id of VOTERS) replica(id).peerUp('p1');
  expect(await cluster.ask('p1', 'SET', 'k', 'v')).toBe(OUT_OF_MEMORY);
  expect(await cluster.ask('p1', 'DEL', 'large')).toBe(1);
  expect(await cluster.ask('p1', 'SET', 'k', 'v')).toBe(OK);
});

it('the proxy refuses writes only while the acceptors with room on their disks are no majority', async () => {
  await running();
  const fill = (id: NodeId) => {
    const check = vi.spyOn(WriteAheadLog.prototype, 'checkDisk');
    replica(id).checkDisk();
    const wal = check.mock.contexts[0] as WriteAheadLog;
    check.mockRestore();
    return vi.spyOn(wal, 'isShortOfRoom', 'get').mockReturnValue(true);
  };
  fill('n1');
  await cluster.ask('p1', 'SET', 'k', 'a');
  expect(await cluster.ask('p1', 'SET', 'k', 'b')).toBe(OK);
  const second = fill('n2');
  await eventually(async () => {
    const reply = await cluster.ask('p1', 'SET', 'k', 'b');
    expect(reply instanceof ErrorReply && reply.message).toMatch(/^MISCONF the disk of n1 is full/);
  });
  expect(await read('GET', 'k')).toBe('b');
  second.mockRestore();
  await eventually(async () => expect(await cluster.ask('p1', 'SET', 'k', 'c')).toBe(OK));
});

it('its keys expire unread, also while a voter is down, and leave nothing behind', async () => {
  await running();
  await Promise.all(
    Array.from({ length: 50 }, (_, at) => cluster.ask('p1', 'SET', `k${at}`, 'v', 'EX', '60')),
  );
  await eventually(() => expect(VOTERS.map(registersOf)).toEqual([50, 50, 50]));
  await cluster.stop('n1');
  cluster.wallAheadMs = HOUR_MS;
  await eventually(() => expect(replica('n2').core.durable.tombstones.size).toBe(50));
  await cluster.start('n1');
  await eventually(() => expect(VOTERS.map(registersOf)).toEqual([0, 0, 0]));
  expect(replica('p1').engine.expiredKeys).toBe(50);
  expect(replica('p1').engine.status()).toMatchObject({ keys: 0, prepared: 0 });
});

it('its keys expire by its own clock, also while the endpoint probes the voters', async () => {
  await running();
  await cluster.ask('p1', 'SET', 'kept', 'v', 'EX', '60');
  await cluster.ask('n1', 'SET', 'gone', 'v', 'EX', '60');
  for (const id of VOTERS) cluster.aheadMsOf.set(id, HOUR_MS);
  const probe = { kind: 'single', database: 0, arguments: ['SCAN', '0'], isProbe: true } as const;
  await new Promise((resolve) => replica('n2').engine.read(probe, 'linearizable', resolve));
  await eventually(() => expect(VOTERS.map(registersOf)).toEqual([1, 1, 1]));
  expect(await read('GET', 'kept')).toBe('v');
});

it('a key that it has left out of an answer does not return when the clock is set back', async () => {
  await running();
  await cluster.ask('n3', 'SET', 'k', 'v', 'EX', '60');
  await eventually(() => expect(replica('p1').engine.status().keys).toBe(1));
  await cluster.stop('n3');
  cluster.wallAheadMs = HOUR_MS;
  expect(await read('DBSIZE')).toBe(0);
  await eventually(() => expect(replica('n1').core.durable.tombstones.size).toBe(1));
  cluster.wallAheadMs = 0;
  expect(await read('GET', 'k')).toBeNull();
});

it.each(['p1', 'n2'])(
  'a client that waits at the proxy gets a lock that is released at %s, without a poll',
  async (at) => {
    await running();
    vi.spyOn((replica('p1').engine.locks as ReplicatedLocks).waits, 'missed').mockReturnValue();
    const call = (id: NodeId, ...words: string[]): Promise<Reply> =>
      new Promise((resolve) =>
        replica(id).engine.locks.run(parseLockRequest(['LOCK', ...words]) as LockRequest, resolve),
      );
    const token = await call(at, 'ACQUIRE', 'job', 'first', '60000');
    const waiting = call('p1', 'ACQUIRE', 'job', 'second', '60000', 'WAIT', '60000');
    await eventually(() => expect(replica('p1').engine.unansweredWrites).toBe(0));
    await call(at, 'RELEASE', 'job', 'first');
    expect(await waiting).toBeGreaterThan(token as number);
  },
);
