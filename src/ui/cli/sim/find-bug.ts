/** Finds planted bugs by name. */

import { closest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { plantedBugs } from '../../../verify/sim/bugs/bugs.js';
import type { PlantedBug } from '../../../verify/sim/bugs/planted-bug.js';

/** Throws a usage error that suggests the closest name. */
export function findBug(name: string): PlantedBug {
  const bug = plantedBugs.get(name.trim().toLowerCase());
  if (bug !== undefined) return bug;
  const meant = closest(name, [...plantedBugs.keys()]);
  const hint = meant === null ? '' : `Did you mean ${meant}? `;
  throw usageError(
    'UNKNOWN_BUG',
    `Unknown planted bug ${quoted(name)}.`,
    `${hint}List them: conclave sim bugs`,
  );
}
