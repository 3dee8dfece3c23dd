/** Classic Paxos under random steps, with and without planted bugs. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { sabotageOf } from '../../../../src/verify/sim/bugs/bugs.js';
import { act } from '../../../../src/verify/sim/scenario/act.js';
import { ScenarioCluster } from '../../../../src/verify/sim/scenario/cluster/scenario-cluster.js';
import { isProblem } from '../../../../src/verify/sim/scenario/frame.js';
import { parseStatement } from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import type { Action } from '../../../../src/verify/sim/scenario/language/scenario.js';
import { TEST_SEED } from '../../../seed.js';

const ONE_VALUE = 'only one value is chosen';
const STEPS = 50;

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
});
