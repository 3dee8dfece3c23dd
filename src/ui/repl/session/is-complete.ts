/** Decides whether a command could end after some words, or still needs a value. */
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { fixedRange } from '../../../base/resp/catalog/key-specification.js';
import { calledIn, specify } from '../../../base/resp/catalog/specification.js';
import { typedVerb } from '../prompt/typed-verb.js';
import { meansRedis } from './shared-names.js';
import type { Verbs } from './verbs.js';

/** An unknown command counts as complete. */
export function isComplete(words: readonly string[], verbs: Verbs): boolean {
  const found = verbs.find(words);
  if (found === null || meansRedis(found.entry, words, true)) return isCompleteForRedis(words);
  const { entry, length } = found;
  const { argumentCount, openFlag } = typedVerb(entry, words.slice(length));
  if (openFlag !== null || argumentCount < entry.arguments.filter(({ isRequired }) => isRequired).length)
    return false;
  // The arguments of exec and trace are a command themselves.
  return entry.arguments[0]?.name !== 'command' || isCompleteForRedis(words.slice(-argumentCount));
}

function isCompleteForRedis(words: readonly string[]): boolean {
  const command = describedCommand(words[0] ?? '');
  if (command === undefined) return true;
  const { syntax } = command;
  const called = calledIn(specify(command), words);
  const keys = fixedRange(called.keys);
  const least = Math.abs(called.arity);
  if (words.length <= least) return words.length === least;
  if (keys !== null && keys.step > 1) return (words.length - keys.first) % keys.step === 0;
  const optionsWithValue: readonly string[] = syntax.match(/[A-Z]+(?= [a-z])/g) ?? [];
  return !optionsWithValue.includes(words.at(-1)?.toUpperCase() ?? '');
}
