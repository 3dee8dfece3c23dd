/** Parses the engines named on the command line. */

import { closest } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { alternatives } from '../../../base/text/count.js';
import { splitList } from '../../../base/text/list.js';
import { ENGINE_NAMES, type EngineName, OWN_ENGINE_NAMES } from '../../../contracts/report/engines.js';

/** Returns those that need no other program if none is named. Throws a usage error. */
export function parseEngines(names: readonly string[]): readonly EngineName[] {
  const engines = names.flatMap(splitList).map(parseEngine);
  const twice = engines.find((engine, at) => engines.indexOf(engine) !== at);
  if (twice !== undefined) {
    throw usageError(
      'ENGINE_TWICE',
      `${twice} is named twice.`,
      'Name each engine once: conclave compare raft paxos',
    );
  }
  return engines.length === 0 ? OWN_ENGINE_NAMES : engines;
}

function parseEngine(name: string): EngineName {
  const known = ENGINE_NAMES.find((engine) => engine === name.toLowerCase());
  if (known !== undefined) return known;
  const meant = closest(name, ENGINE_NAMES);
  throw usageError(
    'UNKNOWN_ENGINE',
    `Unknown engine "${name}".`,
    meant === null ? `Name ${alternatives(ENGINE_NAMES)}.` : `Did you mean ${meant}?`,
  );
}
