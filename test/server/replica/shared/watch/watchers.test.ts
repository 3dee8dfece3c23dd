/** Watchers on real replicas in virtual time. */
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import type { GroupRequest } from '../../../../../src/cluster/api/changes.js';
import { WatchPosition } from '../../../../../src/cluster/api/watch-position.js';
import type { ChangeHistory } from '../../../../../src/server/replica/contract/history.js';
import type { Host } from '../../../../../src/server/replica/contract/host.js';
import {
  parseWatchRequest,
  type WatchRequest,
} from '../../../../../src/server/replica/contract/watch-request.js';
import { WATCHERS_MAX, Watchers } from '../../../../../src/server/replica/shared/watch/watchers.js';
import { ScriptCluster } from '../../script-cluster.js';
import type { VirtualCluster } from '../../virtual-cluster.js';

class Client {
  readonly position: WatchPosition;
  /** The changes of each revision. */
  readonly lines: string[] = [];
  error = '';
  isFull = false;

  constructor(request: GroupRequest) {
    this.position = new WatchPosition(request);
  }

  follow(watchers: Watchers): this {
    const receive: Parameters<Watchers['add']>[2] = (reply) => {
      const step = this.position.receive(reply);
      if (step instanceof ErrorReply) this.error = step.message;
      else if (step.changes.length > 0)
        this.lines.push(
          step.changes.map(({ key, type, value }) => [type, key, value].join(' ').trim()).join(),
        );
    };
    this.error = '';
    const request = parseWatchRequest(0, this.position.resume()) as WatchRequest;
    watchers.add(request, { push: receive, isFull: () => this.isFull }, receive);
    return this;
  }
}

function watchersOn(
  cluster: VirtualCluster,
  id: string,
  clusterId = 'one',
  offset = 0,
): Watchers & { openReadings: number } {
  const real = cluster.node(id).raft?.engine.history as ChangeHistory;
  const history: ChangeHistory = {
    confirm: real.confirm.bind(real),
    copy: real.copy.bind(real),
    read: (after, reader) => {
      const reading = real.read(after, reader);
      watchers.openReadings += 1;
      const end = (): void => {
        watchers.openReadings -= 1;
        reading.end();
      };
      return { isLive: true, end };
    },
  };
  const watchers = Object.assign(new Watchers(history, cluster.hosts.get(id) as Host, clusterId, offset), {
    openReadings: 0,
  });
  return watchers;
}

const start = (): Promise<ScriptCluster> => new ScriptCluster('raft').restart();

it('reports every cause of a change, live and from the history, and only for the watched keys', async () => {
  const cluster = await start();
  const watchers = watchersOn(cluster, 'n2');
  const live = new Client({ prefix: 'a' }).follow(watchers);
  const ofKey = new Client({ key: 'a' }).follow(watchers);
  await cluster.pass(50);
  const script = "redis.call('SET','a1','x');redis.call('SET','b','y');redis.call('DEL','a')";
  for (const text of [
    'SET a 1',
    `EVAL ${script} 0`,
    'RENAME a1 a2',
    'RPUSH a3 x',
    'LPOP a3',
    'SET a 2 PX 20',
  ])
    expect(String(await cluster.send('n1', text))).not.toMatch(/^-/);
  await cluster.pass(100);
  await cluster.ask('n1', 'DEL a', 'MOVE a2 1', 'SWAPDB 1 0', 'FLUSHALL');
  const late = new Client({ prefix: 'a', from: 0 }).follow(watchersOn(cluster, 'n3'));
  await cluster.pass(100);
  const parts = live.lines.map((line) => line.split(',').sort().join());
  expect(parts).toEqual([
    ...['put a 1', 'delete a,put a1 x', 'delete a1,put a2 x', 'put a3', 'delete a3', 'put a 2', 'expire a'],
    ...['delete a2', 'swap', 'flush'],
  ]);
  expect(late.lines).toEqual(live.lines);
  expect(ofKey.lines).toEqual(['put a 1', 'delete a', 'put a 2', 'expire a', 'swap', 'flush']);
});

it('a node that is cut off ends its watchers, and another gives them what they missed', async () => {
  const cluster = await start();
  const client = new Client({ key: 'a' }).follow(watchersOn(cluster, 'n1'));
  await cluster.pass(50);
  await cluster.ask('n1', 'SET a 1');
  cluster.isolated.add('n1');
  await cluster.pass(1000);
  await cluster.ask('n2', 'SET a 2');
  await cluster.until(() => client.error !== '');
  expect(client.error).toMatch(/^CLUSTERDOWN/);
  client.follow(watchersOn(cluster, 'n3'));
  await cluster.ask('n2', 'SET a 3');
  await cluster.pass(100);
  expect(client.lines).toEqual(['put a 1', 'put a 2', 'put a 3']);
});

