/**
 * Details that are queried only while the user looks at them: the log of a node, its log file, and registers.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { ErrorReply, MapReply, OK } from '../../../../../src/base/resp/reply.js';
import { findWrite, inspectNode } from '../../../../../src/cluster/local/backend/observers/inspect-node.js';
import {
  heldOfNewestKey,
  inspectRegisters,
} from '../../../../../src/cluster/local/backend/observers/inspect-registers.js';
import { realHome } from '../../../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../../../../src/cluster/local/registry/cluster-record.js';
import { type Behaviour, deadAddress, greeting, ListeningNode } from '../../../client/listening-node.js';
import { clusterRecord } from '../../cluster-record.js';
import { acceptorReply } from './paxos-node.js';

const home = realHome(mkdtempSync(join(tmpdir(), 'conclave-inspect-')));
let listening: ListeningNode | null = null;

afterEach(async () => {
  await listening?.stop();
  listening = null;
  rmSync(home.folder, { recursive: true, force: true });
});

async function cluster(engine: 'raft' | 'paxos', behaviour: Behaviour): Promise<ClusterRecord> {
  listening = await ListeningNode.start('n1', greeting(behaviour));
  return clusterRecord([listening.address], { engine });
}

it('returns the newest log entries and the last lines of the log file', async () => {
  const entry = (index: number, command: string) =>
    new MapReply([
      ['index', index],
      ['term', 2],
      ['kind', command === '' ? 'noop' : 'command'],
      ['command', command],
    ]);
  const record = await cluster('raft', () => [entry(8, ''), entry(9, 'SET a \u001b[31m'), 'nonsense']);
  const file = home.nodeLogFile('default', 'n1');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ level: 40, time: 1000, msg: 'a disk is slow' })}\nnot json\n`);
  const { entries, lines } = await inspectNode(home, record, 'n1');
  expect(entries).toEqual([
    { index: 8, term: 2, text: '(noop)' },
    { index: 9, term: 2, text: '"SET a \\x1b[31m"' },
  ]);
  expect(lines[0]).toEqual({ timeMs: 1000, text: 'a disk is slow', isBad: true });
});

it.for([
  [{ learners: ['n2'] }, 'members: voters n1; learners n2'],
  [{ voters: ['n1', 'n2'], votersOutgoing: ['n1'] }, 'members: old voters n1; new voters n1, n2'],
  [{ voters: 'damaged' }, '(configuration)'],
] as const)('shows the change of members %j as "%s"', async ([fields, text]) => {
  const command = JSON.stringify({ voters: ['n1'], votersOutgoing: [], learners: [], ...fields });
  const entry = new MapReply(Object.entries({ index: 4, term: 2, kind: 'configuration', command }));
  const { entries } = await inspectNode(home, await cluster('raft', () => [entry]), 'n1');
  expect(entries).toEqual([{ index: 4, term: 2, text }]);
});

it.for([
  ['set a 1', 1, 3],
  ['SET a 1', 4, null],
  ['SET a 2', 1, 305],
  ['EVAL script 1 b', 1, 306],
  ['EVAL script 1 a', 1, null],
] as const)(
  'finds the newest entry of %s from index %d on, among the writes of others',
  async ([line, fromIndex, index]) => {
    const log = [
      ...['SET a 1', 'DEL a', 'SET a 1', 'SET a 10', ...Array(300).fill('GETSET a 1')],
      ...['MULTI; SET a 2; SET b 2; EXEC', 'MULTI; #EFFECTS x; DEL b; EXEC', 'DEL b'],
    ].map(
      (command, at) =>
        new MapReply([
          ['index', at + 1],
          ['term', 2],
          ['command', command],
        ]),
    );
    const record = await cluster('raft', ([, , from, count]) =>
      log.slice(Number(from) - 1).slice(0, Number(count)),
    );
    const found = await findWrite(record, 'n1', { command: line.split(' '), fromIndex, shard: undefined });
    expect(found).toEqual(index && { index, term: 2 });
  },
);

it('returns nothing for a node that is down, and never queries the log of a Paxos node', async () => {
  const members = [await deadAddress('n1')];
  const down = clusterRecord(members);
  expect(await inspectNode(home, down, 'n1')).toEqual({ entries: [], lines: [] });
  const record = await cluster('paxos', () => OK);
  await inspectNode(home, record, 'n1');
  expect(listening?.requests).toEqual([]);
});

it('returns the requested register first, then others, each once', async () => {
  const record = await cluster('paxos', ([name = '']) =>
    name === 'SCAN'
      ? ['0', ['b', 'a']]
      : [acceptorReply('n1'), acceptorReply('n2', { accepted: null, value: null, answered: false })],
  );
  const registers = await inspectRegisters(record, 'b');
  expect(registers.map(({ key }) => key)).toEqual(['b', 'a']);
  expect(registers[0]?.acceptors).toEqual([
    expect.objectContaining({
      node: 'n1',
      accepted: '3.n2',
      promised: '4.n2',
      value: 'hello',
      hasAnswered: true,
    }),
    expect.objectContaining({ node: 'n2', accepted: null, value: null, hasAnswered: false }),
  ]);
  expect((await inspectRegisters(record, '')).map(({ key }) => key)).toEqual(['a', 'b']);
});

it('without a majority, lists the keys of one node, and waits for the acceptors of all keys at once', async () => {
  const missing = ['n2', 'n3'].map((id) =>
    acceptorReply(id, { accepted: null, value: null, answered: false }),
  );
  const allAsked = Promise.withResolvers<void>();
  let asked = 0;
  const record = await cluster('paxos', async ([name = '', , key]) => {
    const isStale = listening?.requests.some(([first]) => first === 'READONLY');
    if (name === 'SCAN') return isStale ? ['0', ['a', 'b']] : new ErrorReply('CLUSTERDOWN no majority');
    asked += 1;
    if (asked === 3) allAsked.resolve();
    if (key !== '') await allAsked.promise;
    return [acceptorReply('n1'), ...missing];
  });
  expect((await inspectRegisters(record, '')).map(({ key }) => key)).toEqual(['a', 'b']);
});

/** Each node reaches only those of its group, and one in no group is paused. Only n1 has accepted "y". */
async function partitioned(...groups: readonly (readonly string[])[]): Promise<ClusterRecord> {
  const ids = ['n1', 'n2', 'n3'];
  const start = async (id: string): Promise<ListeningNode> => {
    const group = groups.find((one) => one.includes(id)) ?? [];
    const acceptors = ids.map((other) =>
      group.includes(other)
        ? acceptorReply(other, { value: other === 'n1' ? 'y' : 'z' })
        : acceptorReply(other, { accepted: null, value: null, answered: false }),
    );
    const keys = group.length > 1 ? ['a', 'b'] : ['a'];
    const behaviour = greeting(([name]) => (name === 'SCAN' ? ['0', keys] : acceptors));
    const node = await ListeningNode.start(id, group.length === 0 ? () => undefined : behaviour);
    onTestFinished(() => node.stop());
    return node;
  };
  const members = (await Promise.all(ids.map(start))).map(({ address }) => address);
  return clusterRecord(members, { engine: 'paxos' });
}

it('during a partition, lists the keys of the majority, and shows the acceptors of both sides', async () => {
  const record = await partitioned(['n1'], ['n2', 'n3']);
  const registers = await inspectRegisters(record, '');
  expect(registers.map(({ key }) => key)).toEqual(['a', 'b']);
  expect(registers[0]?.acceptors.map(({ value }) => value)).toEqual(['y', 'z', 'z']);
  expect((await heldOfNewestKey(record)).map(({ node }) => node)).toEqual(['n1', 'n2', 'n3']);
});

it('shows the acceptors that answer, although no group has a majority and one node is paused', async () => {
  const [register] = await inspectRegisters(await partitioned(['n1'], ['n3']), '');
  expect(register?.acceptors.map(({ value }) => value)).toEqual(['y', null, 'z']);
});
