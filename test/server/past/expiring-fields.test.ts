import { expect, test } from 'vitest';
import { singleCommand } from '../../../src/server/store/command.js';
import { History } from './histories.js';
import { RewoundCluster } from './rewound-cluster.js';

test('a field that expires just before each commit does not fail a rewind', async () => {
  const history = new History().write('HSET hash kept 1', 'SET added 1');
  const cluster = new RewoundCluster(history);
  let commits = 0;
  cluster.beforeRequest = (subcommand) => {
    if (subcommand !== 'COMMIT' || ++commits > 2) return;
    history.write('HSETEX hash PX 5000 FIELDS 1 brief 1');
    history.nowMs += 10_000;
  };
  await cluster.rewind({ point: { revision: 1 } });
  const read = (...words: string[]) => history.store.read(singleCommand(words), history.nowMs, Math.random);
  expect([read('KEYS', '*'), read('HKEYS', 'hash'), commits]).toEqual([['hash'], ['kept'], 3]);
});
