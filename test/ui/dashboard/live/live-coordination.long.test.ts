/** The feed of the view of locks, on clusters that the test plays. */
import { expect, onTestFinished, test } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import type { KeyChange } from '../../../../src/cluster/api/changes.js';
import type { Keys } from '../../../../src/cluster/api/keys.js';
import { ENGINES } from '../../../../src/contracts/report/engines.js';
import { LiveCoordination } from '../../../../src/ui/dashboard/live/live-coordination.js';
import { eventually } from '../../../eventually.js';
import { PlayedPast } from '../played-past.js';

/** It has one lock of its own name. Each watch gets one long value, and then COMPACTED. */
class PlayedCluster {
  readonly answerTimeoutMs = 1000;
  readonly patienceMs = 1000;
  readonly traits = ENGINES.etcd;
  readonly sharding = null;
  readonly past = (): never => expect.unreachable();
  openKeys = 0;

  constructor(readonly connectionKey: string) {}

  async keys(): Promise<Keys> {
    this.openKeys += 1;
    const keys = {
      locks: { list: async () => [{ name: this.connectionKey, holder: null, waiters: [] }] },
      async *watchChanges(): AsyncGenerator<KeyChange> {
        yield { revision: 1, type: 'put', key: 'k', value: 'v'.repeat(10_000), last: true };
        throw new UserError('COMPACTED', 'COMPACTED: too far behind.');
      },
      close: () => {
        this.openKeys = 0;
      },
    };
    return keys as unknown as Keys;
  }
}

test('it marks a gap, follows a cluster that takes the name, and leaves no connection', async () => {
  const [first, second] = [new PlayedCluster('first'), new PlayedCluster('second')];
  let present = first;
  const feed = new LiveCoordination(() => present);
  expect(first.openKeys).toBe(0);
  onTestFinished(feed.follow());
  onTestFinished(() => feed.close());
  await eventually(() => expect(feed.current().locks).toMatchObject([{ name: 'first' }]));
  expect(feed.current().changes.slice(0, 2)).toMatchObject([
    { key: 'k', value: `${'v'.repeat(256)}...` },
    { type: 'gap', reason: 'COMPACTED' },
  ]);
  present = second;
  await eventually(() => expect(feed.current().locks).toMatchObject([{ name: 'second' }]));
  feed.close();
  expect([first.openKeys, second.openKeys]).toEqual([0, 0]);
});

test('with a past, it begins with the recent changes, asks only for new ones, and starts over after a failure', async () => {
  const played = new PlayedPast().write('created', 'SET a 1').write('created', 'SET b 1');
  const cluster = Object.assign(new PlayedCluster('first'), { traits: ENGINES.raft, past: played.past });
  const feed = new LiveCoordination(() => cluster);
  onTestFinished(feed.follow());
  onTestFinished(() => feed.close());
  const shows = (...keys: readonly string[]): Promise<unknown> =>
    eventually(() => expect(feed.current().changes).toMatchObject(keys.map((key) => ({ key }))));
  await shows('a', 'b');
  await eventually(() => expect(played.refreshes).toBeGreaterThan(1));
  played.write('created', 'SET c 1');
  await shows('a', 'b', 'c');
  expect(played.queries.map(({ since }) => since)).toEqual([undefined, { revision: 2 }]);
  played.failure = new UserError('NO_QUORUM', 'No quorum.');
  await eventually(() => expect(feed.current().watch).toEqual({ failure: 'No quorum.' }));
  played.failure = null;
  played.write('deleted', 'DEL a');
  await shows('a', 'b', 'c', 'a');
  expect(played.processes).toBe(1);
  feed.close();
  expect(played.processes).toBe(0);
});
