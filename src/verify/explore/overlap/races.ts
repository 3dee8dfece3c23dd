/** Confirms the harms of overlaps in runs of their tests alone, and keeps one race for each cause. */
import type { PairOrder } from '../adapters/overlap/protocol.js';
import { clears, EXEMPTIONS, type Exemption } from '../exemptions.js';
import type { AcceptedCause, Exploration, Finding } from '../exploration.js';
import type { BaselineTest } from '../record/baseline.js';
import { covers, type Instance, placeOf } from '../report/acceptance.js';
import type { RoundsRequest } from '../rounds.js';
import type { TrialRunner } from '../run/trials.js';
import { overlapOrder, ownOrder, reversedOrder } from './orders.js';
import { isSameOutcome, isUsual, judgeOverlap, type Outcome, outcomeIn, type Ruling } from './outcome.js';
import { faultOf, findingOf, instanceOf, type Proof } from './overlap-report.js';
import type { Overlap } from './pairs.js';

/** The overlaps of one cause. Those that are undecided have the name of their rule. */
interface Race {
  readonly finding: Finding;
  readonly instance: Instance;
  readonly exemption: Exemption | null;
  readonly tests: Set<BaselineTest>;
}

export class Races {
  private readonly races = new Map<string, Race>();
  private readonly accepted = new Set<AcceptedCause>();

  constructor(
    private readonly request: Pick<RoundsRequest, 'accepted' | 'notify'>,
    private readonly runner: TrialRunner,
  ) {}

  report(): Pick<Exploration, 'accepted' | 'findings' | 'undecided'> {
    const races = [...this.races.values()].map(({ exemption, finding, instance, tests }) => ({
      exemption,
      cause: placeOf(instance.cause),
      finding: { ...finding, otherTests: [...tests].slice(1).flatMap(({ named }) => named ?? []) },
    }));
    return {
      findings: races.flatMap(({ exemption, finding }) => (exemption === null ? finding : [])),
      undecided: races.flatMap(({ cause, exemption, finding }) =>
        exemption === null ? [] : { ...finding, cause, exemption, reason: EXEMPTIONS[exemption].sentence },
      ),
      accepted: [...this.accepted],
    };
  }

  /** Judges an overlap of a shared run. A harm needs no further run if its cause is known or accepted. */
  async judge(overlap: Overlap, overlapped: Outcome, reversed: Outcome): Promise<Ruling> {
    const ruling = judgeOverlap(overlapped, reversed);
    return isCleared(ruling) || this.isKnown(overlap, ruling) ? ruling : this.confirm(overlap, reversed);
  }

  private async confirm(overlap: Overlap, sharedReversed: Outcome): Promise<Ruling> {
    const { pair } = overlap;
    const alone = async (order: PairOrder): Promise<Outcome | null> => {
      const run = await this.runner.runOverlaps(new Map([[pair.test, order]]));
      this.runner.throwIfStopped();
      return outcomeIn(run, pair);
    };
    const overlapped = await alone(overlapOrder(overlap));
    const reversed = overlapped === null || isUsual(overlapped) ? null : await alone(reversedOrder(pair));
    if (overlapped === null || reversed === null) return 'not-repeated';
    const seen = judgeOverlap(overlapped, reversed);
    if (isCleared(seen)) return seen;
    const inOrder = await alone(ownOrder(pair));
    if (inOrder === null) return 'not-repeated';
    const again = isSameOutcome(reversed, sharedReversed) ? sharedReversed : await alone(reversedOrder(pair));
    const isSteady = isUsual(inOrder) && again !== null && isSameOutcome(reversed, again);
    // A check of a time can fail twice on a busy machine, whereas a hold gives the same order every time.
    const repeated = await alone(overlapOrder(overlap));
    if (repeated === null || isCleared(judgeOverlap(repeated, reversed))) return 'not-repeated';
    const isDisturbed = [overlapped, reversed].some(({ run }) => run.isDisturbed);
    const ruling = isDisturbed ? 'cluster-failed' : isSteady ? seen : 'serial-varies';
    if (!this.isKnown(overlap, ruling)) this.add(overlap, ruling, { overlapped, inOrder, reversed });
    return ruling;
  }

  /** Notes the overlap if its cause is accepted, or has been confirmed before. */
  private isKnown(overlap: Overlap, ruling: Ruling): boolean {
    const instance = instanceWith(overlap, ruling);
    const entries = this.request.accepted.filter((entry) => covers(entry, instance));
    for (const entry of entries) this.accepted.add(entry);
    const race = this.races.get(nameOfCause(instance));
    race?.tests.add(overlap.pair.test);
    return entries.length > 0 || race !== undefined;
  }

  private add(overlap: Overlap, ruling: Ruling, proof: Proof): void {
    const { test } = overlap.pair;
    const instance = instanceWith(overlap, ruling);
    const finding = findingOf(overlap, instance, proof, this.runner.repeatLineOf([test], faultOf(overlap)));
    const exemption = ruling === 'harm' ? null : ruling;
    this.races.set(nameOfCause(instance), { finding, instance, exemption, tests: new Set([test]) });
    if (exemption === null) this.request.notify({ type: 'found', finding });
  }
}

function isCleared(ruling: Ruling): boolean {
  return ruling !== 'harm' && clears(ruling);
}

function instanceWith(overlap: Overlap, ruling: Ruling): Instance {
  const instance = instanceOf(overlap);
  return ruling === 'harm' ? instance : { ...instance, cause: { ...instance.cause, undecided: ruling } };
}

function nameOfCause({ cause }: Instance): string {
  return `${placeOf(cause)} ${cause.commands} ${cause.undecided} ${cause.sentFrom?.function ? '' : cause.keys}`;
}
