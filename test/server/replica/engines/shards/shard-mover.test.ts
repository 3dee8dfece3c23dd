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

/** The leader of shard 0 is asked to hand it to `target`, as `RAFT TRANSFER` does. */
async function choose(nodes: ShardedNodes, target: string): Promise<void> {
  nodes.node(nodes.state(0).leader!).routes[0]!.local!.transferLeadership(target, () => {});
  await nodes.pass(100);
  expect(nodes.state(0).leader).toBe(target);
}

const restart = async (nodes: ShardedNodes, id: string) => {
  nodes.kill(id);
  await nodes.pass(1500);
  await nodes.start(id);
};

test.each<[string, (nodes: ShardedNodes, preferred: string, chosen: string) => Promise<unknown>]>([
  [
    'the preferred node is silent for a while',
    async (nodes, preferred) => {
      nodes.carries = ({ from }) => from !== preferred;
      await nodes.pass(2000);
      nodes.carries = () => true;
    },
  ],
  ['the preferred node restarts', restart],
  [
    'the shard goes to the preferred node and back',
    (nodes, preferred, chosen) => choose(nodes, preferred).then(() => choose(nodes, chosen)),
  ],
  [
    'the preferred node loses its vote and gets it again',
    async (nodes, preferred) => {
      expect(await nodes.change({ demote: [preferred] })).toBe('OK');
      await nodes.pass(3000);
      expect(await nodes.change({ promote: [preferred] })).toBe('OK');
    },
  ],
])('a chosen leader stays when %s', async (_, disturb) => {
  const nodes = await new ShardedNodes(3, 1).up();
  const [preferred, , chosen] = nodes.state(0).planned;
  await choose(nodes, chosen!);
  await disturb(nodes, preferred!, chosen!);
  await nodes.pass(4000);
  expect(nodes.state(0)).toMatchObject({ leader: chosen, isSettled: true });
});

test('a node that is chosen while it stands in for the preferred one stays', async () => {
  const nodes = await new ShardedNodes(3, 1).up();
  const preferred = nodes.state(0).planned[0]!;
  await restart(nodes, preferred);
  const chosen = nodes.state(0).leader!;
  await choose(nodes, chosen);
  await nodes.pass(4000);
  expect([chosen === preferred, nodes.state(0).leader]).toEqual([false, chosen]);
});

test.each<[string, (nodes: ShardedNodes, chosen: string, preferred: string) => Promise<unknown>]>([
  ['restarts', restart],
  ['loses its replica', (nodes, chosen) => nodes.change({ demote: [chosen] })],
  [
    'hands over to a third node because it stops',
    async (nodes, chosen, preferred) => {
      void nodes.node(chosen).handOver((peer) => peer !== preferred, 1000);
      await nodes.pass(200);
      expect([chosen, preferred]).not.toContain(nodes.state(0).leader);
      await restart(nodes, chosen);
    },
  ],
  [
    'has lost the shard, and wins it again in an election',
    async (nodes, chosen, preferred) => {
      await choose(nodes, preferred);
      nodes.carries = ({ from, message }) =>
        from === chosen || message.type !== 'raft' || message.message.type !== 'requestVote';
      nodes.kill(preferred);
      await nodes.until(() => nodes.state(0).leader === chosen);
      nodes.carries = () => true;
      await nodes.start(preferred);
    },
  ],
])('the preferred node leads again after the chosen one %s', async (_, end) => {
  const nodes = await new ShardedNodes(3, 1).up();
  const [preferred, , chosen] = nodes.state(0).planned;
  await choose(nodes, chosen!);
  await end(nodes, chosen!, preferred!);
  await nodes.settle();
  expect(nodes.state(0).leader).not.toBe(chosen);
  // Otherwise it would keep the shard when a change of the members prefers another node.
  expect(nodes.node(nodes.state(0).leader!).held.all.get(0)!.core.isChosen).toBe(false);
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
