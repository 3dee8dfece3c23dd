/** What Tab offers: commands and their flags, nodes, clusters, settings, keys, and the fields of hashes. */

import { describedCommand, redisSyntax } from '../../../base/resp/catalog/catalog.js';
import { fixedRange } from '../../../base/resp/catalog/key-specification.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toBinary, toText } from '../../../base/text/binary-text.js';
import { quote, quoteBytes } from '../../../base/text/printable.js';
import { fits } from '../../cli/cluster-fit.js';
import { type KnownNames, nextWord } from '../../cli/completion/next-word.js';
import { HELP_TOPICS, suggestedGroups } from '../session/help.js';
import { DEFINITIONS } from '../session/settings.js';
import type { Verbs } from '../session/verbs.js';
import type { Completion } from './candidates.js';
import type { FoundNames, NameQuery } from './name-search.js';
import { fromFields, typedWords } from './words.js';

/** Looks up names and keys. Never rejects. */
export interface Lookups extends KnownNames {
  readonly names: (query: NameQuery) => Promise<FoundNames>;
}

/** The word is a name in the cluster, after the text `lead`. */
interface WantedName extends Pick<NameQuery, 'hash'> {
  readonly lead: string;
}

type Offer = readonly string[] | WantedName;

const KEY: WantedName = { hash: null, lead: '' };
/** The first bytes of a character in UTF-8, without its last one. */
const CUT_CHARACTER = /(?:[\xc2-\xf4]|[\xe0-\xf4][\x80-\xbf]|[\xf0-\xf4][\x80-\xbf]{2})$/;

const SHARD_SELECTOR = /^(?:leader|followers|replicas):key=/;
const QUOTED = /[\s"'\\\p{Cc}\p{Cf}]|^$/u;

/** `line` ends at the cursor. */
export async function completeLine(line: string, verbs: Verbs, lookups: Lookups): Promise<Completion> {
  const typed = typedWords(line);
  if (typed === null) return { start: line.length, candidates: [] };
  const { before, current, start } = typed;
  const prefix = current.replace(/^["']/, '');
  const offered = offer(before, prefix, verbs, lookups);
  if ('lead' in offered) return { start, ...(await completeName(offered, current, lookups)) };
  const fitting = [...new Set(offered)].filter((one) => one.startsWith(prefix)).sort();
  return { start, candidates: fitting.map((one) => quoteIfNeeded(one, current)) };
}

async function completeName(
  { hash, lead }: WantedName,
  current: string,
  lookups: Lookups,
): Promise<Omit<Completion, 'start'>> {
  const words = ['', '"', "'"]
    .map((end) => splitArguments(toBinary(current + end)))
    .find((one) => one !== null);
  if (words === undefined) return { candidates: [] };
  const prefix = (words[0] ?? '').slice(lead.length);
  const { names, shared, ...rest } = await lookups.names({ hash, prefix });
  const wordFor = (name: BinaryString): string => {
    const text = toText(lead + name);
    return text === null ? quoteBytes(lead + name) : quoteIfNeeded(text, current);
  };
  const whole = shared.replace(CUT_CHARACTER, '');
  // The name goes on, so its quote stays open.
  return {
    ...rest,
    candidates: names.map(wordFor),
    shared: whole.length > prefix.length ? wordFor(whole).replace(/"$/, '') : '',
  };
}

function offer(before: readonly string[], prefix: string, verbs: Verbs, lookups: Lookups): Offer {
  const [first] = verbs.inLowerCase(before);
  if (first === undefined) return firstWords(prefix, verbs);
  if (first.startsWith('.')) return before.length === 1 ? settingValues(first.slice(1), verbs, lookups) : [];
  if (first === 'help' || first === '?') return helpWords(before.slice(1), verbs);
  const [selector] = SHARD_SELECTOR.exec(prefix) ?? [];
  if (selector !== undefined) return { ...KEY, lead: selector };
  const found = verbs.find(before);
  const names =
    before.length === 1 ? verbs.commandsOf(first).map((entry) => entry.name.split(' ')[1] ?? '') : [];
  const seconds = isInCapitals(prefix)
    ? names.map((name) => name.toUpperCase()).filter((name) => verbs.find([first, name])?.length === 2)
    : names;
  if (found === null) {
    if (seconds.length > 0) return seconds;
    if (takesField(before)) return { hash: toBinary(before[1] ?? ''), lead: '' };
    return takesKey(first, before.length) ? KEY : [];
  }
  const next = nextWord(found.entry, before.slice(found.length), prefix, lookups);
  if (next === 'key') return KEY;
  return typeof next === 'string' ? seconds : [...seconds, ...next];
}

function isInCapitals(word: string): boolean {
  return word === word.toUpperCase() && word !== word.toLowerCase();
}

function firstWords(prefix: string, verbs: Verbs): readonly string[] {
  if (isInCapitals(prefix)) {
    const own = verbs.firstWords.filter((word) => verbs.inLowerCase([word.toUpperCase()])[0] === word);
    return [...redisNames(verbs), ...own.map((word) => word.toUpperCase())];
  }
  if (prefix.startsWith('.')) return Object.keys(DEFINITIONS).map((name) => `.${name}`);
  const redis = prefix === '' ? [] : redisNames(verbs).map((name) => name.toLowerCase());
  return [...verbs.firstWords, 'help', 'quit', ...redis];
}

function redisNames(verbs: Verbs): readonly string[] {
  return [...suggestedGroups(verbs).values()].flat().map(({ name }) => name);
}

function helpWords(typed: readonly string[], verbs: Verbs): readonly string[] {
  if (typed.length > 1) return [];
  if (typed.length === 0)
    return [
      ...verbs.firstWords,
      ...HELP_TOPICS.keys(),
      ...redisNames(verbs),
      ...[...suggestedGroups(verbs).keys()].map((group) => `@${group}`),
    ];
  return verbs.commandsOf(typed[0] ?? '').map((entry) => entry.name.split(' ')[1] ?? '');
}

function settingValues(name: string, { cluster }: Verbs, lookups: Lookups): readonly string[] {
  if (name === 'cluster') return lookups.clusters();
  const choices = Object.hasOwn(DEFINITIONS, name) ? (DEFINITIONS[name]?.choices ?? []) : [];
  return name === 'at' ? [...choices.filter((word) => fits(word, cluster)), ...lookups.nodes(null)] : choices;
}

/** Whether a Redis command takes a key at `position`; the first argument has position 1. */
function takesKey(name: string, position: number): boolean {
  const parts = redisSyntax(name)?.split(' ') ?? [];
  const isRepeated = parts[1] === '…' && position > 1;
  const keys = fixedRange(describedCommand(name)?.keys?.filter(({ use }) => use !== 'not_key') ?? []);
  const isFixed = keys?.first === position || keys?.last === position;
  return isFixed || parts[position - 1] === 'key' || (isRepeated && parts[0] === 'key');
}

function takesField(before: readonly string[]): boolean {
  const { 0: name = '', length: position } = before;
  const [, ...parts] = redisSyntax(name)?.split(' ') ?? [];
  if (parts.includes('FIELDS')) {
    const [, count, ...listed] = fromFields(before);
    const done = listed.length / (parts.includes('value') ? 2 : 1);
    return Number.isInteger(done) && done < Number(count);
  }
  if (parts[0] !== 'field' || position < 2) return false;
  return parts.at(-1) === '…' ? (position - 2) % (parts.length - 1) === 0 : position === 2;
}

function quoteIfNeeded(candidate: string, current: string): string {
  if (!QUOTED.test(candidate) && !/^["']/.test(current)) return candidate;
  return quote(candidate);
}
