/**
 * Keeps each seed that still shows its planted bug, and searches for the others. Every find is saved at once, so an
 * interruption loses none. Names of bugs as arguments restrict it to those.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { findBug } from '../../src/ui/cli/sim/find-bug.js';
import { flagWords, parsePlanFlags, planOf } from '../../src/ui/cli/sim/plan-flags.js';
import { choicesOf, plantedBugs } from '../../src/verify/sim/bugs/bugs.js';
import type { PlantedBug } from '../../src/verify/sim/bugs/planted-bug.js';
import { BUG_SEEDS } from '../../src/verify/sim/bugs/seeds.js';
import { simulate } from '../../src/verify/sim/campaigns/simulate.js';
import { CLASSIC } from '../../src/verify/sim/driver/draw-settings.js';

const FILE = 'src/verify/sim/bugs/seeds.ts';
const SEED_MAX = 100_000;
const TRIES_PER_REPORT = 10;

const seeds = { ...BUG_SEEDS };

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

function fail(line: string): never {
  process.stderr.write(`${line}\n`);
  process.exit(1);
}

function save(): void {
  const rows = [...plantedBugs.keys()].map((name) => {
    const row = seeds[name];
    return row === undefined ? '' : `  '${name}': { seed: ${row.seed}, invariant: '${row.invariant}' },\n`;
  });
  writeFileSync(FILE, readFileSync(FILE, 'utf8').replace(/= \{\n.*/s, `= {\n${rows.join('')}};\n`));
}

/** Saves the seed if it shows the bug, and returns whether it does. */
async function trySeed(bug: PlantedBug, seed: number): Promise<boolean> {
  const { name } = bug;
  const request = parsePlanFlags({ bug: name });
  const plan = planOf(seed, request);
  const { violation } = await simulate(plan, { sabotage: bug });
  if (violation === null) return false;
  if ((await simulate(plan)).violation !== null) {
    const flags = flagWords({ bug: null, choices: { ...CLASSIC, ...choicesOf(bug), ...request.choices } });
    fail(
      `This run has a violation without a planted bug. Fix that first: conclave sim --seed ${seed}${flags}`,
    );
  }
  say(`${name}: ${seeds[name]?.seed === seed ? 'kept' : 'found'} seed ${seed} (${violation.invariant})`);
  seeds[name] = { seed, invariant: violation.invariant };
  save();
  return true;
}

/** All seeds, in the order in which to try them. */
function candidatesOf({ exposedBy, isLikelyIn, name }: PlantedBug): readonly number[] {
  const all = Array.from({ length: SEED_MAX }, (_, place) => place + 1);
  if (exposedBy === undefined) return all;
  const request = parsePlanFlags({ bug: name });
  const rated = all.map((seed) => {
    const plan = planOf(seed, request);
    const { faults, founders, nodes } = plan;
    if (isLikelyIn?.(plan) === false) return { seed, rating: 0 };
    const exposing = faults.filter((fault) => exposedBy.includes(fault.name)).length;
    // Other faults keep the cluster from working, more nodes make a run slow, and fewer than three survive no failure.
    const share = exposing / Math.max(1, faults.length);
    return { seed, rating: founders < 3 ? 0 : (exposing * share) / nodes.length };
  });
  return rated.sort((left, right) => right.rating - left.rating).map(({ seed }) => seed);
}

const names = process.argv.slice(2);
const missing = new Set(names.length === 0 ? plantedBugs.values() : names.map((name) => findBug(name)));
const missingNames = (): string => [...missing].map(({ name }) => name).join(', ');

for (const bug of missing) {
  const known = seeds[bug.name];
  if (known !== undefined && (await trySeed(bug, known.seed))) missing.delete(bug);
}
const searches = [...missing].map((bug) => ({ bug, candidates: candidatesOf(bug) }));
for (let tries = 0; missing.size > 0; tries += 1) {
  if (tries % TRIES_PER_REPORT === 0) say(`${tries} seeds tried; searching for ${missingNames()}`);
  for (const { bug, candidates } of searches) {
    const seed =
      candidates[tries] ??
      fail(`No seed up to ${SEED_MAX} shows ${missingNames()}. Check that each still breaks its rule.`);
    if (missing.has(bug) && (await trySeed(bug, seed))) missing.delete(bug);
  }
}
say(`The seeds are in ${FILE}.`);
