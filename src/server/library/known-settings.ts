/** Refuses settings that the core does not know. It would use its default in their place, or start without the state that it had saved. */
import { misspeltField, suggest } from '../../base/errors/did-you-mean.js';
import { DEFAULTS, type RaftCoreSettings } from '../../protocols/raft/defaults.js';
import type { LeaseOptions, RaftOptions, RecoveredState } from '../../protocols/raft/options.js';

/** The compiler checks that no option is missing. */
const WITHOUT_DEFAULT: Record<Exclude<keyof RaftOptions, keyof typeof DEFAULTS>, true> = {
  id: true,
  random: true,
  incarnation: true,
  usesPreVote: true,
  usesCheckQuorum: true,
  lease: true,
  idleHeartbeatTicks: true,
};
const OPTIONS = Object.keys({ ...WITHOUT_DEFAULT, ...DEFAULTS });
const LEASE_OPTIONS: readonly (keyof LeaseOptions)[] = ['durationMs', 'nowMs'];
const RECOVERED: readonly (keyof RecoveredState)[] = ['hardState', 'snapshot', 'entries', 'lost'];

/** Throws `TypeError`. */
export function checkSettings(settings: RaftCoreSettings): void {
  requireKnown('createRaftCore', settings, [...OPTIONS, 'voters', 'recovered']);
  // A program may keep more in the object that it has read from its disk.
  const slip = misspeltField(settings.recovered, RECOVERED);
  if (slip !== null) throw new TypeError(`In recovered, ${slip}.`);
}

/** Throws `TypeError`. */
export function checkOptions(options: RaftOptions): void {
  requireKnown('RaftCore', options, OPTIONS);
  requireKnown('lease', options.lease, LEASE_OPTIONS);
}

/** An instance of a class has fields for its own use. */
function requireKnown(owner: string, options: object | undefined, known: readonly string[]): void {
  if (!options || Object.getPrototypeOf(Object.getPrototypeOf(options) ?? options) !== null) return;
  const name = Object.keys(options).find((given) => !known.includes(given));
  if (name !== undefined) throw new TypeError(`${owner} has no option ${name}. ${suggest(name, known)}`);
}
