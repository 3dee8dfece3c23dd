/**
 * Turns the damage of a shared run into findings. Tests that share a process can disturb each other, so a cause counts only once it has come
 * back in a run of one test alone. To spare most of those runs, one shared run first finds the lines that the damage comes from.
 */

import { shapeOf } from '../../contracts/recording/key-shape.js';
import type { RecordedRequest } from '../../contracts/recording/recording.js';
import type { Attempt, Finding } from './exploration.js';
import { Callers } from './judging/callers.js';
import { type Exemption, exemptBy } from './judging/exemptions.js';
import { healingIn } from './judging/healing.js';
import { mereDelayIn, verdictOn } from './judging/judge.js';
import type { Plan } from './planning/plan.js';
import { isConcurrent } from './planning/sample.js';
import type { Step } from './planning/steps.js';
import { struckIn, targetOf } from './planning/targets.js';
import { evidenceOf } from './reporting/evidence.js';
import { type Findings, type Sighting, worstFirst } from './reporting/findings.js';
import type { Results } from './reporting/results.js';
import { commandsOf, commandsOn, fetches, mainKeyOf } from './requests.js';
import type { Trials, Tried } from './trials.js';

interface Dependencies {
  readonly trials: Trials;
  readonly findings: Findings;
  readonly results: Results;
  readonly plan: Plan;
  readonly acceptsAll: boolean;
  found(finding: Finding): void;
}

const MISSED = 'The fault missed its request when the test ran alone.';
const NOT_ALONE = 'The test does not pass alone, even without a fault.';

export class Confirmer {
  constructor(private readonly dependencies: Dependencies) {}

