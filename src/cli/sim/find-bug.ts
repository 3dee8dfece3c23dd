/** Finds planted bugs by name. */
import { plantedBugs } from '../../sim/bugs/bugs.js';
import type { PlantedBug } from '../../sim/bugs/planted-bug.js';
import { closest } from '../../terminal/input/did-you-mean.js';
import { quoted } from '../../terminal/input/wrong-value.js';
import { usageError } from '../../terminal/user-error.js';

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
