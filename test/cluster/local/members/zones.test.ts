/** Zones, from the flags to the members. The replicas are the shipped ones, in memory. */
import { expect, test } from 'vitest';
import { resolveOne } from '../../../../src/cluster/api/backend.js';
import { faultCluster } from '../../../../src/cluster/api/faults/begin-fault.js';
import { canServe } from '../../../../src/cluster/api/status.js';
import { planFault } from '../../../../src/contracts/faults/plan-fault.js';
import { type Desk, deskAfter } from '../memory/desk.js';

const ZONED = 'up --zones a,b,c';

async function layout(desk: Desk): Promise<string> {
  const { zones = [] } = await desk.json('status');
  return zones.map(({ name, nodes }) => `${name}: ${nodes.join(' ')}`).join(', ');
}

/** The zones of the replicas of the shards, each combination once. */
async function spreads(desk: Desk): Promise<readonly string[]> {
  const { nodes, shards } = await desk.json('status');
  const zoneOf = (node: string) => nodes.find(({ id }) => id === node)?.zone;
  return [...new Set(shards.map(({ replicas }) => replicas.map(zoneOf).sort().join('')))];
}

test.for(['', '--shards 4', '--engine paxos'])(
  '"up %s" serves through the loss of each zone',
  async (flags) => {
    const desk = await deskAfter(`${ZONED} --nodes 5 --endpoint ${flags}`.trim());
    expect(await layout(desk)).toBe('a: n1 n4, b: n2 n5, c: n3');
    expect(await desk.outcomes('node kill zone:A')).toBe('n1 killed, n4 killed');
    if (!flags.includes('paxos')) await desk.output('wait --for leader');
    expect(canServe(await desk.json('status'))).toBe(true);
    await desk.output('node start zone:a', 'wait --for healthy');
    expect(await desk.outcomes('node stop zone:c,n2')).toBe('n2 stopped, n3 stopped');
  },
);

test.for(['', '--engine paxos'])('the members of "up %s" keep their zones', async (flags) => {
  const desk = await deskAfter(`${ZONED} --nodes 4 ${flags}`.trim());
  await desk.output('node add 2', 'node add --zone C', 'node replace n2', 'down', 'up');
  expect(await layout(desk)).toBe('a: n1 n4, b: n5 n8, c: n3 n6 n7');
});

test('replicas lie in different zones after every change of members, also once the founders are gone', async () => {
  const desk = await deskAfter(`${ZONED} --nodes 4 --shards 6`);
  for (const line of [
    'node add --zone b',
    'node remove n2',
    'node replace n1',
    'down',
    'up',
    'node add --zone c',
  ]) {
    await desk.output(line);
    expect(await spreads(desk), line).toEqual(['abc']);
  }
  await desk.output('node remove zone:c');
  expect((await desk.json('status')).zones?.map(({ survivesLoss }) => survivesLoss)).toEqual([
    false,
    true,
    true,
  ]);
  expect((await desk.fails('node kill zone:c', 'BAD_ZONES', 2)).hint).toContain('node add --zone c');
  await desk.output('node add');
  expect(await spreads(desk)).toEqual(['abc']);
});

test('a release without zones must refuse the record, and a cluster without them keeps its version', async () => {
  expect((await deskAfter(`${ZONED} --shards 2`)).record().version).toBe(9);
  expect((await deskAfter('up --shards 2')).record().version).toBe(5);
});

test('the election timeout follows the longest delay, unless a chosen one is long enough', async () => {
  const desk = await deskAfter(`${ZONED} --zone-delay 2,A:c=70ms`);
  const timeoutAfter = async (flags: string) => {
    await desk.output('down', `up ${flags}`.trim());
    return desk.record().electionTimeoutMs;
  };
  expect(await desk.output('up --zone-delay c:a=0.07s,2ms')).toContain('already');
  expect(await timeoutAfter('')).toBe(700);
  expect(await timeoutAfter('--tempo normal')).toBe(700);
  expect(await timeoutAfter('--zone-delay 0')).toBe(300);
  expect(await timeoutAfter('--election-timeout 900')).toBe(900);
  expect(await timeoutAfter('--zone-delay 70ms')).toBe(900);
  expect(await timeoutAfter('--zone-delay 100ms')).toBe(1000);
});

