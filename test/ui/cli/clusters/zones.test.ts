/** What commands say about zones. The replicas are the shipped ones, in memory. */
import { expect, test } from 'vitest';
import { explainedMoves } from '../../../../src/contracts/shards/moves.js';
import { walksOf } from '../../../../src/contracts/shards/walks.js';
import { plannedZoneWarning } from '../../../../src/ui/cli/clusters/zones-text.js';
import { knownNames } from '../../../../src/ui/cli/completion/known-names.js';
import { nextWord } from '../../../../src/ui/cli/completion/next-word.js';
import { Computer } from '../../../cluster/local/memory/computer.js';
import { commandsInProcess } from '../commands-in-process.js';

function shell(computer = new Computer()) {
  return (line: string) => computer.run(...line.split(' '));
}

test.for(['', ' --engine paxos'])('the status of "up%s" claims only what holds now', async (flags) => {
  const run = shell();
  const up = await run(`up --nodes 5 --zones a,b,c --zone-delay 2ms${flags}`);
  expect(up.stderr).not.toContain('Warning');
  expect(up.stdout).toContain('zones a, b, c   delay 2ms   survives the loss of any one zone');
  expect(up.stdout).toMatch(/^n1 +a .*\nn4 +a .*\nn2 +b .*\nn5 +b .*\nn3 +c /m);
  expect(up.stdout).toContain('conclave node kill zone:b');
  await run('node kill n2');
  expect((await run('status')).stdout).toContain(
    'survives the loss of zone b or c, but not of a\nWithout zone a, no majority of the voters would be left.',
  );
  await run('node kill zone:c');
  expect((await run('status')).stdout).toContain(
    'zone c is down   would not survive the loss of zone a or b',
  );
  await run('node kill n1');
  expect((await run('status')).stdout).not.toContain('survive');
});

test('a change of members warns until no zone has half of the voters', async () => {
  const run = shell();
  const up = await run('up --nodes 4 --shards 4 --zones a,b,c');
  expect(up.stderr).toMatch(/loss of zone a: all shards would serve, but .*\n.*conclave node add\n/);
  expect((await run('node add')).stderr).not.toContain('Warning');
  expect((await run('node remove zone:c')).stderr).toContain('would not survive the loss of zone a or b.');
  expect((await run('status')).stdout).toMatch(/zone c is empty.*\nWithout zone a, shards? \d.* no majority/);
});

test.for([
  [{ nodes: 3 }, null],
  [{ nodes: 6, zones: 'a,b,c', shards: 16 }, null],
  [{ nodes: 3, zones: 'a,b' }, /zone a\.\n.*with --zones a,b,c\.$/],
  [{ nodes: 4, zones: 'a,b,c' }, /zone a\.\n.*--nodes 5/],
  [{ nodes: 6, zones: 'a,b,c', shards: 16, replicas: 4 }, /zone a, b or c\.\n.*with --replicas 3\.$/],
] as const)('a temporary cluster with %o gets the warning %o', ([settings, warning]) => {
  expect(plannedZoneWarning(settings)).toEqual(warning && expect.stringMatching(warning));
});

test('Tab offers the zones of the cluster', async () => {
  const computer = new Computer();
  await shell(computer)('up --zones a,b,c');
  const { entries } = await commandsInProcess();
  const names = knownNames(
    () => computer.clusters,
    () => 'default',
  );
  const offer = (command: string, words: string[], prefix = '') =>
    nextWord(entries.find(({ name }) => name === command)!, words, prefix, names);
  expect(offer('node kill', [], 'n1,z')).toContain('n1,zone:b');
  expect(offer('leader transfer', [])).toContain('zone:a');
  expect(offer('node add', ['--zone'])).toEqual(['a', 'b', 'c']);
});

test.for(['', ' --zone a'])('"ring diff --add n6%s" predicts what "node add" moves', async (flags) => {
  const run = shell();
  await run('up --nodes 5 --shards 6 --zones a,b,c');
  const moves = async (line: string) => JSON.parse((await run(`${line}${flags} --json`)).stdout).moves;
  expect(await moves('ring diff --add n6')).toEqual(await moves('node add'));
});

test('the ring of a cluster is that of its nodes and zones', async () => {
  const run = shell();
  await run('up --nodes 6 --zones a,b,c');
  for (const line of ['ring show', 'ring lookup a b c d', 'ring diff --add n7'])
    expect((await run(line)).stdout).toBe((await run(`${line} --nodes 6 --zones a,b,c`)).stdout);
  expect((await run('ring show')).stdout).toMatch(
    /n5 \(b\) skipped.*\nn5 is skipped: zone b already has a replica/,
  );
});

test.for([
  ['ring show --nodes 2 --zones a,b,c', 'The zone c would be empty'],
  ['ring lookup k --nodes 3 --zones a,a', 'it names the zone a twice'],
  ['ring diff --nodes 3 --zones a,b,c --add n4 --zone d', 'There is no zone "d"'],
] as const)('"%s" is refused', async ([line, message]) => {
  expect(await shell()(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

const holdersIn = (zones: string) => [...zones].map((zone, at) => ({ name: `n${at + 1}`, weight: 1, zone }));

test('with a replica in each zone, a node is skipped for its zone if an earlier one there is chosen', () => {
  const verdicts = new Set<string>();
  for (const { stops } of walksOf(holdersIn('abcabcabc'), { shards: 32, replicas: 3 }, 2)) {
    for (const [at, { verdict, yieldsTo, zone }] of stops.entries()) {
      const chosen = stops.findIndex((stop) => stop.zone === zone && stop.verdict === 'chosen');
      verdicts.add(verdict);
      if (verdict !== 'beyond') expect(verdict === 'zone').toBe(chosen < at);
      if (chosen > at) expect(yieldsTo).toBe(stops[chosen]?.node);
    }
  }
  expect([...verdicts]).toEqual(expect.arrayContaining(['zone', 'full']));
});

test('a move names the zone that is its reason', () => {
  const change = { holders: holdersIn('abcda'), changed: ['n5'] };
  const [move] = explainedMoves([['n3', 'n1', 'n2']], [['n5', 'n4', 'n2']], change);
  expect(move?.reasons).toEqual(['zone a already has n5']);
});
