/** The rules of a rewind, from the tool down to the store. The simulator tries it on random keys of all types. */
import { describe, expect, test } from 'vitest';
import { VALUE_BYTES_MAX } from '../../../src/base/resp/limits.js';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { ClientError } from '../../../src/cluster/api/client-error.js';
import type { Operation } from '../../../src/cluster/api/operation.js';
import type { Point } from '../../../src/contracts/past/past.js';
import { isBarrier } from '../../../src/server/replica/engines/raft/background-sync.js';
import type { Commit } from '../../../src/server/store/changes/change.js';
import { noticesOf } from '../../../src/server/store/changes/key-events.js';
import { SnapshotLoader } from '../../../src/server/store/codec/snapshot-loader.js';
import { singleCommand } from '../../../src/server/store/command.js';
import { Speculation } from '../../../src/server/store/commands/scripts/speculation.js';
import { hashText } from '../../../src/server/store/keyspace/key-hash.js';
import { INTERNAL_DATABASE } from '../../../src/server/store/keyspace/keyspace.js';
import { finish } from '../../../src/server/store/long-task.js';
import { STAGE_KEY } from '../../../src/server/store/rewind/names.js';
import { rangeOf } from '../../../src/server/store/rewind/plan.js';
import { Store } from '../../../src/server/store/store.js';
import { nodeMachineDisk } from '../../../src/server/wal/files/node-machine-disk.js';
import { agePins, listPins } from '../../../src/server/wal/pins.js';
import { START_MS } from '../store/machine.js';
import { History, NodeFiles, refusalOf } from './histories.js';
import { RewoundCluster } from './rewound-cluster.js';

const FIRST = { point: { revision: 1 } };
const HOUR_MS = 3_600_000;

const clusterOf = (...writes: string[]) => new RewoundCluster(new History().write(...writes));
/** Its point has the keys `same`, `changed` and `removed`. */
const usualCluster = () =>
  clusterOf('MSET same 1 changed 1 removed 1', 'MSET changed 2 added 2', 'DEL removed');
const AT_POINT = { same: '1', changed: '1', removed: '1' };
const BEFORE = { same: '1', changed: '2', added: '2' };

function read({ history }: RewoundCluster, text: string, database = 0) {
  return history.store.read(singleCommand(text.split(' '), database), history.nowMs, Math.random);
}

function strings(cluster: RewoundCluster, database = 0) {
  const keys = read(cluster, 'KEYS *', database) as string[];
  return Object.fromEntries(keys.map((key) => [key, read(cluster, `GET ${key}`, database)]));
}

const hasStage = ({ history }: RewoundCluster) =>
  history.store.appliedKeys.find(INTERNAL_DATABASE, STAGE_KEY) !== null;

/** Runs `action` before the first request of that kind. */
function onFirst(cluster: RewoundCluster, subcommand: string, action: (words: readonly string[]) => unknown) {
  cluster.beforeRequest = (sent, words) => {
    if (sent !== subcommand) return undefined;
    cluster.beforeRequest = () => {};
    return action(words);
  };
}

const pairs = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, at) => `${prefix}${at} ${'v'.repeat(100)}`).join(' ');

