/** Decides whether a fault has left the data of a call neither as before it nor as after it. Only its author knows whether that is a harm. */
import { toPrintable } from '../../../base/text/printable.js';
import { kindOfRequest, type RecordedRequest } from '../../../contracts/recording/recording.js';
import type { Frame } from '../exploration.js';
import type { Shaper } from '../key-shaper.js';
import { commandsOn, describeRequest, wasCarriedOut } from '../requests.js';
import type { Harm, Strike } from './harm.js';

export interface HalfDoneCall {
  readonly place: Frame | undefined;
  /** The write that took effect. */
  readonly write: RecordedRequest;
  /** What was left, in a sentence. */
  readonly left: string;
}

/** Of two writes, exactly one took effect. A later write of the missing kind finishes the call, and another one on the same keys undoes it. */
export function halfDoneIn({ fault: { target, test }, run, struck }: Strike): HalfDoneCall | null {
  const kindOf = (request: RecordedRequest): string => kindOfRequest(request, test.shaper);
  if (kindOf(struck) !== target.kind) return null;
  const written = run.recording.requests.filter(
    (one) => one.isWrite && (one === struck || wasCarriedOut(one)),
  );
  const [earlier, later] = [
    written.slice(0, written.indexOf(struck)),
    written.slice(written.indexOf(struck) + 1),
  ];
  const among = (all: readonly RecordedRequest[], like: RecordedRequest): readonly RecordedRequest[] =>
    all.filter((one) => kindOf(one) === kindOf(like));
  const own = wasCarriedOut(struck) ? struck : among(later, struck)[0];
  for (const { first, place, second } of test.writePairs) {
    if (first !== target.request && second !== target.request) continue;
    const [one, other] =
      first === target.request ? [own, among(later, second)[0]] : [among(earlier, first).at(-1), own];
    const write = one ?? other;
    if (write === undefined || (one !== undefined && other !== undefined)) continue;
    const keys = write.commands.flatMap((command) => command.keys);
    const isUndone = later.some(
      (each) => kindOf(each) !== kindOf(write) && keys.some((key) => commandsOn(each, key).length > 0),
    );
    const [done, missing] = [write, one === undefined ? first : second].map((each) =>
      describeRequest(each, test.shaper),
    );
    if (!isUndone) return { place, write, left: `${done} took effect, but ${missing} did not.` };
  }
  return null;
}

/** For a key that a fault has left without a time to live, and that the next call repairs. */
export function untilHealed({ origin, window, write }: Harm, shaper: Shaper): HalfDoneCall {
  const key = toPrintable(shaper(window?.key ?? '').join('*'));
  return { place: origin, write, left: `${key} has no time to live until a later call repairs it.` };
}
