/** What Tab offers: commands and their flags, nodes, clusters, settings, and existing keys. */

import {
  COMMAND_GROUPS,
  COMMAND_NAMES,
  describedCommand,
  redisSyntax,
} from '../../../base/resp/catalog/catalog.js';
import { fixedRange } from '../../../base/resp/catalog/key-specification.js';
import { quote } from '../../../base/text/printable.js';
import { SETTING_NAMES } from '../../../cluster/api/settings.js';
import { SHARD_WORDS } from '../../../contracts/report/node-names.js';
import type { CommandFlag } from '../../cli/command-table.js';
import { HELP_TOPICS } from '../session/help.js';
import { DEFINITIONS } from '../session/settings.js';
import type { FoundVerb, Verbs } from '../session/verbs.js';
import { nextArgument, typedVerb } from './typed-verb.js';
import { typedWords } from './words.js';

export interface Completion {
  /** Where the word starts that a candidate replaces; it ends at the cursor. */
  readonly start: number;
  /** Sorted, and quoted where necessary. */
  readonly candidates: readonly string[];
}

/** Looks up names and keys. Never rejects. */
export interface Lookups {
  readonly nodes: () => readonly string[];
  readonly clusters: () => readonly string[];
  readonly keys: (prefix: string) => Promise<readonly string[]>;
}

const SELECTORS = ['leader', 'followers', 'random', 'minority', 'majority', 'all'];
const SHARD_SELECTOR = /^(?:leader|followers|replicas):key=/;
const ONE_NODE = ['leader', 'random'];
const CONDITIONS = ['leader', 'healthy', 'converged', 'commit>='];
const QUOTED = /[\s"'\\\p{Cc}\p{Cf}]|^$/u;

/** `line` ends at the cursor. */
export async function completeLine(line: string, verbs: Verbs, lookups: Lookups): Promise<Completion> {
  const typed = typedWords(line);
  if (typed === null) return { start: line.length, candidates: [] };
  const { before, current, start } = typed;
  const prefix = current.replace(/^["']/, '');
  const offered = await offer(before, prefix, verbs, lookups);
  const fitting = [...new Set(offered)].filter((one) => one.startsWith(prefix)).sort();
  return { start, candidates: fitting.map((one) => quoteIfNeeded(one, current)) };
}

async function offer(
  before: readonly string[],
  prefix: string,
  verbs: Verbs,
  lookups: Lookups,
): Promise<readonly string[]> {
  const [first] = before;
  if (first === undefined) return firstWords(prefix, verbs);
  if (first.startsWith('.')) return before.length === 1 ? settingValues(first.slice(1), lookups) : [];
  if (first === 'help' || first === '?') return helpWords(before.slice(1), verbs);
  const [selector] = SHARD_SELECTOR.exec(prefix) ?? [];
  if (selector !== undefined)
    return (await lookups.keys(prefix.slice(selector.length))).map((key) => selector + key);
  const found = verbs.find(before);
  const seconds =
    before.length === 1 ? verbs.commandsOf(first).map((entry) => entry.name.split(' ')[1] ?? '') : [];
  if (found === null) {
    if (seconds.length > 0) return seconds;
    return takesKey(first, before.length) ? lookups.keys(prefix) : [];
  }
  return [...seconds, ...(await afterVerb(found, before, prefix, lookups))];
}

function firstWords(prefix: string, verbs: Verbs): readonly string[] {
  const isCapital = prefix !== '' && prefix === prefix.toUpperCase() && prefix !== prefix.toLowerCase();
  if (isCapital) return COMMAND_NAMES;
  if (prefix.startsWith('.')) return Object.keys(DEFINITIONS).map((name) => `.${name}`);
  const redis = prefix === '' ? [] : COMMAND_NAMES.map((name) => name.toLowerCase());
  return [...verbs.firstWords, 'help', 'quit', ...redis];
}

function helpWords(typed: readonly string[], verbs: Verbs): readonly string[] {
  if (typed.length > 1) return [];
  if (typed.length === 0)
    return [
      ...verbs.firstWords,
      ...HELP_TOPICS.keys(),
      ...COMMAND_NAMES,
      ...[...COMMAND_GROUPS.keys()].map((group) => `@${group}`),
    ];
  return verbs.commandsOf(typed[0] ?? '').map((entry) => entry.name.split(' ')[1] ?? '');
}

async function afterVerb(
  { entry, length }: FoundVerb,
  before: readonly string[],
  prefix: string,
  lookups: Lookups,
): Promise<readonly string[]> {
  const typed = typedVerb(entry, before.slice(length));
  if (typed.openFlag !== null) return flagValues(typed.openFlag, lookups);
  if (prefix.startsWith('-') && !typed.flagsEnded) {
    return entry.flags.filter((flag) => !typed.usedFlags.has(flag.name)).map((flag) => `--${flag.name}`);
  }
  switch (nextArgument(typed)?.name) {
    case 'key':
    case 'keys':
    case 'prefix':
      return lookups.keys(prefix);
    case 'selector':
    case 'nodes':
      return [...lookups.nodes(), ...SELECTORS, ...shardSelectors(prefix)];
    case 'node':
      return [...lookups.nodes(), ...ONE_NODE];
    case 'setting':
      return SETTING_NAMES;
    default:
      return [];
  }
}

/** Only once the word and its colon are typed, since most clusters have no shards. */
function shardSelectors(prefix: string): readonly string[] {
  return prefix.includes(':') ? SHARD_WORDS.map((word) => `${word}:key=`) : [];
}

function flagValues({ choices, name, valueName }: CommandFlag, lookups: Lookups): readonly string[] {
  if (choices.length > 0) return choices;
  if (name === 'at') return [...lookups.nodes(), ...ONE_NODE];
  if (valueName === 'NODE') return lookups.nodes();
  if (name === 'cluster' || valueName === 'CLUSTER') return lookups.clusters();
  return name === 'for' ? CONDITIONS : [];
}

function settingValues(name: string, lookups: Lookups): readonly string[] {
  if (name === 'cluster') return lookups.clusters();
  const choices = Object.hasOwn(DEFINITIONS, name) ? (DEFINITIONS[name]?.choices ?? []) : [];
  return name === 'at' ? [...choices, ...lookups.nodes()] : choices;
}

/** Whether a Redis command takes a key at `position`; the first argument has position 1. */
function takesKey(name: string, position: number): boolean {
  const parts = redisSyntax(name)?.split(' ') ?? [];
  const isRepeated = parts[1] === '…' && position > 1;
  const keys = fixedRange(describedCommand(name)?.keys?.filter(({ use }) => use !== 'not_key') ?? []);
  const isFixed = keys?.first === position || keys?.last === position;
  return isFixed || parts[position - 1] === 'key' || (isRepeated && parts[0] === 'key');
}

function quoteIfNeeded(candidate: string, current: string): string {
  if (!QUOTED.test(candidate) && !/^["']/.test(current)) return candidate;
  return quote(candidate);
}
