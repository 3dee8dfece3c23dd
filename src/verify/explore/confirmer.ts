/**
 * Turns the damage of a shared run into findings. Tests that share a process can disturb each other, so a cause counts only once it has come
 * back in a run of one test alone. To spare most of those runs, one shared run first finds the lines that the damage comes from.
 */

import type { Attempt, Finding } from './exploration.js';
import { mereDelayIn } from './judging/judge.js';
import { hasHealed } from './judging/window-judge.js';
import type { Plan } from './planning/plan.js';
import type { Step } from './planning/steps.js';
import { evidenceOf } from './reporting/evidence.js';
import { type Findings, type Sighting, worstFirst } from './reporting/findings.js';
import type { Results } from './reporting/results.js';
import type { Trials, Tried } from './trials.js';

interface Dependencies {
  readonly trials: Trials;
  readonly findings: Findings;
  readonly results: Results;
  readonly plan: Plan;
  readonly acceptsAll: boolean;
  found(finding: Finding): void;
}

const NOT_CONFIRMED = 'That did not happen again in a second run with this fault, so the test may be flaky.';
const NOT_ALONE = 'The test does not pass alone, even without a fault.';
const TIMING = 'The test also fails if the reply is merely late, so it depends on timing.';
const HEALED = 'The key was left without a time to live, but the next call repairs that.';

export class Confirmer {
  constructor(private readonly dependencies: Dependencies) {}

  /** Each sighting must be of another test. */
  async confirm(sightings: readonly Sighting[]): Promise<void> {
    const { findings, plan, trials } = this.dependencies;
    const isKnown = (one: Sighting): boolean => findings.isKnown(one, plan.isLarge);
    // A hang would cost its whole time limit once more.
    const vague = sightings.filter((one) => !isKnown(one) && one.attempt.outcome !== 'hung');
    const located =
      vague.length > (plan.isLarge ? 0 : 1)
        ? await trials.strike(
            vague.map(({ step }) => trials.aimed(step)),
            'locate',
          )
        : [];
    for (const first of sightings.toSorted(worstFirst)) {
      const { step } = first;
      const again = located.find((one) => one.step.test === step.test);
      const seen = again?.damage ? { ...first, damage: again.damage } : first;
      if (again?.isDismissed) this.clear(step, again.attempt);
      else if (isKnown(seen)) this.add(seen);
      else {
        trials.throwIfStopped();
        await this.conclude(seen, await trials.tryAlone(step));
      }
    }
  }

  /** `alone` is the run of that test alone, or null if it cannot run alone. */
  async conclude(seen: Sighting, alone: Tried | null): Promise<void> {
    const { trials } = this.dependencies;
    const { step } = seen;
    const control = trials.controls.get(step.test);
    if (alone === null || !control) return this.doubt(seen, NOT_ALONE);
    const { attempt, damage, run } = alone;
    if (alone.isDismissed || attempt.passedOnError) return this.clear(step, attempt);
    if (damage === null) return this.doubt(seen, NOT_CONFIRMED);
    const delay = mereDelayIn(damage);
    const delayed = delay && (await trials.tryAlone({ ...step, effect: delay }));
    if (delayed && delayed.run.result !== 'passed') return this.doubt(seen, TIMING);
    if (await this.heals(alone)) return this.clear(step, { ...attempt, note: HEALED });
    const sighting = { step, attempt, damage };
    this.add({ ...sighting, evidence: evidenceOf(sighting, run, control) });
  }

  /** Runs the test again, beginning with the key that never expires. */
  private async heals({ damage, run, step }: Tried): Promise<boolean> {
    const restored =
      damage?.harm === 'never expires' ? run.copies.find(({ key }) => key === damage.window?.key) : undefined;
    if (restored === undefined) return false;
    const again = await this.dependencies.trials.runWithoutFault(step.test, { restored });
    return again !== undefined && hasHealed(restored.key, again);
  }

  private clear(step: Step, attempt: Attempt): void {
    const { attempts, unconfirmed } = this.dependencies.results;
    unconfirmed.delete(step);
    attempts.set(step, attempt);
  }

  private doubt({ attempt, step }: Sighting, note: string): void {
    const { attempts, unconfirmed } = this.dependencies.results;
    for (const list of [attempts, unconfirmed]) list.set(step, { ...attempt, note });
  }

  private add(sighting: Sighting): void {
    const { acceptsAll, findings, found, plan, results } = this.dependencies;
    const { damage, step } = sighting;
    results.unconfirmed.delete(step);
    const finding = findings.add(sighting);
    if (finding !== null) found(finding);
    // A finding is accepted only for its own keys, so the others must still be tried.
    const isAccepted = acceptsAll || findings.isAccepted(sighting);
    // Another test may still show more than a wrong result. Each further hang would cost a whole time limit.
    if (damage.remedy === 'timeout' || (damage.remedy === 'reconnect' && damage.harm === 'hung'))
      plan.skipLike(step, 'effect');
    else if (damage.harm !== 'wrong result') plan.skipLike(step, isAccepted ? 'kind' : 'family');
  }
}
