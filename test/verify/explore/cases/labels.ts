/** The right result for each test in fixtures/shop. The cases are model-labelled. */
import { defaultEffects } from '../../../../src/ui/cli/explore/explore-flags.js';
import type { Exemption } from '../../../../src/verify/explore/exemptions.js';
import type { Effect, HarmKind } from '../../../../src/verify/explore/exploration.js';
import type { Harm } from '../../../../src/verify/explore/judge/harm.js';

type Label = { effect: string } & ({ harm: HarmKind; remedy: Harm['remedy'] } | { clearedBy: Exemption });

export const LABELS: Readonly<Record<string, Label>> = {
  'a counter in a folder named spec': { effect: 'stale-read', harm: 'race', remedy: 'atomic' },
  'a secret that is shown once': { effect: 'stale-read', harm: 'race', remedy: 'getdel' },
  'a counter of a reserved job': { effect: 'stale-read', clearedBy: 'reserved' },
  'a counter of all jobs': { effect: 'stale-read', harm: 'race', remedy: 'atomic' },
  'an amount of 500': { effect: 'lose-reply', harm: 'wrong result', remedy: 'retry' },
  'a charge that is retried': { effect: 'lose-reply', harm: 'applied twice', remedy: 'once' },
  'an error in other words': { effect: 'lose-reply', clearedBy: 'own-error' },
  'an expiry in a second transaction': { effect: 'cut-off', harm: 'never expires', remedy: 'together' },
  'a limiter': { effect: 'cut-off', harm: 'never expires', remedy: 'together' },
  'a limiter that checks its time to live': { effect: 'cut-off', clearedBy: 'healed' },
  'a key that only the set-up repairs': { effect: 'expire', harm: 'never expires', remedy: 'renew' },
  'a lock that only its owner repairs': { effect: 'cut-off', harm: 'never expires', remedy: 'together' },
  'a loop in the background': { effect: 'failover', harm: 'wrong result', remedy: 'wake' },
  'a loop that the test awaits': { effect: 'failover', clearedBy: 'passed-on' },
};

export function effectsOf({ effect }: Label): readonly Effect[] {
  return defaultEffects().filter(({ words }) => words[0] === effect);
}