describe('one step', () => {
  test('clients see no change until one entry, which reports all changes and is synced', async () => {
    const cluster = clusterOf('MULTI + SET changed 1 PX 9000 + RPUSH list a + SET same 1 + EXEC');
    const { history } = cluster;
    history.write('MSET changed 2 added 2', 'DEL list');
    const commits: Commit[] = [];
    history.store.changes.subscribe({ changed: (commit) => commits.push(commit), missed: () => {} });
    cluster.beforeRequest = () => expect(strings(cluster)).toEqual(BEFORE);
    const { undoRevision } = await cluster.rewind(FIRST);
    expect(commits.map(({ revision }) => revision)).toEqual([undoRevision! + 1]);
    expect(
      noticesOf(commits[0]!.changes)
        .map(([, key, , event]) => `${key} ${event}`)
        .sort(),
    ).toEqual(['added del', 'changed expire', 'changed set', 'list new', 'list restore']);
    expect(read(cluster, 'PTTL changed')).toBe(9000);
    expect(history.entries.filter(isBarrier).map(({ index }) => index)).toEqual([undoRevision! + 1]);
    expect(hasStage(cluster)).toBe(false);
    const past = await history.past(cluster.nodes);
    expect((await past.revisions({ key: 'added', limit: 1 })).revisions).toMatchObject([
      { event: 'deleted', command: { words: ['REWIND', '1'] } },
    ]);
  });

  test.each([1, 600])('fields get the times to live that they had, beside %i others', async (count) => {
    const timed = (key: string, ttlMs: number) =>
      `HSET ${key} ${pairs(count, 'f')} + HPEXPIRE ${key} ${ttlMs} FIELDS 1 f0`;
    const cluster = clusterOf(
      `MULTI + ${timed('ended', 50)} + ${timed('aged', HOUR_MS)} + ${timed('both', HOUR_MS)} + EXPIRE both 9000 + EXEC`,
    );
    cluster.history.nowMs += 1000;
    cluster.history.write('DEL nothing');
    expect((await cluster.rewind(FIRST)).comparison).toMatchObject({ aged: 2 });
    const ttls = ['ended', 'aged', 'both'].map((key) => [
      read(cluster, `PTTL ${key}`),
      read(cluster, `HPTTL ${key} FIELDS 1 f0`),
    ]);
    expect(ttls).toEqual([
      [-1, [50]],
      [-1, [HOUR_MS]],
      [9_000_000, [HOUR_MS]],
    ]);
    expect(cluster.history.store.nextExpiryMs).toBe(cluster.history.nowMs + 50);
  });

  test('due fields count as changed, also while they wait behind others', async () => {
    const cluster = clusterOf(
      `MULTI + HSET a ${pairs(2, 'f')} + HPEXPIRE a 90000 FIELDS 1 f0 + EXEC`,
      `HSETEX many PX 50000 FIELDS 40 ${pairs(40, 'f')}`,
    );
    const { history } = cluster;
    history.write('HSET many kept 1');
    history.nowMs += HOUR_MS;
    history.write('DEL nothing');
    expect((await cluster.rewind({ point: { revision: 3 } })).comparison).toMatchObject({ changed: 2 });
  });

  test('nothing is written if the keys are as they were', async () => {
    const cluster = clusterOf('SET a 1', 'SET a 1');
    expect(await cluster.rewind(FIRST)).toMatchObject({ undoRevision: null, otherWrites: { count: 0 } });
    expect(cluster.requests).toEqual([]);
  });

  test('a node that gets the stage in a snapshot ends with the same keys', async () => {
    const cluster = usualCluster();
    const follower = new Store();
    onFirst(cluster, 'COMMIT', () => {
      const loader = new SnapshotLoader();
      for (const slice of cluster.history.store.snapshot()) loader.add(slice);
      follower.replace(loader.finish());
    });
    await cluster.rewind(FIRST);
    const commit = cluster.history.entries.at(-1)!;
    finish(follower.applyLong(commit.index, commit.data));
    expect(finish(follower.digest())).toBe(finish(cluster.history.store.digest()));
  });

  test('a node with listeners ends with the same keys and the same history as one without', async () => {
    const cluster = clusterOf(
      `MULTI + MSET ${pairs(60, 'k')} + SET timed 1 PX 5000 + SET raw 1 + APPEND raw 2 + EXEC`,
    );
    const { history } = cluster;
    history.write(`MULTI + FLUSHALL + ${pairs(60, 'k').replace(/(k\d+) v+/g, 'SET $1 new PX 500 +')} EXEC`);
    onFirst(cluster, 'COMMIT', () => (history.nowMs += 1000));
    const [point] = [await cluster.rewind(FIRST), history.write('DEL raw')];
    await cluster.rewind({ point: { revision: point.undoRevision! + 1 } });
    const listening = new Store();
    listening.changes.subscribe({ changed: () => {}, missed: () => {} });
    for (const { data, index } of history.entries) listening.apply(index, data);
    const [one, other] = [history.store, listening].map((store) => {
      const [cursor, changes] = [store.history.cursor(0), [] as unknown[]];
      while (!cursor.isAtEnd)
        changes.push(cursor.read().changes.map(({ key, type, value }) => [type, key, value]));
      return [finish(store.digest()), changes];
    });
    expect(one).toEqual(other);
  });

  test('keys that clients have created meanwhile are deleted in an order that does not depend on the memory of a node', async () => {
    const cluster = usualCluster();
    const deleted: string[] = [];
    onFirst(cluster, 'COMMIT', () => {
      cluster.history.write(`MSET ${pairs(50, 'k')}`).store.changes.subscribe({
        changed: ({ changes }) =>
          deleted.push(...changes.flatMap((one) => ('key' in one && one.key[0] === 'k' ? one.key : []))),
        missed: () => {},
      });
    });
    await cluster.rewind(FIRST);
    expect(deleted).toEqual(Array.from({ length: 50 }, (_, at) => `k${at}`).sort());
  });

  test('a script waits for a rewind that is not applied yet', async () => {
    const cluster = usualCluster();
    await cluster.rewind(FIRST);
    const { entries, nowMs, store } = cluster.history;
    expect(
      new Speculation(store.appliedKeys, 0, nowMs, Math.random).follow(entries.at(-1)!.data, nowMs),
    ).toBe(false);
  });

  test('the longest value and a collection of several parts come back, in arguments that a node accepts', async () => {
    const cluster = clusterOf(
      `MULTI + SETRANGE long ${VALUE_BYTES_MAX - 1} x + HSET big ${pairs(12_000, 'f')} + EXEC`,
    );
    const hash = read(cluster, 'HGETALL big');
    cluster.history.write('FLUSHALL');
    cluster.beforeRequest = (_, words) =>
      expect(words.filter(({ length }) => length > VALUE_BYTES_MAX).length).toBe(0);
    await cluster.rewind(FIRST);
    expect(read(cluster, 'STRLEN long')).toBe(VALUE_BYTES_MAX);
    expect(read(cluster, 'HGETALL big')).toEqual(hash);
  });
});

