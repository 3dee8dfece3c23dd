/** Finds the scenario that the user names: one that comes with conclave, or a file. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { closest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { builtFile } from '../../../base/system/built-file.js';
import { parseScenario } from '../../../verify/sim/scenario/language/parse-scenario.js';
import type { Scenario } from '../../../verify/sim/scenario/language/scenario.js';

const FOLDER = builtFile('..', 'examples', 'scenarios');
/** Lessons are numbered in the order in which to take them. A letter inserts one, so that the others keep their paths. */
const LESSON_FILE = /^\d+[a-z]?-(.*)\.txt$/;

export interface NamedScenario {
  readonly name: string;
  readonly scenario: Scenario;
}

export function shippedScenarios(): readonly NamedScenario[] {
  return readdirSync(FOLDER)
    .sort()
    .flatMap((file) => {
      const name = LESSON_FILE.exec(file)?.[1];
      return name === undefined
        ? []
        : { name, scenario: parseScenario(readFileSync(join(FOLDER, file), 'utf8'), name) };
    });
}

/** The file that `findScenario` reads. */
export function scenarioPath(name: string): string {
  const lesson = readdirSync(FOLDER).find((file) => LESSON_FILE.exec(file)?.[1] === name);
  return lesson === undefined ? name : join(FOLDER, lesson);
}

/** Throws a usage error. */
export function findScenario(name: string): NamedScenario {
  const shipped = shippedScenarios();
  const found = shipped.find((each) => each.name === name);
  if (found !== undefined) return found;
  if (/[./]/.test(name) || existsSync(name))
    return { name, scenario: parseScenario(readUserFile(name, 'BAD_SCENARIO'), name) };
  const meant = closest(
    name,
    shipped.map((each) => each.name),
  );
  throw usageError(
    'UNKNOWN_SCENARIO',
    `There is no scenario or file ${quoted(name)}.`,
    `${meant === null ? '' : `Did you mean ${meant}? `}List the scenarios: conclave play`,
  );
}
