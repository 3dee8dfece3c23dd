/** Client-side caching on connections: what is tracked, and the order of replies and invalidations. */
import { describe, expect, it } from 'vitest';
import type { Consistency } from '../../../src/contracts/report/engines.js';
import type { Answer } from '../../../src/server/replica/contract/engine.js';
import type { ChangeFeed, Commit } from '../../../src/server/store/changes/change.js';
import { ChangeListeners } from '../../../src/server/store/changes/change-listeners.js';
import type { ReadCommand } from '../../../src/server/store/command.js';
import { eventually } from '../../eventually.js';
import { startHost, type TestClient, until } from './harness.js';
import { LocalEngine } from './local-engine.js';

/** Like a gateway, it may report a change after the reply to its write, and answer a read after a later change. */
class LateEngine extends LocalEngine {
  readonly feed = new ChangeListeners(true);
  isFeedLate = false;
  /** The answer to a read of this key waits in `lateAnswers`. */
  lateKey: string | null = null;
  readonly lateAnswers: (() => void)[] = [];
  private readonly commits: Commit[] = [];

  constructor() {
    super();
    Object.assign(this, { kind: 'etcd', hasOwnLog: false });
    this.store.changes.subscribe({
      changed: (commit) => (this.isFeedLate ? void this.commits.push(commit) : this.feed.changed(commit)),
      missed: () => undefined,
    });
  }

  override get changes(): ChangeFeed {
    return this.feed;
  }

  override read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    const isLate = command.arguments[1] === this.lateKey;
    super.read(command, consistency, isLate ? (reply) => this.lateAnswers.push(() => answer(reply)) : answer);
  }

  reportChanges(): void {
    for (const commit of this.commits.splice(0)) this.feed.changed(commit);
  }
}

async function start<Engine extends LocalEngine>(engine: Engine, options = '') {
  const host = await startHost({ engine });
  const [client, other] = [await host.connect(), await host.connect()];
  expect((await client.ask('HELLO 3', `CLIENT TRACKING ON ${options}`.trim()))[1]).toBe('OK');
  client.received = '';
  return { client, engine, host, other };
}

/** The keys of each invalidation since the last call. */
async function invalidated(client: TestClient): Promise<unknown[]> {
  await client.call('PING');
  return client.pushes.splice(0).map(([, keys]) => keys);
}

const push = (key: string): string => `>2\r\n$10\r\ninvalidate\r\n*1\r\n$${key.length}\r\n${key}\r\n`;

describe('what is tracked', () => {
  it('a key is invalidated once, in whichever database it changes', async () => {
    const { client, other } = await start(new LocalEngine());
    await client.ask('GET a', 'MGET b c', 'PFCOUNT d', 'SET e 1');
    await other.ask('SET a 1', 'SET a 2', 'PFADD d x', 'SET e 2', 'SELECT 3', 'SET c 1');
    expect(await invalidated(client)).toEqual([['a'], ['d'], ['c']]);
  });

  it('CLIENT CACHING holds for a whole transaction, as rueidis sends it, and for nothing after that', async () => {
    const { client, other } = await start(new LocalEngine(), 'OPTIN');
    await client.ask('CLIENT CACHING YES', 'MULTI', 'PTTL a', 'GET a', 'EXEC', 'GET b');
    await client.ask('MULTI', 'CLIENT CACHING YES', 'GET c', 'EXEC', 'GET d');
    await client.ask('CLIENT CACHING YES', 'CLIENT ID', 'GET e', 'CLIENT CACHING YES', 'PING', 'GET f');
    await other.call('MSET a 1 b 1 c 1 d 1 e 1 f 1');
    expect(await invalidated(client)).toEqual([['a'], ['c'], ['e']]);
  });

  it('a transaction that turns tracking on invalidates what it has read', async () => {
    const { other } = await start(new LocalEngine());
    await other.ask('HELLO 3', 'MULTI', 'CLIENT TRACKING ON', 'GET a', 'EXEC');
    expect(await invalidated(other)).toEqual([['a']]);
  });

  it.each(['FLUSHALL', 'FLUSHDB', 'SWAPDB 0 1'])(
    '%s invalidates everything, also without keys',
    async (command) => {
      const { client, other } = await start(new LocalEngine());
      await other.call(command);
      expect(await invalidated(client)).toEqual([null]);
    },
  );

  it('reads are linearizable despite READONLY', async () => {
    const { client, engine } = await start(new LocalEngine());
    await client.ask('READONLY', 'GET a');
    expect(engine.asked).toContain('read GET a');
  });

  it('a full table invalidates its oldest keys', async () => {
    const { client, other } = await start(new LocalEngine());
    expect(
      await other.ask('CONFIG SET tracking-table-max-keys 2', 'CONFIG SET tracking-table-max-keys -1'),
    ).toEqual(['OK', expect.stringContaining('between 0 and 9223372036854775807')]);
    await client.ask('GET a', 'GET b', 'GET c', 'GET d');
    expect(await invalidated(client)).toEqual([['a'], ['b']]);
    expect(await other.call('INFO stats')).toContain('tracking_total_keys:2\r');
  });

  it('RESET and the end of a connection leave nothing behind', async () => {
    const { client, host, other } = await start(new LocalEngine(), 'BCAST PREFIX a');
    const leaving = await host.connect();
    await leaving.ask(`CLIENT TRACKING ON REDIRECT ${await other.call('CLIENT ID')}`, 'GET a');
    expect(await other.call('CLIENT LIST')).toMatch(
      /flags=tB .*redir=0 .*flags=N .*redir=-1 .*flags=t .*redir=\d{6}/s,
    );
    leaving.destroy();
    expect(await client.ask('RESET', 'CLIENT GETREDIR')).toEqual(['RESET', -1]);
    await eventually(async () =>
      expect(await other.call('INFO')).toMatch(
        /tracking_clients:0.*total_keys:0.*total_items:0.*total_prefixes:0/s,
      ),
    );
  });

  it('REDIRECT names the node of a client that is connected elsewhere', async () => {
    const { other } = await start(new LocalEngine());
    expect(await other.call('CLIENT TRACKING ON REDIRECT 107402')).toMatch(
      /does not exist on n1: it belongs to n2\./,
    );
  });
});