describe('beside an application', () => {
  const neighbour = Array.from({ length: 99_999 }, (_, at) => `key${at}`).find(
    (key) => rangeOf(hashText(key)) === rangeOf(hashText('same')),
  );

  test.each(['SET fresh 3', 'SET same 3', 'FLUSHDB'])(
    'a rewind of one database takes back %s just before the commit, and nothing in another database',
    async (write) => {
      const cluster = usualCluster();
      cluster.history.write('COPY changed removed DB 1');
      onFirst(cluster, 'COMMIT', () =>
        cluster.history.write('COPY added changed DB 1', write, 'DEL nothing'),
      );
      await cluster.rewind({ ...FIRST, database: 0 });
      expect([strings(cluster), strings(cluster, 1)]).toEqual([AT_POINT, { removed: '2', changed: '2' }]);
      expect(cluster.requests[0]).toBe('BEGINDB');
    },
  );

  test.each([
    ['SET fresh 3', 1],
    ['MSET changed 3 added 3 removed 3', 1],
    ['DEL changed added', 1],
    ['SET same 3', 2],
    ['DEL same', 2],
    [`RENAME same ${neighbour}`, 2],
    ['PEXPIRE same 1', 2],
    ['MOVE same 1', 2],
    ['SWAPDB 0 1', 2],
    ['FLUSHALL', 2],
  ])('%s just before the commit is taken back, with %i attempts', async (write, attempts) => {
    const cluster = usualCluster();
    onFirst(cluster, 'COMMIT', () => cluster.history.write(write, 'DEL nothing'));
    const { otherWrites } = await cluster.rewind(FIRST);
    expect([strings(cluster), strings(cluster, 1)]).toEqual([AT_POINT, {}]);
    expect(cluster.requests.filter((one) => one === 'COMMIT').length).toBe(attempts);
    expect(otherWrites?.count).toBeGreaterThan(0);
  });

  test('the undoing has all that was written before the rewind', async () => {
    const cluster = usualCluster();
    onFirst(cluster, 'COMMIT', () => cluster.history.write('SET same 3'));
    const { otherWrites, undoRevision } = await cluster.rewind(FIRST);
    expect(otherWrites).toEqual({ count: 1, keys: ['same'] });
    await cluster.rewind({ point: { revision: undoRevision! } });
    expect(strings(cluster)).toEqual({ ...BEFORE, same: '3' });
  });

  test('keys outside the pattern are left alone, and cause no conflict', async () => {
    const cluster = usualCluster();
    onFirst(cluster, 'COMMIT', () => cluster.history.write('MSET fresh 3 freshed 3', 'DEL same'));
    expect(await cluster.rewind({ ...FIRST, pattern: '*ed' })).toMatchObject({
      otherWrites: { keys: ['freshed'] },
    });
    expect(strings(cluster)).toEqual({ changed: '1', removed: '1', fresh: '3' });
    expect(cluster.requests).toEqual(['BEGIN', 'PART', 'COMMIT']);
  });

  test.each([
    ['is outside the pattern', `SET ${neighbour} 1`, 's*', '2'],
    ['had expired at the point', `SET ${neighbour} 1 PX 100`, undefined, null],
    ['is in the plan already', `SET ${neighbour} ${'v'.repeat(999)}`, undefined, 'v'.repeat(999)],
  ])('a key in the range of a conflict gets no spare if it %s', async (_, write, pattern, value) => {
    const cluster = clusterOf(`MULTI + SET same 1 + ${write} + EXEC`);
    const point = { timeMs: cluster.history.nowMs + 500 };
    cluster.history.write('SET surplus 2', value === null ? 'DEL nothing' : `SET ${neighbour} 2`);
    onFirst(cluster, 'COMMIT', () => {
      cluster.history.write('DEL same');
      onFirst(cluster, 'PART', (words) => expect(words[4]!.length).toBeLessThan(20));
    });
    await cluster.rewind({ point, pattern });
    expect([read(cluster, 'GET same'), read(cluster, `GET ${neighbour}`)]).toEqual(['1', value]);
  });

  test('a key that had expired at the point is deleted, even if the clock of the cluster is behind that', async () => {
    const cluster = clusterOf(`MULTI + SET brief 1 PX 100 + SET lasting 1 PX ${HOUR_MS} + EXEC`);
    await cluster.rewind({ point: { timeMs: cluster.history.nowMs + 500 } });
    expect(strings(cluster)).toEqual({ lasting: '1' });
  });

  test('a key that has come back expires in its time', async () => {
    const cluster = clusterOf('SET brief 1 PX 1500', 'DEL brief', 'DEL nothing');
    await cluster.rewind(FIRST);
    expect(cluster.history.write('DEL nothing', 'DEL nothing').store.expiredKeys).toBe(1);
  });

  test('after a conflict, writes are held until the rewind is done', async () => {
    const cluster = clusterOf(`MSET ${pairs(20, 'k')}`, 'SET added 1');
    cluster.beforeRequest = () =>
      cluster.isHolding || cluster.history.write(`SET k${cluster.requests.length} busy`);
    await cluster.rewind(FIRST);
    expect(cluster.requests.join(' ')).toBe('BEGIN PART COMMIT PART HOLD COMMIT PART HOLD COMMIT HOLD');
    expect(cluster.isHolding).toBe(false);
  });

  test('a conflict costs a few spares, and clients that are not held do not keep a rewind from ending', async () => {
    const cluster = clusterOf(`MSET ${pairs(2000, 'k')}`, 'SET added 1');
    const point = { ...strings(cluster), added: undefined };
    const partBytes: number[] = [];
    cluster.beforeRequest = (subcommand, words) => {
      if (subcommand === 'PART') partBytes.push(words[4]!.length);
      else cluster.history.write(`SET k${cluster.requests.length} busy`);
    };
    await cluster.rewind(FIRST);
    expect(strings(cluster)).toEqual(point);
    expect(partBytes.map((bytes) => bytes > 10_000)).toEqual([false, false, false, false, true]);
  });

  test.each([
    [1500, 1],
    [HOUR_MS, 2],
  ])('a key that had %i ms to live comes back if it expires during the rewind', async (ttlMs, attempts) => {
    const cluster = clusterOf(`SET aged 1 PX ${ttlMs}`, 'SET added 1');
    onFirst(cluster, 'BEGIN', () => (cluster.history.nowMs += ttlMs));
    await cluster.rewind(FIRST);
    expect(read(cluster, 'PTTL aged')).toBe(ttlMs);
    expect(cluster.requests.filter((one) => one === 'COMMIT').length).toBe(attempts);
  });

  test('a key whose time to live has only run down is not sent again, unless a client changes it', async () => {
    const cluster = clusterOf(
      `MULTI + SET a ${'v'.repeat(999)} PX ${HOUR_MS} + SET b 1 PX ${HOUR_MS} + EXEC`,
      'DEL c',
    );
    onFirst(cluster, 'PART', (words) => {
      expect(words[4]!.length).toBeLessThan(99);
      cluster.history.write('INCR b');
    });
    await cluster.rewind(FIRST);
    expect(['PTTL a', 'PTTL b', 'GET b'].map((text) => read(cluster, text))).toEqual([HOUR_MS, HOUR_MS, '1']);
  });

  test('what is written while the question is open counts, and is no conflict', async () => {
    const cluster = usualCluster();
    const confirm = async () => void cluster.history.write('SET same 3');
    expect(await cluster.rewind({ ...FIRST, confirm })).toMatchObject({
      comparison: { changed: 2 },
      otherWrites: { keys: ['same'] },
    });
    expect(cluster.requests).toEqual(['BEGIN', 'PART', 'COMMIT']);
  });
});