it('a quiet watcher keeps up with the history, and an older one is compacted after a restart from a snapshot', async () => {
  const cluster = await start();
  const quiet = new Client({ key: 'a' }).follow(watchersOn(cluster, 'n1'));
  await cluster.pass(50);
  await cluster.ask('n1', 'SET b 1', 'SET b 2');
  await cluster.call<unknown>('n1', (engine, done) => engine.takeSnapshot?.(done));
  await cluster.pass(1100);
  await cluster.restart();
  const watchers = watchersOn(cluster, 'n1');
  const old = new Client({ key: 'b', from: 1 }).follow(watchers);
  quiet.follow(watchers);
  await cluster.ask('n1', 'SET a 1');
  await cluster.pass(100);
  expect([quiet.error, quiet.lines]).toEqual(['', ['put a 1']]);
  expect([old.error, old.lines]).toEqual(['COMPACTED revision 1 is no longer in the history', []]);
});

it('refuses to resume in the future, or in the history of another cluster', async () => {
  const cluster = await start();
  const ahead = new Client({ key: 'a', from: 1000 }).follow(watchersOn(cluster, 'n1'));
  const client = new Client({ key: 'a' }).follow(watchersOn(cluster, 'n1'));
  await cluster.pass(50);
  client.follow(watchersOn(cluster, 'n2', 'recovered'));
  await cluster.pass(50);
  expect(ahead.error).toMatch(/^COMPACTED revision 1000 is ahead/);
  expect(client.error).toMatch(/^COMPACTED the cluster was restored/);
});

it('with an offset, refuses a revision of the former cluster, and serves its own and the beginning', async () => {
  const cluster = await start();
  const watchers = watchersOn(cluster, 'n1', 'restored', 1000);
  await cluster.ask('n1', 'SET a 1');
  const initial = new Client({ key: 'a', initial: true }).follow(watchers);
  await cluster.pass(50);
  const next = (initial.position.revision ?? 0) + 1;
  await cluster.ask('n1', 'SET a 2');
  const clients = [2, 1000, 1, next].map((from) => new Client({ key: 'a', from }).follow(watchers));
  await cluster.pass(100);
  expect([initial, ...clients].map(({ error, lines }) => error.slice(0, 9) || lines.join())).toEqual([
    ...['put a 1,put a 2', 'COMPACTED', 'COMPACTED'],
    ...['put a 1,put a 2', 'put a 2'],
  ]);
});

it('the initial keys are those of one moment, although they change while a slow client reads them', async () => {
  const cluster = await start();
  const keys = Array.from({ length: 30 }, (_, at) => `k${at + 10}`);
  const old = 'o'.repeat(10_000);
  await cluster.ask('n1', `MSET other 1 ${keys.map((key) => `${key} ${old}`).join(' ')}`);
  const client = new Client({ prefix: 'k', initial: true });
  client.isFull = true;
  client.follow(watchersOn(cluster, 'n1'));
  await cluster.pass(50);
  await cluster.ask('n1', `DEL ${keys.join(' ')}`, 'SET k0 new');
  expect(client.lines).toEqual([]);
  client.isFull = false;
  await cluster.pass(50);
  expect(client.lines.map((line) => line.replaceAll(old, 'old'))).toEqual([
    keys.map((key) => `put ${key} old`).join(),
    keys.map((key) => `delete ${key}`).join(),
    'put k0 new',
  ]);
});

it('slow and late watchers get each change once, and then share one reading', async () => {
  const cluster = await start();
  const watchers = watchersOn(cluster, 'n1');
  const slow = new Client({ key: 'n' }).follow(watchers);
  await cluster.pass(50);
  slow.isFull = true;
  await cluster.ask('n1', ...Array<string>(30).fill('INCR n'));
  expect(slow.lines).toEqual(['put n 1']);
  const first = slow.position.revision ?? 0;
  const skips = [20, 3, 18, 16, 14, 12, 10, 8, 6, 4, 25, 0, 30];
  const late = skips.map((skip) => new Client({ key: 'n', from: first + skip }).follow(watchers));
  slow.isFull = false;
  await cluster.pass(50);
  await cluster.ask('n1', 'INCR n');
  const all = Array.from({ length: 31 }, (_, at) => `put n ${at + 1}`);
  expect([slow, ...late].map(({ lines }) => lines)).toEqual([0, ...skips].map((skip) => all.slice(skip)));
  expect(watchers.openReadings).toBe(1);
});

it('refuses more watchers than its limit', async () => {
  const cluster = await start();
  const watchers = watchersOn(cluster, 'n1');
  const clients = Array.from({ length: WATCHERS_MAX + 1 }, () => new Client({ key: 'a' }).follow(watchers));
  await cluster.pass(50);
  expect(clients.flatMap(({ error }) => error || [])).toEqual([
    expect.stringMatching(/^TRYAGAIN .* 3000 watchers/),
  ]);
});

it.each([
  'KEY',
  'ALL a',
  'KEY a FROM',
  'KEY a FROM -1',
  'KEY a FROM 1 INITIAL',
  `PREFIX ${'p'.repeat(1025)}`,
])('rejects the malformed request %#', (text) => {
  expect(parseWatchRequest(0, ['CHANGES', 'FOLLOW', ...text.split(' ')])).toBeInstanceOf(ErrorReply);
});