describe('order', () => {
  it.each(['', 'BCAST'])(
    'an invalidation follows the older reply that it has overtaken: %s',
    async (options) => {
      const { client, engine, other } = await start(new LateEngine(), options);
      engine.lateKey = 'a';
      client.send('GET a');
      await until(() => engine.lateAnswers.length === 1);
      await other.call('SET a new');
      engine.lateAnswers[0]?.();
      await client.next(1);
      await client.call('PING');
      expect(client.received).toContain(`_\r\n${push('a')}`);
    },
  );

  it('an invalidation follows a reply that waits behind an earlier one', async () => {
    const { client, engine, other } = await start(new LateEngine());
    engine.lateKey = 'slow';
    client.send('EXISTS slow', 'GET a');
    await until(() => engine.lateAnswers.length === 1 && engine.open === 0);
    await other.call('SET a new');
    engine.lateAnswers[0]?.();
    await until(() => client.pushes.length === 1);
    expect(client.received).toBe(`:0\r\n_\r\n${push('a')}`);
  });

  it('an invalidation waits neither for a blocked command nor for a read that hangs', async () => {
    const { client, engine, other } = await start(new LateEngine());
    await client.ask('GET a', 'GET b');
    engine.lateKey = 'slow';
    client.send('GET slow', 'PING', 'BLPOP b 0');
    await until(() => engine.lateAnswers.length === 1);
    await other.call('SET a 1');
    await until(() => client.pushes.length === 1);
    engine.lateAnswers[0]?.();
    await eventually(async () => expect(await other.call('INFO clients')).toContain('blocked_clients:1'));
    engine.feed.missed();
    await until(() => client.pushes.length === 2);
    expect(client.pushes.map(([, keys]) => keys)).toEqual([['a'], null]);
  });

  it('a client gets the invalidation for its own write with the reply, although the feed is late', async () => {
    const { client, engine } = await start(new LateEngine());
    await client.call('GET a');
    engine.isFeedLate = true;
    await client.ask('SET a 1', 'GET b');
    expect(client.received).toBe(`_\r\n+OK\r\n${push('a')}_\r\n`);
  });

  it('a gap invalidates a read that was under way', async () => {
    const { client, engine } = await start(new LateEngine());
    engine.lateKey = 'a';
    client.send('GET a');
    await until(() => engine.lateAnswers.length === 1);
    engine.feed.missed();
    engine.lateAnswers[0]?.();
    await until(() => client.pushes.length === 1);
    expect(client.received).toBe(`_\r\n${push('a')}`);
  });
});

describe.each([false, true])('NOLOOP, with a late feed: %s', (isFeedLate) => {
  it.each([
    ['hides an own write', [], ['SET a 1'], []],
    ['hides an own transaction', [], ['MULTI', 'INCR a', 'EXEC'], []],
    ['shows a foreign write before an own one', ['INCR a'], ['INCR a'], [['a']]],
    ['shows a foreign write before an own one that does nothing', ['SET a 1 NX'], ['SET a 1 NX'], [['a']]],
  ])('%s', async (_, foreign, own, expected) => {
    const { client, engine, other } = await start(new LateEngine(), 'NOLOOP');
    await client.call('GET a');
    engine.isFeedLate = isFeedLate;
    await other.ask(...foreign);
    await client.ask(...own);
    engine.reportChanges();
    expect(await invalidated(client)).toEqual(expected);
  });
});

it.each(['INCR a', 'SET a 1 NX'])('NOLOOP shows a foreign write that comes while %s runs', async (own) => {
  const { client, engine } = await start(new LateEngine(), 'NOLOOP');
  await client.call('GET a');
  engine.answers = 'manually';
  client.send(own);
  await until(() => engine.asked.includes(`write ${own}`));
  engine.apply({ kind: 'single', database: 0, arguments: own.split(' ') });
  engine.answers = 'soon';
  engine.release();
  await client.next(1);
  expect(await invalidated(client)).toEqual([['a']]);
});
