/** Keeps track of the tests that need their predecessors, which are the tests before them in their files. */
import { kindOfRequest, type RecordedRequest } from '../../../contracts/recording/recording.js';
import type { Fault } from '../plan/faults.js';
import { type Baseline, type BaselineTest, predecessorsIn } from '../record/baseline.js';
import { isIdle } from '../record/targets.js';
import { keyOf, type TestRun } from '../suite/suite-run.js';

/** Once so many tests of a file have needed their predecessors, the others get theirs without the two runs that would prove it. */
const PROOFS_PER_FILE = 2;

export class Predecessors {
  /** Whether a test needs them, if runs have shown that. */
  private readonly needs = new Map<BaselineTest, boolean>();
  private readonly proofs = new Map<string | undefined, number>();

  constructor(private readonly baseline: Baseline) {
    for (const test of baseline.tests) {
      if (baseline.inOrder.has(keyOf(test.id))) this.needs.set(test, true);
      else if (test.control) this.needs.set(test, false);
    }
  }

  of({ id }: BaselineTest): readonly TestRun[] {
    return predecessorsIn(this.baseline.sequence, id);
  }

  areNeededBy(test: BaselineTest): boolean {
    const isPresumed = (this.proofs.get(test.id?.file) ?? 0) >= PROOFS_PER_FILE;
    return (this.needs.get(test) ?? isPresumed) && this.of(test).length > 0;
  }

  note(test: BaselineTest, areNeeded: boolean): void {
    this.needs.set(test, areNeeded);
    if (areNeeded) this.proofs.set(test.id?.file, (this.proofs.get(test.id?.file) ?? 0) + 1);
  }
}

/** Whether the test has passed and has come to the target, as it did in the baseline. The fault must not have changed the course of `run`. */
export function reachesTarget(run: TestRun | undefined, { target, test }: Fault): boolean {
  if (run?.result !== 'passed') return false;
  const { kind, occurrence, request } = target;
  const isAlike = (one: RecordedRequest): boolean =>
    one.answer?.how === request.answer?.how &&
    isIdle(one) === isIdle(request) &&
    kindOfRequest(one, test.shaper) === kind;
  const usual = test.usual.map((requests) => requests.filter(isAlike).length);
  // How often a worker polls in vain is chance.
  return (
    isIdle(request) || run.recording.requests.filter(isAlike).length >= Math.min(occurrence + 1, ...usual)
  );
}
