/** The step `propose`, and the invariant that only one value is chosen. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { sabotageOf } from '../../../../src/verify/sim/bugs/bugs.js';
import { act } from '../../../../src/verify/sim/scenario/act.js';
import { Notes } from '../../../../src/verify/sim/scenario/cluster/notes.js';
import { ScenarioCluster } from '../../../../src/verify/sim/scenario/cluster/scenario-cluster.js';
import { SingleDecree } from '../../../../src/verify/sim/scenario/cluster/single-decree.js';
import { isProblem } from '../../../../src/verify/sim/scenario/frame.js';
import {
  parseScenario,
  parseStatement,
} from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import type { Action } from '../../../../src/verify/sim/scenario/language/scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';
import { TEST_SEED } from '../../../seed.js';

const ONE_VALUE = 'only one value is chosen';
const STEPS = 50;

async function notesOf(steps: string, bug: string | null = null) {
  const scenario = parseScenario(`engine paxos; ${steps}`.replaceAll('; ', '\n'), 'file');
  const { frames, stop } = await playScenario(scenario, bug);
  expect(stop).toBeNull();
  return frames.flatMap(({ notes }) => notes);
}

/** A step that is possible now. Each proposal has a value of its own. */
function randomStep({ clients, deployed, flights }: ScenarioCluster, random: Random): string {
  const { id, replica } = random.pick(deployed);
  if (replica === null) return `start ${id}`;
  const propose = `propose k v${clients.views.length} --at ${id}`;
  if (clients.views.length < 2) return propose;
  if (flights.length === 0 || random.chance(0.25))
    return random.pick([propose, propose, `timeout ${id}`, `timeout ${id}`, `restart ${id}`, `kill ${id}`]);
  const verb = random.pick(['deliver', 'deliver', 'deliver', 'deliver', 'drop', 'drop', 'duplicate']);
  return `${verb} --nth ${flights.indexOf(random.pick(flights)) + 1}`;
}

async function compete(seed: number, bug: string | null) {
  const random = new Random(seed);
  const cluster = new ScenarioCluster('paxos', random.pick([3, 3, 4, 5]), sabotageOf(bug));
  const steps = [`nodes ${cluster.deployed.length}`];
  const play = (step: string): Promise<void> =>
    act(cluster, parseStatement(step, steps.push(step), 'paxos') as Action);
  await cluster.rest();
  while (steps.length < STEPS) await play(randomStep(cluster, random));
  for (const { id } of cluster.deployed) if (!cluster.isUp(id)) await play(`start ${id}`);
  for (const step of ['propose k last', 'settle']) await play(step);
  const replies = cluster.clients.views
    .map(({ reply }) => reply)
    .filter((reply) => reply !== 'UNKNOWNOUTCOME');
  return { problems: cluster.notes.take().filter(isProblem), replies, script: steps.join('; ') };
}

describe('competing proposals', () => {
  it('tell every client the same proposed value, under random steps', async () => {
    for (let seed = TEST_SEED; seed < TEST_SEED + 30; seed += 1) {
      const { problems, replies, script } = await compete(seed, null);
      expect(problems, script).toEqual([]);
      expect([...new Set(replies)], script).toEqual([expect.stringMatching(/^(v\d+|last)$/)]);
    }
  });

  it.each([
    // This bug also skips the check by which an acceptor keeps its promises after a restart.
    ['age-ignored', 377],
    ['highest-ballot-ignored', 93],
    ['promise-not-kept', 4],
    ['quorum-of-others', 185],
  ])('end with two values under random steps with the bug %s', async (bug, seed) => {
    expect((await compete(seed, bug)).problems.map(({ invariant }) => invariant)).toContain(ONE_VALUE);
  });

  // These bugs need particular steps. The remaining ones need a deletion, an increment, a damaged disk or a request that times out.
  it.each(
    Object.entries({
      'ballots-reused-after-restart':
        'partition n2; propose k A --at n3; settle prepare,promise; restart n1; partition n3; propose k B --at n1; settle; partition n1; settle',
      'new-voters-lack-values':
        'propose k A; settle; add n4; settle; promote n4 --remove n1,n2,n3; settle; propose k B --at n4; settle',
      'old-majority-chooses':
        'nodes 1; add n2; settle; promote n2 --remove n1; deliver; deliver; partition n1; propose k A --at n1; heal; settle; propose k B --at n2; settle',
      'promise-not-persisted':
        'partition n3; propose k A --at n1; settle prepare,promise; partition n1; propose k B --at n3; settle prepare,promise; restart n2; partition n3; settle; partition n1; settle',
      'read-skips-accept':
        'partition n3; propose k A --at n1; settle prepare,promise; drop all; propose k B --at n2; settle prepare,promise; partition n1; propose k C --at n3; settle',
      'stale-promise-counted':
        'propose k A --at n1; deliver n1 n2; partition n1; propose k B --at n3; settle; heal; deliver n1 n3; deliver n3 n1 rejected; timeout n1; deliver n2 n1 promise; settle',
    }),
  )('end with two values only with the bug %s', async (bug, steps) => {
    expect((await notesOf(steps)).filter(isProblem)).toEqual([]);
    expect((await notesOf(steps, bug)).map(({ invariant }) => invariant)).toContain(ONE_VALUE);
  });
});

describe('propose', () => {
  it.each([
    [
      'a value that put has replaced',
      'propose k A; settle; put k B; settle; propose k C; settle; expect reply B',
    ],
    ['its own value after a read of nothing', 'get k; settle; propose k A; settle; expect reply A'],
    [
      'the value in one settle, although it is rejected first',
      'partition n1; propose k A --at n3; settle; partition n3; propose k B --at n1; settle; expect reply A',
    ],
    ['an empty value', 'propose k ""; settle; propose k B; settle; expect reply ""'],
    ['a long value', `propose k ${'ä'.repeat(512)}; settle; expect reply ${'ä'.repeat(512)}`],
    ['a value for each key', 'nodes 1; propose k A; propose l B; expect reply B'],
  ])('learns %s', async (_, steps) => {
    expect((await notesOf(steps)).filter(isProblem)).toEqual([]);
  });

  it('says which ballot and which value have lost', async () => {
    const texts = (await notesOf('propose k A --at n1; propose k B --at n3; settle')).map(({ text }) => text);
    expect(texts).toContain('n1 abandoned the ballot 1.n1: its accept was rejected, because 1.n3 is higher');
    expect(texts).toContain('propose k A at n1: B was chosen instead');
  });

  it.each([
    'settle',
    'timeout n1; settle prepare,rejected; timeout n1; settle prepare,promise,accept,accepted',
  ])('waits out the backoff after a long round: %s', async (ending) => {
    const notes = await notesOf(
      `partition n1; propose k A --at n1; propose k B --at n3; settle; kill n2,n3; timeout n1; timeout n1; start all; heal; ${ending}`,
    );
    const texts = notes.map(({ text }) => text);
    expect(texts).toContain('propose k A at n1: B was chosen instead');
    expect(texts).toContain('n1 had no running node left to ask');
  });

  it('is refused under Raft', () => {
    expect(() => parseScenario('propose k A', 'file')).toThrow('needs the engine paxos');
  });

  it('reports a chosen value that nobody has proposed', () => {
    const notes = new Notes();
    const decree = new SingleDecree(notes);
    decree.written('k', 'A');
    decree.chosen('k', 'B', 'ballot 1.n1');
    expect(notes.take()).toMatchObject([{ invariant: 'only a proposed value is chosen' }]);
  });
});
