/** Help, hints and completion suggest only what the engine of the cluster can do. */
import { expect, test, vi } from 'vitest';
import { ENGINES, type EngineName } from '../../../src/contracts/report/engines.js';
import { openTestSession } from '../repl/open-test-session.js';

async function sessionOn(engine: EngineName, sharding: { shards: number } | null = null) {
  const { ask, clusters, session } = await openTestSession();
  const backend = { engine, traits: ENGINES[engine], sharding, nodes: [{ id: 'n1' }] };
  vi.spyOn(clusters, 'find').mockReturnValue(backend as never);
  const offered = async (line: string) => (await session.complete(line, line.length)).candidates;
  return { ask, offered, hint: (line: string) => session.hint(line, line.length) };
}

test('the help of Paxos names Paxos, and neither a leader nor revisions', async () => {
  const { ask } = await sessionOn('paxos');
  const overview = await ask('help');
  expect(overview).toMatch(/PAXOS REGISTER KEY.*kill random/s);
  expect(overview).not.toMatch(/leader|revisions|.{80}/);
  expect(overview.trimEnd().split('\n').length).toBeLessThanOrEqual(22);
  expect(await ask('help all')).not.toMatch(/^ {2}(leader |rewind|watch|step-down|help @pubsub)/m);
  expect(await ask('help @list')).not.toContain('BLPOP');
});

test.each(['revisions', 'leader', 'MULTI', '@pubsub'])(
  'help %s still explains it, with a remark',
  async (name) => {
    expect(await (await sessionOn('paxos')).ask(`help ${name}`)).toMatch(/^This does not work on.*\n\n\w/);
    expect(await (await sessionOn('raft')).ask(`help ${name}`)).not.toContain('does not work on');
  },
);

test.each<[string, string, string]>([
  ['kill ', 'leader', 'raft shards etcd'],
  ['kill ', 'random', 'raft shards paxos etcd'],
  ['get k --at ', 'leader', 'raft shards etcd'],
  ['.at ', 'leader', 'raft shards etcd'],
  ['get k --', '--as-of', 'raft'],
  ['events --', '--shard', 'shards'],
  ['wait --for ', 'converged', 'raft shards etcd'],
  ['re', 'revisions', 'raft'],
  ['help ', 'rewind', 'raft'],
  ['node ', 'demote', 'raft shards'],
  ['fault ', 'partition', 'raft shards paxos'],
  ['fault preset ', 'minority-leader', 'raft shards'],
  ['MU', 'MULTI', 'raft shards etcd'],
  ['LO', 'LOCK', 'raft shards paxos etcd'],
  ['PA', 'PAXOS', 'paxos'],
  ['SW', 'SWAPDB', 'raft shards'],
])('Tab after "%s" offers %s on: %s', async (line, word, kinds) => {
  const found: string[] = [];
  for (const kind of ['raft', 'shards', 'paxos', 'etcd'] as const) {
    const { offered } = await (kind === 'shards' ? sessionOn('raft', { shards: 4 }) : sessionOn(kind));
    if ((await offered(line)).includes(word)) found.push(kind);
  }
  expect(found.join(' ')).toBe(kinds);
});

test('the hint leaves out flags that the engine refuses', async () => {
  const hints = [(await sessionOn('raft')).hint('get k '), (await sessionOn('paxos')).hint('get k ')];
  expect(hints.map((hint) => hint?.includes('--as-of'))).toEqual([true, false]);
});