describe('failures', () => {
  const NO_QUORUM = new ClientError('NO_QUORUM', 'no majority', 'start nodes');

  test('each request whose reply is lost is sent again, and counts once', async () => {
    const cluster = usualCluster();
    cluster.losesReply = (subcommand) => {
      if (cluster.commit !== null) cluster.history.write('INCR afterwards');
      return cluster.requests.at(-2) !== subcommand;
    };
    const { otherWrites, undoRevision } = await cluster.rewind(FIRST);
    expect(strings(cluster)).toEqual({ ...AT_POINT, afterwards: '2' });
    expect([undoRevision, otherWrites?.count]).toEqual([cluster.commit!.revision - 1, 0]);
  });

  test('after Ctrl-C nothing has changed, even if the requests still arrive', async () => {
    const cluster = usualCluster();
    const sent: (readonly string[])[] = [];
    cluster.beforeRequest = (subcommand, words) => {
      if (subcommand !== 'CANCEL') sent.push(words);
      if (subcommand !== 'COMMIT') return;
      cluster.interruption.abort();
      throw new ClientError('UNKNOWN_OUTCOME', 'closed', '');
    };
    await expect(cluster.rewind(FIRST)).rejects.toThrow('Interrupted. No key was changed.');
    expect(hasStage(cluster)).toBe(false);
    for (const words of sent) expect(cluster.answer(words)).toBeInstanceOf(ErrorReply);
    expect(strings(cluster)).toEqual(BEFORE);
  });

  test('a Ctrl-C that comes too late does not hide the rewind', async () => {
    const cluster = usualCluster();
    onFirst(cluster, 'COMMIT', () => cluster.interruption.abort());
    cluster.losesReply = (subcommand) => subcommand === 'COMMIT';
    expect((await cluster.rewind(FIRST)).undoRevision).toBe(cluster.commit!.revision - 1);
  });

  test.each([
    [false, 'NO_QUORUM', 'No key was changed.'],
    [true, 'UNKNOWN_OUTCOME', 'either all rewound or not at all'],
  ])(
    'without a quorum, the error tells whether a commit may have happened: %s',
    async (isSent, code, text) => {
      const cluster = usualCluster();
      cluster.losesReply = (subcommand) => subcommand === 'COMMIT';
      cluster.beforeRequest = (subcommand) => {
        if (isSent ? cluster.commit !== null : subcommand === 'COMMIT') throw NO_QUORUM;
      };
      await expect(cluster.rewind(FIRST)).rejects.toMatchObject({
        code,
        message: expect.stringContaining(text),
      });
      expect(cluster.requests).not.toContain('CANCEL');
    },
  );

  test('a rewind waits for a slow election until its timeout', async () => {
    const cluster = Object.assign(usualCluster(), { timeoutMs: HOUR_MS });
    onFirst(cluster, 'COMMIT', () => Promise.reject(NO_QUORUM));
    await cluster.rewind(FIRST);
    expect(strings(cluster)).toEqual(AT_POINT);
  });

  test('the stage of a tool that is gone does not count as data, and expires', async () => {
    const cluster = usualCluster();
    const { dataBytes } = cluster.history.store;
    onFirst(cluster, 'COMMIT', () => Promise.reject(NO_QUORUM));
    await expect(cluster.rewind(FIRST)).rejects.toThrow('No key was changed.');
    expect([hasStage(cluster), cluster.history.store.dataBytes]).toEqual([true, dataBytes]);
    cluster.history.nowMs += HOUR_MS;
    cluster.history.write('DEL nothing');
    expect(hasStage(cluster)).toBe(false);
  });

  test('a rewind that another one has overtaken changes nothing', async () => {
    const cluster = usualCluster();
    onFirst(cluster, 'COMMIT', () => new RewoundCluster(cluster.history).rewind({ point: { revision: 2 } }));
    await expect(cluster.rewind(FIRST)).rejects.toThrow(/given way to another one.*\nNo key was changed/);
    expect(strings(cluster)).toEqual({ ...BEFORE, removed: '1' });
  });

  test('a plan with a missing or damaged part is never carried out', async () => {
    const cluster = usualCluster();
    onFirst(cluster, 'PART', ([, , id = '', , part = '']) => {
      const refusals = [
        ['PART', id, '1', part.slice(0, -1)],
        ['PART', id, '1', '\x05\x01\x09'],
        ['PART', id, '1', '\x00\x10\x00'],
        ['BEGIN', 'other', '0', 'no header'],
        ['PART', id, '2', part],
        ['COMMIT', id, '1', '1'],
      ].map((words) => (cluster.answer(['STAGE', ...words]) as ErrorReply).message);
      expect(refusals.map((message) => /invalid|cancelled/.exec(message)?.[0]).join()).toBe(
        'invalid,invalid,invalid,invalid,cancelled,cancelled',
      );
    });
    await cluster.rewind(FIRST);
    expect(strings(cluster)).toEqual(AT_POINT);
  });

  test('keys that would not fit into memory are refused, but a full cluster can go back to fewer', async () => {
    const cluster = clusterOf(
      `MSET ${pairs(500, 'a')}`,
      'FLUSHALL',
      `MSET ${pairs(100, 'b')}`,
      `MSET ${pairs(300, 'c')}`,
    );
    const present = strings(cluster);
    cluster.dataBytesMax = cluster.history.store.dataBytes - 1000;
    await expect(cluster.rewind(FIRST)).rejects.toMatchObject({ code: 'OUT_OF_MEMORY' });
    expect(strings(cluster)).toEqual(present);
    await cluster.rewind({ point: { revision: 3 } });
    expect(read(cluster, 'DBSIZE')).toBe(100);
  });

  test('keys that fit come back in place of as many others, however long their names are', async () => {
    const named = (prefix: string) =>
      `MSET ${Array.from({ length: 900 }, (_, at) => `${prefix.repeat(1000)}${at} 1`).join(' ')}`;
    const cluster = clusterOf(named('a'), 'FLUSHALL', named('b'));
    cluster.dataBytesMax = cluster.history.store.dataBytes;
    await cluster.rewind(FIRST);
    expect([read(cluster, 'DBSIZE'), read(cluster, 'KEYS b*')]).toEqual([900, []]);
  });

  test('the stage itself has a limit', async () => {
    const cluster = clusterOf(`MSET ${pairs(6000, 'a')}`, 'FLUSHALL');
    onFirst(cluster, 'PART', () => (cluster.dataBytesMax = 100_000));
    await expect(cluster.rewind(FIRST)).rejects.toMatchObject({ code: 'OUT_OF_MEMORY' });
    expect([read(cluster, 'DBSIZE'), hasStage(cluster)]).toEqual([0, false]);
  });

  test('no undoing is offered once the keys of before are out of reach', async () => {
    const cluster = new RewoundCluster(new History().write('SET a 1', 'SET a 2'), [new NodeFiles(false)]);
    cluster.losesReply = () => cluster.requests.length === 3;
    cluster.beforeRequest = () => cluster.commit && cluster.nodes[0]!.snapshot(cluster.history);
    expect(await cluster.rewind(FIRST)).toMatchObject({ undoRevision: null, otherWrites: null });
  });
});

