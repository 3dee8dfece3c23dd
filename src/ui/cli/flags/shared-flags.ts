/**
 * The spellings of flags that several commands have. Each command adds its own bounds, default and description. The help shows one name,
 * and the aliases keep scripts working that were written for another.
 */

/** For `limit`: how many keys, lines or changes a command shows at most. */
export const LIMIT_FLAG = { aliases: ['count'], helpValue: 'COUNT' };

/** Ends the description of a `limit` that `BaseCommand.listLimit` applies. */
export function limitDefault(forPerson: number): string {
  return `(default: ${forPerson}). Without this flag, a pipe or --json gets all.`;
}

/** For `time`: how long a command runs. */
export const TIME_FLAG = { aliases: ['duration'], char: 't' as const, helpValue: 'TIME' };

/** For `nodes`: how many nodes a cluster or a ring has. */
export const NODES_FLAG = { char: 'n', helpValue: 'COUNT' } as const;
