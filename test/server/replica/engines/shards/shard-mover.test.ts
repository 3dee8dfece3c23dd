/** Whether a node that got a shard's leadership by a transfer passes it on to the preferred node. */
import { expect, test, vi } from 'vitest';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import { ShardMover } from '../../../../../src/server/replica/engines/shards/moving/shard-mover.js';
import { ShardedNodes } from './sharded-nodes.js';

const TARGET = { version: 2, nodes: ['n1', 'n2', 'n3'] };
const configurationOf = (version: number, voters: string[]) => ({
  ...newConfiguration(voters),
  placement: { version },
});

test.each([
  ['by the choice of a user', 2, TARGET.nodes, []],
  ['under the former placement', 1, TARGET.nodes, ['n1']],
  ['from a leader that is leaving', 2, [...TARGET.nodes, 'n4'], ['n1']],
])('a leadership that came %s', (_, version, voters, expected) => {
  const mover = new ShardMover(2);
  const successors: string[] = [];
  const engine = { transferLeadership: (id: string) => successors.push(id) };
  const followers = () => [{ id: 'n1', recentlyActive: true, state: 'replicate', matchIndex: 9 }];
  const leader = { id: 'n2', role: 'leader', term: 5, commitIndex: 9, followers, changeMembers: () => ({}) };
  mover.leadership.observe({ to: 'candidate', reason: 'leadership transfer' } as never);
  for (let tick = 0; tick < 10; tick += 1) {
    const configuration = tick === 0 ? configurationOf(version, voters) : configurationOf(2, TARGET.nodes);
    mover.tick(
      {
        engine,
        expectInput: () => {},
        core: { ...leader, configuration, committedConfiguration: configuration },
      } as never,
      { askIfApplied: (_, done) => done(true) },
      TARGET,
    );
  }
  expect(successors).toEqual(expected);
});

test.each([
  [['n3'], ['n3']],
  [[], []],
])(
  'a leader that leaves its shard, of whose replicas %j have applied the log, hands over to %j',
  (applied, expected) => {
    const successors: string[] = [];
    const engine = { transferLeadership: (id: string) => successors.push(id) };
    const followers = () =>
      TARGET.nodes.map((id) => ({ id, recentlyActive: true, state: 'replicate', matchIndex: 9 }));
    const configuration = configurationOf(2, [...TARGET.nodes, 'n4']);
    const leader = { id: 'n4', role: 'leader', term: 5, commitIndex: 9, followers };
    new ShardMover(2).tick(
      {
        engine,
        expectInput: () => {},
        core: { ...leader, configuration, committedConfiguration: configuration },
      } as never,
      { askIfApplied: (node, done) => done(applied.includes(node)) },
      TARGET,
    );
    expect(successors).toEqual(expected);
  },
);

test('a leader that stops hands a shard to the replica that has applied the log', async () => {
  const nodes = await new ShardedNodes(3, 1).up();
  const leader = nodes.state(0).leader!;
  const [behind, ready] = nodes
    .node(leader)
    .held.all.get(0)!
    .core.followers()
    .map(({ id }) => id);
  vi.spyOn(nodes.node(behind!).held.all.get(0)!.core, 'appliedIndex', 'get').mockReturnValue(0);
  await nodes.ask(leader, 'SET k v');
  await nodes.pass(20);
  let isDone = false;
  void nodes
    .node(leader)
    .handOver(() => true, 1000)
    .then(() => {
      isDone = true;
    });
  await nodes.until(() => isDone);
  await nodes.pass(20);
  expect(nodes.state(0).leader).toBe(ready);
});

test('a node that has restarted gets its shard back only once it shows that it has applied the log', async () => {
  const nodes = await new ShardedNodes(3, 1).up();
  const preferred = nodes.state(0).planned[0]!;
  nodes.kill(preferred);
  await nodes.pass(1500);
  nodes.carries = ({ message }) => message.type !== 'shard' || message.message.type !== 'readReply';
  await nodes.start(preferred);
  await nodes.pass(4000);
  expect(nodes.state(0).leader).toMatch(new RegExp(`^(?!${preferred})n`));
  nodes.carries = () => true;
  await nodes.settle();
  expect(nodes.state(0).leader).toBe(preferred);
});