describe('the point of a failed rewind', () => {
  /** The nodes take two snapshots while the plan arrives, and then the tool loses them. */
  async function fail(cluster: RewoundCluster, point: Point = FIRST.point) {
    onFirst(cluster, 'COMMIT', async () => {
      for (const node of [...cluster.nodes, ...cluster.nodes])
        await node.snapshot(cluster.history.write('DEL nothing'));
      throw new ClientError('NO_QUORUM', 'no majority', 'start nodes');
    });
    await expect(cluster.rewind({ point })).rejects.toThrow('No key was changed.');
    return cluster;
  }
  const pinsOf = ({ nodes }: RewoundCluster) =>
    listPins(
      nodeMachineDisk,
      nodes.map(({ folder }) => folder),
    );

  test.each([
    ['a revision', true, FIRST.point],
    ['a time', true, { timeMs: START_MS + 1500 }],
    ['a revision, on a node that keeps no past', false, FIRST.point],
  ])('works after many failures, which share one pin: %s', async (_, keepsPast, point) => {
    const cluster = new RewoundCluster(usualCluster().history, [new NodeFiles(keepsPast)]);
    for (let attempt = 0; attempt < 4; attempt += 1) await fail(cluster, point);
    expect(await pinsOf(cluster)).toHaveLength(1);
    await cluster.rewind({ point });
    expect([strings(cluster), await pinsOf(cluster)]).toEqual([AT_POINT, []]);
  });

  test('keeps its neighbours, but nothing is answered from the gap after them', async () => {
    const { history, nodes } = await fail(usualCluster(), { revision: 2 });
    const past = await history.past(nodes);
    expect(await past.open(FIRST.point)).toMatchObject({ keyCount: 3 });
    const query = { key: 'removed', limit: 9 };
    expect((await past.revisions({ ...query, until: { revision: 3 } })).revisions).toHaveLength(2);
    expect(await refusalOf(past.revisions({ ...query, since: FIRST.point }))).toMatchObject({
      kind: 'too old',
    });
    for (const point of [{ revision: 4 }, { timeMs: START_MS + 3500 }])
      expect(await refusalOf(past.check(point))).toMatchObject({ kind: 'too old', pinnedUntil: 3 });
  });

  test('outlasts a rewind of some keys, and one to a later point', async () => {
    const cluster = await fail(usualCluster());
    const { undoRevision } = await cluster.rewind({ ...FIRST, pattern: 'changed' });
    await cluster.rewind({ point: { revision: undoRevision! } });
    await cluster.rewind(FIRST);
    expect(strings(cluster)).toEqual(AT_POINT);
  });

  test('is not taken for the same revision after a recovery', async () => {
    const { history, nodes } = await fail(usualCluster());
    const past = await history.past(nodes, { beginning: { revision: 1, after: 'recover' } });
    expect(await refusalOf(past.check({ revision: 2 }))).toMatchObject({ kind: 'too old' });
  });

  test('gives way to three later ones, and to two snapshots on request', async () => {
    const cluster = usualCluster();
    for (let attempt = 0; attempt < 4; attempt += 1)
      await fail(cluster, { revision: cluster.history.write('INCR n').revision - 1 });
    for (const left of [3, 0]) {
      await agePins(nodeMachineDisk, cluster.nodes[0]!.folder);
      expect(await pinsOf(cluster)).toHaveLength(left);
    }
  });
});

