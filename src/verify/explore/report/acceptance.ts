/**
 * Which entries of the file of accepted findings cover a harm, and which entries to write for a cause.
 *
 * An entry for the client library has `commands` such as `the client resends, has no timeout`. Its `keys` limit only the resends,
 * because the harm of a resend depends on the write. An entry for an undecided harm or a half-done call never covers a finding.
 */
import { compileGlob } from '../../../base/resp/glob.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { patternBytes } from '../../../contracts/faults/command-rule.js';
import {
  type AcceptedCause,
  BEHAVIOURS,
  type Behaviour,
  type Cause,
  type Exploration,
  HALF_DONE,
  HARMS,
} from '../exploration.js';
import { groupBy } from '../requests.js';

export const ANY_WRITE = 'any write';
const ANY_SCRIPT = 'any script (forget-scripts)';
export const CLIENT = 'the client';
/** Whether a test fails or waits in vain depends on the test, and not on the cause. */
const FAILURES: readonly Cause['harm'][] = ['wrong result', 'hung'];

/** One harm that a fault has done, in the terms of the file. */
export interface Instance {
  readonly cause: Cause;
  readonly key: BinaryString;
  readonly behaviour: Behaviour | null;
  /** Whether the harm follows from a write that was carried out twice. */
  readonly isRepeat: boolean;
  /** Whether it follows from a script that the server had forgotten. */
  readonly isForgotten: boolean;
}

export function covers(entry: Cause, instance: Instance): boolean {
  const { behaviour, cause, key } = instance;
  if ((entry.harm === HALF_DONE) !== (cause.harm === HALF_DONE)) return false;
  if (entry.undecided !== undefined && entry.undecided !== cause.undecided) return false;
  if (entry.sentFrom !== undefined && placeOf(entry) !== placeOf(cause)) return false;
  const coversClient =
    behaviour !== null && entry.commands.startsWith(CLIENT) && entry.commands.includes(behaviour);
  if (coversClient && behaviour !== 'resends') return true;
  return (
    (coversClient || nameOf(entry) === nameOf(cause) || isSameFlaw(entry, instance)) &&
    entry.keys.some((glob) => glob === '*' || compileGlob(patternBytes(glob))(key))
  );
}

/** An entry with a place also covers the other ways in which tests show its flaw. */
function isSameFlaw(
  { commands, harm, sentFrom, undecided }: Cause,
  { cause, isForgotten, isRepeat }: Instance,
): boolean {
  if (sentFrom === undefined) return false;
  if (undecided !== undefined || harm === HALF_DONE) return true;
  if (commands === ANY_SCRIPT) return isForgotten;
  const isSameWrite =
    commands === cause.commands || [commands, cause.commands].every((one) => one.startsWith('MULTI'));
  const isSameHarm =
    harm === cause.harm ||
    (FAILURES.includes(cause.harm) && (FAILURES.includes(harm) || (harm === 'applied twice' && isRepeat)));
  return isSameWrite && isSameHarm;
}

/**
 * Returns entries that cover the instances of one cause, whatever their order. Keys depend on the tests, so they are listed only where no
 * named function tells this cause from others.
 */
export function entriesFor(instances: readonly Instance[]): readonly Cause[] {
  const textOf = ({ cause }: Instance): string =>
    `${placeOf(cause)} ${[...HARMS, HALF_DONE].indexOf(cause.harm)} ${cause.commands}`;
  const sorted = instances.toSorted((one, other) => (textOf(one) < textOf(other) ? -1 : 1));
  const entries: Cause[] = [];
  for (const instance of sorted) {
    const { behaviour, cause, isForgotten } = instance;
    if (!cause.sentFrom?.function || entries.some((entry) => covers(entry, instance))) continue;
    const ofClient = { harm: 'applied twice', commands: `${CLIENT} ${behaviour}` } as const;
    const ofScripts = { harm: 'wrong result', commands: ANY_SCRIPT } as const;
    entries.push({
      ...cause,
      ...(isForgotten && ofScripts),
      ...(behaviour !== null && ofClient),
      keys: ['*'],
    });
  }
  return [...entries, ...entriesByKeys(sorted.filter(({ cause }) => !cause.sentFrom?.function))];
}

function entriesByKeys(instances: readonly Instance[]): readonly Cause[] {
  const groups = groupBy(
    instances.map(({ cause }) => cause),
    (cause) => `${placeOf(cause)} ${nameOf(cause)}`,
  );
  const causes = [...groups.values()].map((alike) => ({ ...alike[0], keys: keysOf(alike) }));
  const behaviours = BEHAVIOURS.filter((one) => instances.some(({ behaviour }) => behaviour === one));
  const [first, second] = causes;
  if (behaviours.length === 0 || first === undefined || second === undefined) return causes;
  const { harm, undecided } = first;
  const keys = keysOf(causes.filter(({ commands }) => !commands.startsWith(ANY_WRITE)));
  return [{ harm, commands: `${CLIENT} ${behaviours.join(', ')}`, keys, ...(undecided && { undecided }) }];
}

/** Two lines of one function are two findings, but need only one entry. */
export function entriesToAccept(
  { findings, halfDone, undecided }: Exploration,
  reason: string,
): readonly AcceptedCause[] {
  const causes = [...findings, ...undecided, ...halfDone].flatMap(({ toAccept }) => toAccept);
  return [...groupBy(causes, (cause) => JSON.stringify(cause))]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, [cause]]) => ({ ...cause, reason }));
}

export function keysOf(causes: readonly Cause[]): string[] {
  return [...new Set(causes.flatMap(({ keys }) => keys))].sort();
}

export function nameOf({ commands, harm }: Cause): string {
  return commands.startsWith(ANY_WRITE) ? commands : `${harm} ${commands.toUpperCase()}`;
}

/** Such as `charge in src/till.js`. It is empty if the cause names no place. */
export function placeOf({ sentFrom }: Pick<Cause, 'sentFrom'>): string {
  return [sentFrom?.function, sentFrom?.file].filter(Boolean).join(' in ');
}

/** Whether the entry accepts that a client waits for ever on a silent connection, whatever the write. */
export function acceptsNoTimeout({ commands, keys, sentFrom, undecided }: Cause): boolean {
  if (sentFrom !== undefined || undecided !== undefined) return false;
  if (commands.startsWith(CLIENT)) return commands.includes('has no timeout' satisfies Behaviour);
  return commands === `${ANY_WRITE} (silence)` && keys.includes('*');
}
