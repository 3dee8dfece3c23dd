/** Finds the word that the user probably meant. */
import damerauLevenshtein from 'damerau-levenshtein';
import { usageError } from './user-error.js';
import { quoted } from './wrong-value.js';

const FIELDS_COMPARED_MAX = 1000;

/** The most similar candidate, or null if none is similar enough. */
export function closest(word: string, candidates: readonly string[]): string | null {
  const distanceMax = Math.max(1, Math.floor(word.length / 2.5));
  let best: string | null = null;
  let bestDistance = distanceMax + 1;
  for (const candidate of candidates) {
    if (Math.abs(word.length - candidate.length) > distanceMax) continue;
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** A hint with the most similar known word, if there is one, and then all known words. */
export function suggest(word: string, known: readonly string[], title = 'Known'): string {
  const meant = closest(word, known);
  return `${meant === null ? '' : `Did you mean ${meant}? `}${title}: ${known.join(', ')}.`;
}

/** The number of insertions, deletions, replacements and swaps of adjacent letters between two words. */
export function editDistance(from: string, to: string): number {
  return damerauLevenshtein(from, to).steps;
}

/** Ignores surrounding space, and case unless there is an exact match. */
export function findChoice<Choice extends string>(
  text: string,
  choices: readonly Choice[],
): Choice | undefined {
  const word = text.trim();
  const lower = word.toLowerCase();
  return (
    choices.find((choice) => choice === word) ?? choices.find((choice) => choice.toLowerCase() === lower)
  );
}

/** The known field that the unknown `field` of `object` stands for: the same in another case, or a similar one that is missing. */
export function meantField(field: string, object: object, known: readonly string[]): string | null {
  if (known.includes(field)) return null;
  return (
    findChoice(field, known) ??
    closest(
      field,
      known.filter((name) => !(name in object)),
    )
  );
}

/** Describes the first misspelt field of a JSON value, as part of a sentence; null if there is none. */
export function misspeltField(value: unknown, known: readonly string[]): string | null {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return null;
  for (const field of Object.keys(value).slice(0, FIELDS_COMPARED_MAX)) {
    const meant = meantField(field, value, known);
    if (meant !== null) return `${quoted(field)} looks like a misspelling of "${meant}"`;
  }
  return null;
}

/** Throws a usage error that suggests the most similar choice and lists all. */
export function parseChoice<Choice extends string>(
  text: string,
  choices: readonly Choice[],
  code = 'BAD_CHOICE',
): Choice {
  const chosen = findChoice(text, choices);
  if (chosen !== undefined) return chosen;
  throw usageError(code, `${quoted(text)} is not a valid choice.`, suggest(text, choices, 'Choices'));
}