test.for([
  ['--zones a,,b', 'BAD_ZONES', 'a name is empty'],
  ['--zones 3', 'BAD_ZONES', 'a,b,c'],
  ['--zones a,b,A', 'BAD_ZONES', 'twice'],
  ['--zones a,b:c', 'BAD_ZONES', 'letters, digits'],
  ['--zones a,b,c,d', 'BAD_ZONES', '--nodes 4'],
  ['--zones a,b --engine etcd', 'USAGE', 'Raft or Paxos'],
  ['--zone-delay 2ms', 'BAD_ZONE_DELAY', '--zones a,b,c'],
  ['--zones a --zone-delay 2ms', 'BAD_ZONE_DELAY', 'two zones'],
  ['--zones a,b --zone-delay=-2ms', 'BAD_ZONE_DELAY', 'from 0 to 1000'],
  ['--zones a,b --zone-delay 70s', 'BAD_ZONE_DELAY', 'from 0 to 1000'],
  ['--zones a,b --zone-delay 0.5ms', 'BAD_ZONE_DELAY', 'whole number'],
  ['--zones a,b --zone-delay a:a=2ms', 'BAD_ZONE_DELAY', 'within a zone'],
  ['--zones a,b --zone-delay a-b=2ms', 'BAD_ZONE_DELAY', 'colon'],
  ['--zones a,b --zone-delay a:b=2ms,b:a=3ms', 'BAD_ZONE_DELAY', 'already'],
  ['--zones a,b --zone-delay a:c=2ms', 'UNKNOWN_ZONE', 'a, b'],
  ['--zones a,b --zone-delay 70ms --election-timeout 300', 'BAD_TIMING', 'at least 380 ms'],
] as const)('"up %s" is refused before anything changes', async ([flags, code, says]) => {
  const desk = await deskAfter();
  const { hint, message } = await desk.fails(`up ${flags}`, code, 2);
  expect(`${message} ${hint}`).toContain(says);
  expect(await desk.output('ls')).not.toContain('default');
});

test('an unknown zone changes nothing', async () => {
  const [zoned, plain] = [await deskAfter(ZONED), await deskAfter('up')];
  for (const line of ['node add --zone d', 'node kill zone:a,zone:d', 'node remove zone:']) {
    expect((await zoned.fails(line, 'UNKNOWN_ZONE', 2)).hint).toContain('a, b, c');
    expect((await plain.fails(line, 'UNKNOWN_ZONE', 2)).hint).toContain('--zones a,b,c');
  }
  expect((await zoned.fails('node kill b', 'UNKNOWN_NODE', 2)).hint).toContain('zone:b');
  expect(await zoned.column('process')).toEqual(['running', 'running', 'running']);
});

test('where one node is needed, a zone gives one that runs, but none by chance to a command that deletes data', async () => {
  const desk = await deskAfter(`${ZONED} --nodes 4`, 'node kill n1');
  const backend = desk.clusters.open('default');
  expect(await resolveOne(backend, 'zone:a', 1000)).toBe('n4');
  for (const line of ['node replace zone:a', 'node rebuild zone:a --yes'])
    await desk.fails(line, 'ONE_NODE_ONLY', 2);
  expect(await desk.outcomes('node replace zone:c')).toBe('n5 added, n3 removed');
});

test('a fault on links takes zones at both ends', async () => {
  const desk = await deskAfter(`${ZONED} --nodes 4`);
  const cluster = faultCluster(desk.clusters.open('default'), 1000);
  const partsOf = async (line: string) => (await planFault(line.split(' '), cluster)).parts;
  expect(await partsOf('delay 5ms --from zone:a --to zone:b,zone:c')).toEqual(
    await partsOf('delay 5ms --from n1,n4 --to n2,n3'),
  );
});
