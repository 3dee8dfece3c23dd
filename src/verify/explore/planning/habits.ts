/**
 * Learns how each client library reacts to each effect, so that a large suite is spared the faults whose outcome is known in advance. Most
 * faults either reach the test as an error, or make the client send the request again, often after a backoff of a second.
 */

import { claimsKey, hasEffect, isScript, isUnsafe, mainKeyOf } from '../requests.js';
import type { KnownTest } from './baseline.js';
import type { Step } from './steps.js';

const REACTIONS = ['passes on', 'resends', 'other'] as const;
export type Reaction = (typeof REACTIONS)[number];

/** How many steps with the same commands and effect were taken before, and how many of them had the same keys too. */
interface Tries {
  readonly group: number;
  readonly family: number;
}

/** A reaction is a habit once it was seen so often. */
const SIGHTINGS_MIN = 2;
/** More resent writes would only make the list in the client's entry longer. */
const RESENDS_MAX = 12;

export class Habits {
  private readonly counts = new Map<string, number>();
  /** In these tests, a thread, a loop or a handler of the application has dealt with a fault. */
  private readonly unusual = new Set<KnownTest>();

  /** `triesEveryKey` is needed if findings are accepted for single keys. */
  constructor(private readonly triesEveryKey: boolean) {}

  note(step: Step, reaction: Reaction): void {
    this.counts.set(nameOf(step, reaction), (this.counts.get(nameOf(step, reaction)) ?? 0) + 1);
    if (reaction === 'other') this.unusual.add(step.test);
  }

  /** Whether the client has had this effect too seldom to show a habit. */
  isNew(step: Step): boolean {
    return (
      step.window === undefined &&
      REACTIONS.every((one) => (this.counts.get(nameOf(step, one)) ?? 0) < SIGHTINGS_MIN)
    );
  }

  foresees(step: Step, tries: Tries): boolean {
    const { effect, target, test, window } = step;
    const { request } = target;
    const count = (reaction: Reaction): number => this.counts.get(nameOf(step, reaction)) ?? 0;
    if (window !== undefined) return false;
    // After a failover it is the application that retries, and its second try may differ from the first.
    if (
      count('resends') >= SIGHTINGS_MIN &&
      count('resends') > count('passes on') &&
      effect.words[0] !== 'failover'
    )
      return !effect.strikesReply || this.foreseesRepeat(step, tries, count('resends'));
    const isInBackground = this.unusual.has(test) || request.connection !== test.usual[0][0]?.connection;
    const mayBeRetried = effect.strikesReply && isUnsafe(request) && target.occurrence === 0;
    return count('passes on') >= SIGHTINGS_MIN && !isInBackground && !mayBeRetried && tries.group > 0;
  }

  /** A repeat matters if it changes data again, or if the application decides something by its reply. */
  private foreseesRepeat(
    { target: { request }, test }: Step,
    { family, group }: Tries,
    resends: number,
  ): boolean {
    if (isScript(request)) return false;
    if (claimsKey(request)) return family > 1;
    if (isUnsafe(request)) return this.triesEveryKey ? family > 0 : group > 0 || resends >= RESENDS_MAX;
    const [requests] = test.usual;
    const next = requests[requests.indexOf(request) + 1];
    const hasCount = request.commands.some((one) =>
      hasEffect(one, 'removes-members', 'sets-members', 'deletes'),
    );
    const mayDecide =
      hasCount && request.answer?.text === '1' && next?.isWrite && mainKeyOf(next) !== mainKeyOf(request);
    return !mayDecide || group > 0;
  }
}

function nameOf({ effect, target }: Step, reaction: Reaction): string {
  return `${target.request.client} ${effect.words} ${reaction}`;
}