describe('unfinished operations', () => {
  const REWIND: Operation = { kind: 'rewind', command: 'conclave rewind 1', undoRevision: 2 };
  const RESET: Operation = { kind: 'reset', command: 'conclave reset' };
  const IMPORT: Operation = { kind: 'import', command: 'conclave import f' };
  const UPGRADE: Operation = { kind: 'upgrade', command: 'conclave upgrade' };

  test.each([
    [undefined, [{ ...REWIND, pattern: 'a*' }, RESET, IMPORT, UPGRADE], ['rewind', 'reset', 'import']],
    ['*ed', [{ ...REWIND, pattern: '*ed' }, REWIND, RESET, IMPORT], ['rewind']],
  ])('a rewind of the keys %s ends those of which it leaves nothing', async (pattern, operations, kinds) => {
    const cluster = Object.assign(usualCluster(), { operations });
    await cluster.rewind({ ...FIRST, pattern });
    const [stopped, ended] = ['stopped', 'ended'].map((state) => kinds.map((kind) => `${kind} ${state}`));
    expect(cluster.requests).toEqual([...stopped!, 'BEGIN', 'PART', 'COMMIT', ...ended!]);
  });

  test('one that has nothing left to do ends only after a sync, and can be undone as a whole', async () => {
    const cluster = clusterOf('SET a 1', 'SET a 2', 'SET a 1');
    Object.assign(cluster, { operations: [REWIND], syncsInBackground: true });
    expect(await cluster.rewind(FIRST)).toMatchObject({ undoRevision: 2 });
    expect(cluster.requests).toEqual(['rewind stopped', 'LOCK', 'rewind ended']);
  });

  test('one whose point is out of reach is explained', async () => {
    const cluster = Object.assign(usualCluster(), { operations: [REWIND] });
    await expect(cluster.rewind({ point: { revision: 99 } })).rejects.toMatchObject({
      hint: expect.stringContaining('doctor --abandon'),
    });
  });

  test('the first load is left to up', () => {
    const cluster = Object.assign(usualCluster(), { operations: [{ kind: 'load', command: 'conclave up' }] });
    expect(() => cluster.rewind(FIRST)).toThrow('The load of "default" is not finished');
  });
});
