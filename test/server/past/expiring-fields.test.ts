import { expect, test } from 'vitest';
import { singleCommand } from '../../../src/server/store/command.js';
import { History } from './histories.js';
import { RewoundCluster } from './rewound-cluster.js';

/** Rewinds to the first of two writes. Before each of the first two commits, a client writes, and one of its fields becomes due. */
async function rewindBesideExpiry(first: string, meanwhile: string[], isMarked: boolean) {
  const history = new History().write(first, 'SET added 1');
  const cluster = new RewoundCluster(history);
  cluster.marksCommits = isMarked;
  let commits = 0;
  cluster.beforeRequest = (subcommand) => {
    if (subcommand !== 'COMMIT' || ++commits > 2) return;
    history.write(...meanwhile, 'HSETEX hash PX 5000 FIELDS 1 brief 1');
    history.nowMs += 10_000;
  };
  await cluster.rewind({ point: { revision: 1 } });
  const read = (...words: string[]) => history.store.read(singleCommand(words), history.nowMs, Math.random);
  return { keys: (read('KEYS', '*') as string[]).sort(), fields: read('HKEYS', 'hash'), commits };
}

test.each([
  [false, 3],
  [true, 2],
])(
  'a field that expires just before each commit does not fail a rewind, with the mark: %s',
  async (isMarked, commits) => {
    expect(await rewindBesideExpiry('HSET hash kept 1', ['HSET hash later 1'], isMarked)).toEqual({
      keys: ['hash'],
      fields: ['kept'],
      commits,
    });
  },
);

test('a hash that a client creates during a rewind is deleted, although the commit sweeps one of its fields', async () => {
  expect((await rewindBesideExpiry('SET a 1', ['HSET hash later 1'], true)).keys).toEqual(['a']);
});

test('an unmarked commit keeps that hash, so that its log gives the same keys as ever', async () => {
  expect((await rewindBesideExpiry('SET a 1', ['HSET hash later 1'], false)).keys).toEqual(['a', 'hash']);
});
