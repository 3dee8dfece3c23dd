/**
 * The order in which people expect names with numbers: `job9` before `job10`. Only equal texts tie, as a binary search needs.
 * `Intl.Collator` ties `a01` with `a1`, and ignores control characters.
 */
export { default as compareNaturally } from 'string-natural-compare';
