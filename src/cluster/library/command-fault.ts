/** Turns the typed form of a fault for single commands into the words of `conclave fault`. */
import { suggest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { requireText } from './given-values.js';
import type { FailOptions } from './test-cluster.js';

const OPTIONS: readonly string[] = [
  'key',
  'skip',
  'times',
  'probability',
  'seed',
] satisfies (keyof FailOptions)[];

export function failNextWords(match: string, effect: string, options: FailOptions): readonly string[] {
  const given = Object.entries({ ...options, times: options.times ?? 1 });
  const flags = given.flatMap(([name, value]) => {
    if (!OPTIONS.includes(name))
      throw usageError('UNKNOWN_OPTION', `failNext has no option ${name}.`, suggest(name, OPTIONS));
    const isUnlimited = name === 'times' && value === Number.POSITIVE_INFINITY;
    return value === undefined || isUnlimited ? [] : [`--${name}`, String(value)];
  });
  const [type = '', ...value] = requireText(effect).trim().split(/\s+/);
  return ['command', match, type, ...(value.length === 0 ? [] : [value.join('')]), ...flags];
}
