/**
 * The ids of faults. No id is given out twice, so whoever holds one can end that fault and no other. A fault also has an alias, the
 * lowest id that is free when it begins, so that a script can write `fault heal f1` after every fault.
 */

export interface FaultNames {
  readonly id: string;
  /** Absent if it is the same as the id. */
  readonly alias?: string;
}

/**
 * The number for the next id that begins with `prefix`. `last` is the saved number of the newest one. The ids in force count too,
 * in case that number was not saved.
 */
export function nextFaultNumber(prefix: string, last: string | null, inForce: readonly string[]): number {
  const numbers = inForce.flatMap((id) => (id.startsWith(prefix) ? id.slice(prefix.length) : []));
  return Math.max(0, ...[last, ...numbers].map(Number).filter(Number.isSafeInteger)) + 1;
}

export function faultNamesOf(id: string, alias: string = id): FaultNames {
  return alias === id ? { id } : { id, alias };
}

export function aliasOf({ alias, id }: FaultNames): string {
  return alias ?? id;
}

/** The alias for a fault that a tool begins: the lowest that is free. */
export function freeAlias(inForce: readonly FaultNames[]): string {
  const taken = inForce.map(aliasOf);
  for (let number = 1; ; number += 1) if (!taken.includes(`f${number}`)) return `f${number}`;
}

/**
 * The ids of the faults that a user means by `names`. An id in force always means its own fault, and any other name is an alias.
 * If the list has both the alias and the id of one fault, that id counts as an alias too, as it would in a second command.
 */
export function idsMeantBy(names: readonly string[], inForce: readonly FaultNames[]): readonly string[] {
  const ids = inForce.map(({ id }) => id);
  const meant = new Set(names.filter((name) => ids.includes(name)));
  // The loop also visits the names that it adds.
  const aliases = new Set(names.filter((name) => !ids.includes(name)));
  for (const name of aliases) {
    const id = inForce.find(({ alias }) => alias === name)?.id;
    if (id === undefined) continue;
    meant.add(id);
    if (names.includes(id)) aliases.add(id);
  }
  return [...meant];
}
