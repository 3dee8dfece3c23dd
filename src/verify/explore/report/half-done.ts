/** Lists the calls that faults have left half done, with one entry for each function. */
import {
  type AcceptedCause,
  type Cause,
  type Exploration,
  functionOf,
  HALF_DONE,
  type HalfDone,
} from '../exploration.js';
import type { Judgement } from '../judge/judge.js';
import { keyPatternOf } from '../plan/filters.js';
import { commandsOf, groupBy, mainKeyOf } from '../requests.js';
import { covers, placeOf } from './acceptance.js';

type Found = Pick<Exploration, 'accepted' | 'findings' | 'undecided' | 'unusedAccepted'>;

/** Adds them to what was found. `accepted` has all entries of the file, in their order. */
export function withHalfDone(
  found: Found,
  judged: readonly Judgement[],
  accepted: readonly AcceptedCause[],
): Found & Pick<Exploration, 'halfDone'> {
  const used = new Set(found.accepted);
  // A finding of these kinds already says what happens if the function stops between its writes.
  const explained = [
    ...found.accepted,
    ...[...found.findings, ...found.undecided].flatMap(({ toAccept }) => toAccept),
  ]
    .filter(({ harm, sentFrom }) => sentFrom?.function && (harm === 'lost' || harm === 'never expires'))
    .map(placeOf);
  const open = judged.flatMap(
    ({
      attempt: { effect, fault, repeat, test },
      fault: {
        test: { shaper },
      },
      halfDone,
    }): HalfDone | [] => {
      if (halfDone === null) return [];
      const { left, place = null, write } = halfDone;
      const cause: Cause = {
        harm: HALF_DONE,
        commands: commandsOf(write),
        keys: [place?.function ? '*' : keyPatternOf(write, shaper)],
        ...(place && { sentFrom: { file: place.file, function: place.function } }),
      };
      const instance = { cause, key: mainKeyOf(write), behaviour: null, isRepeat: false, isForgotten: false };
      const entries = accepted.filter((entry) => covers(entry, instance));
      for (const entry of entries) used.add(entry);
      if (entries.length > 0 || explained.includes(placeOf(cause))) return [];
      return { place, left, test, effect, fault, repeat, toAccept: [cause] };
    },
  );
  // The example of a function must not depend on the order of the trials.
  const orderOf = ({ left, place, repeat }: HalfDone): string =>
    `${place?.file} ${String(place?.line).padStart(9)} ${left} ${repeat}`;
  open.sort((one, other) => (orderOf(one) < orderOf(other) ? -1 : 1));
  return {
    ...found,
    halfDone: [...groupBy(open, ({ left, place }) => (place ? functionOf(place) : left)).values()].map(
      ([first]) => first,
    ),
    accepted: accepted.filter((entry) => used.has(entry)),
    unusedAccepted: accepted.filter((entry) => !used.has(entry)),
  };
}