  /** Each sighting must be of another test. */
  async confirm(sightings: readonly Sighting[]): Promise<void> {
    const { findings, plan, trials } = this.dependencies;
    const isKnown = (one: Sighting): boolean => findings.isKnown(one, plan.isLarge);
    // A hang would cost its whole time limit once more.
    const vague = sightings.filter(
      (one) => !one.damage.isLocated && !isKnown(one) && one.attempt.outcome !== 'hung',
    );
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
      if (again?.isDismissed) this.settle(step, again.attempt);
      else if (isKnown(seen)) this.add(seen);
      else {
        trials.throwIfStopped();
        await this.conclude(seen, await this.repeat(seen));
      }
    }
  }

  /** `alone` is the run of that test alone, or null if it cannot run alone. */
  async conclude(seen: Sighting, alone: Tried | null): Promise<void> {
    const { trials } = this.dependencies;
    const { step } = seen;
    const control = trials.controls.get(step.test);
    if (alone === null || !control) return this.leaveUnconfirmed(seen, { note: NOT_ALONE });
    const { attempt, damage, run } = alone;
    if (alone.isDismissed) return this.settle(step, attempt);
    if (await this.failsAlikeWithoutKey(seen))
      return this.settle(step, { ...seen.attempt, ...exemptBy('ordinary-miss') });
    if (damage === null)
      return this.leaveUnconfirmed(
        seen,
        attempt.verdict === null ? { note: MISSED } : exemptBy('not-repeated'),
      );
    const delay = mereDelayIn(damage);
    const delayed = delay && (await trials.tryAlone({ ...step, effect: delay }));
    if (delayed && delayed.run.result !== 'passed')
      return this.leaveUnconfirmed(seen, exemptBy('late-reply'));
    const early = await this.tryEarlyExpiry(alone);
    if (early !== null) return this.settle(step, { ...attempt, ...early });
    const healing = await this.tryHealing(alone);
    if (healing === 'healed') return this.settle(step, { ...attempt, ...exemptBy(healing) });
    const sighting = { step, attempt, damage: { ...damage, doubt: damage.doubt ?? healing } };
    this.add({ ...sighting, evidence: evidenceOf(sighting, run, control) });
  }

  /** A test may fail by chance, but a harm in a test that passed was in the data. That gets a second try, and so does a fault that misses. */
  private async repeat({ attempt, step }: Sighting): Promise<Tried | null> {
    const { trials } = this.dependencies;
    const alone = await trials.tryAlone(step);
    // A test with workers may also fail twice by chance, when the fault shifts their timing.
    const isOnlyFailure =
      alone?.damage?.harm === 'wrong result' &&
      alone.damage.repeat !== undefined &&
      !fetches(alone.damage.write);
    if (isOnlyFailure && isConcurrent(step.test)) return trials.tryAlone(step);
    if (alone === null || alone.damage !== null || alone.isDismissed) return alone;
    if (alone.attempt.verdict === null) return trials.tryAlone(step);
    const again =
      attempt.outcome === 'passed' && attempt.verdict === 'harm' ? await trials.tryAlone(step) : null;
    return again?.damage ? again : alone;
  }

  /** An application may throw on purpose if a key is missing. So this lets the key expire before the call first uses it, and compares the errors. */
  private async tryEarlyExpiry({
    damage,
    run,
    step: { effect, test, window },
  }: Tried): Promise<Partial<Attempt> | null> {
    const opener = damage?.window?.story[0];
    if (window?.rule !== 'reread' || !damage?.window || !opener) return null;
    const first = new Callers(test, run).firstUseOf(damage.window.key, opener);
    const target = { ...targetOf(first, run.recording.requests, test.shaper), key: window.key };
    const early = await this.dependencies.trials.tryAlone({ effect, target, test });
    if (early === null) return null;
    if (failsWith(early.run, run.message)) return exemptBy('ordinary-miss');
    // Among polls, the fault may strike before the key exists, which proves nothing.
    const struck = struckIn(early.run.recording.requests, early.step.aim, effect);
    const isAlike =
      struck &&
      commandsOf(struck) === commandsOf(first) &&
      followsWrite(early.run, struck) === followsWrite(run, first);
    return isAlike || !isConcurrent(test) ? null : { outcome: 'never struck', verdict: null, note: MISSED };
  }

  /** Among polls, no count reliably finds the first read of a call. So this lets such keys expire before every read, and compares the errors. */
  private async failsAlikeWithoutKey({ attempt, step }: Sighting): Promise<boolean> {
    const { test, window } = step;
    // A failed claim would still see the key, so that the fault would strike between the two requests again.
    if (window?.rule !== 'reread' || window.opener.isWrite || !isConcurrent(test)) return false;
    const { trials } = this.dependencies;
    const fault = ['command', '@read', ...step.effect.words, '--key', trials.aimed(step).aim.glob ?? '*'];
    const run = await trials.runUnjudged(test, { fault });
    return run !== undefined && failsWith(run, attempt.message);
  }

  /** Runs the test again, beginning with the key that never expires. */
  private async tryHealing({ damage, run, step }: Tried): Promise<Exemption | null> {
    const restored = run.copies.find(({ key }) => key === damage?.window?.key);
    if (damage?.harm !== 'never expires' || restored === undefined) return null;
    const again = await this.dependencies.trials.runUnjudged(step.test, { restored });
    return again === undefined ? null : healingIn(again, step.test, damage);
  }

  private settle(step: Step, attempt: Attempt): void {
    const { attempts, unconfirmed } = this.dependencies.results;
    unconfirmed.delete(step);
    attempts.set(step, attempt);
  }

  private leaveUnconfirmed({ attempt, step }: Sighting, why: Partial<Attempt>): void {
    const { attempts, unconfirmed } = this.dependencies.results;
    for (const list of [attempts, unconfirmed]) list.set(step, { ...attempt, ...why });
  }

  private add(sighting: Sighting): void {
    const { findings, found, results } = this.dependencies;
    const { attempt, damage, step } = sighting;
    this.settle(step, { ...(results.attempts.get(step) ?? attempt), ...verdictOn(damage) });
    const finding = findings.add(sighting);
    if (finding !== null) found(finding);
    if (damage.doubt === null) this.skipLike(sighting);
  }

  /** Spares the faults that would only show this cause again. */
  private skipLike(sighting: Sighting): void {
    const { acceptsAll, findings, plan } = this.dependencies;
    const {
      damage: { harm, origin, remedy, window },
      step,
    } = sighting;
    // Another test may still show more than a wrong result, and another function may have the same window.
    const mayShowMore = harm === 'wrong result' || (window !== undefined && origin !== undefined);
    // Each further hang would cost a whole time limit.
    if (remedy === 'timeout' || (remedy === 'reconnect' && harm === 'hung')) plan.skipLike(step, 'effect');
    else if (mayShowMore) return;
    else if (!acceptsAll && !findings.isAccepted(sighting)) plan.skipLike(step, 'family');
    // A finding is accepted only for its own place or keys, so the others must still be tried.
    else if (origin === undefined || harm === 'hung') plan.skipLike(step, 'kind');
  }
}

function failsWith(run: Tried['run'], expected: string | null): boolean {
  // The message of a whole command is the end of its output, which need not begin with the error.
  const errorIn = (message: string | null): string =>
    `${shapeOf((run.id === null ? message : message?.split('\n')[0]) ?? '')}`;
  return run.result === 'failed' && errorIn(run.message) === errorIn(expected);
}

function followsWrite({ recording: { requests } }: Tried['run'], request: RecordedRequest): boolean {
  return requests
    .slice(0, requests.indexOf(request))
    .some((one) => one.isWrite && commandsOn(one, mainKeyOf(request)).length > 0);
}
