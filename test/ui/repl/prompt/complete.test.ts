import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { completeLine, type Lookups } from '../../../../src/ui/repl/prompt/complete.js';
import { NameSearch } from '../../../../src/ui/repl/prompt/name-search.js';
import { verbs } from '../table.js';

const lookups: Lookups = {
  nodes: () => ['n1', 'n2', 'n3'],
  clusters: () => ['default', 'test'],
  names: (query) =>
    new NameSearch((index, { prefix }) =>
      index.fill(Readable.from([['user:1', 'user:2', 'two words'].filter((key) => key.startsWith(prefix))])),
    ).find(query),
};

const offered = async (line: string): Promise<readonly string[]> =>
  (await completeLine(line, verbs, lookups)).candidates;

test.each([
  ['pu', ['publish', 'pubsub', 'punsubscribe', 'put']],
  ['st', ['stage', 'start', 'status', 'strlen']],
  ['tran', ['transfer']],
  ['PU', ['PUBLISH', 'PUBSUB', 'PUNSUBSCRIBE', 'PUT']],
  ['NODE K', ['KILL']],
  ['NODE k', ['kill']],
  ['SETN', ['SETNX']],
  ['.ti', ['.timeout', '.timer']],
  ['.timer o', ['off', 'on']],
  ['.at n', ['n1', 'n2', 'n3']],
  ['.cluster ', ['default', 'test']],
  ['node ', ['kill', 'start']],
  ['node k', ['kill']],
  ['kill replicas:', ['replicas:key=']],
  ['kill leader:key=us', ['leader:key=user:1', 'leader:key=user:2']],
  ['kill ', ['all', 'followers', 'leader', 'majority', 'minority', 'n1', 'n2', 'n3', 'random']],
  ['transfer r', ['random']],
  ['put a 1 --i', ['--if-absent']],
  ['put a 1 --if-absent --i', []],
  ['get a --consistency ', ['linearizable', 'stale']],
  ['get a --at n', ['n1', 'n2', 'n3']],
  ['get a --cluster t', ['test']],
  ['recover --from n', ['n1', 'n2', 'n3']],
  ['move --from d', ['default']],
  ['move --from default --to t', ['test']],
  ['get us', ['user:1', 'user:2']],
  ['3 del user:1 us', ['user:1', 'user:2']],
  ['put a ', []],
  ['GET u', ['user:1', 'user:2']],
  ['MGET user:1 u', ['user:1', 'user:2']],
  ['SET a u', []],
  ['HEXPIRE fields 9 NX fields 2 a u', ['user:1', 'user:2']],
  ['HTTL h FIELDS u', []],
  ['HTTL h FIELDS 1 a u', []],
  ['HSETEX h FIELDS 2 a u', []],
  ['get t', ['"two words"']],
  ['get "two w', ['"two words"']],
  ['config get ti', ['timeout']],
  ['wait --for h', ['healthy']],
  ['help lea', ['leader']],
  ['help leader t', ['transfer']],
  ['put "a"b c', []],
])('%j', async (line, candidates) => {
  expect(await offered(line)).toEqual(candidates);
});

test('a candidate replaces the whole word, even a quoted one', async () => {
  expect(await completeLine('get us', verbs, lookups)).toMatchObject({ start: 4 });
  expect(await completeLine('get "two w', verbs, lookups)).toMatchObject({ start: 4 });
  expect(await completeLine('get ', verbs, lookups)).toMatchObject({ start: 4 });
});
