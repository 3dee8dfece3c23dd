/**
 * What may come next after a command's name, for Tab in the REPL and in shells. It follows from the declarations: the name of an argument,
 * the placeholder of a flag's value, and the choices of either.
 */
import { SETTING_NAMES } from '../../../cluster/api/settings.js';
import { SELECTOR_WORDS, SHARD_WORDS } from '../../../contracts/report/node-names.js';
import { type ClusterKind, fits, hasNeeds } from '../cluster-fit.js';
import type { CommandArgument, CommandEntry, CommandFlag } from '../command-entry.js';
import { nextArgument, type TypedVerb, typedVerb } from './typed-verb.js';

/** Never throws. */
export interface KnownNames {
  /** `cluster` is null unless the line names one. */
  readonly nodes: (cluster: string | null) => readonly string[];
  readonly clusters: () => readonly string[];
  /** Left out if nothing is known of clusters. */
  readonly kind?: (cluster: string | null) => ClusterKind;
}

/** Whole words, which need not fit what is typed, or a kind of name that the caller must look up. */
export type NextWord = readonly string[] | 'key' | 'file' | 'folder';

interface Place {
  /** The part of the value that is typed. */
  readonly prefix: string;
  readonly nodes: () => readonly string[];
  readonly zones: () => readonly string[];
  /** Leaves out those of conclave's own words that the cluster cannot do. */
  readonly fitting: (words: readonly string[]) => readonly string[];
  readonly clusters: () => readonly string[];
}

const ONE_NODE = ['leader', 'random'];
const CONDITIONS = ['leader', 'healthy', 'converged', 'commit>='];

/** `words`: the complete words after the command's name. `prefix`: the unfinished one. */
export function nextWord(
  entry: CommandEntry,
  words: readonly string[],
  prefix: string,
  names: KnownNames,
): NextWord {
  const typed = typedVerb(entry, words);
  const named = typed.usedFlags.get('cluster') ?? null;
  // Such a command starts a cluster of its own.
  const kind = (): ClusterKind => (choosesEngine(entry) ? null : (names.kind?.(named) ?? null));
  const fitting: Place['fitting'] = (offered) => {
    const cluster = offered.some(hasNeeds) ? kind() : null;
    return offered.filter((word) => fits(word, cluster));
  };
  const zones = (): readonly string[] => [...(kind()?.zones?.keys() ?? [])];
  const place = { ...names, prefix, fitting, zones, nodes: () => names.nodes(named) };
  if (typed.openFlag !== null) return flagValues(typed.openFlag, place);
  if (prefix.startsWith('-') && !typed.flagsEnded) {
    const [, flag, value = ''] = /^(--[^=]+)=(.*)$/s.exec(prefix) ?? [];
    if (flag === undefined) return fitting(remainingFlags(typed));
    const { openFlag } = typedVerb(entry, [flag]);
    const values = openFlag === null ? [] : flagValues(openFlag, { ...place, prefix: value });
    return typeof values === 'string' ? values : values.map((one) => `${flag}=${one}`);
  }
  const argument = nextArgument(typed);
  if (argument === undefined) return [];
  const setsCluster =
    entry.arguments[typed.argumentCount - 1]?.name === 'setting' && words.at(-1) === 'cluster';
  return setsCluster ? names.clusters() : argumentValues(argument, place);
}

function choosesEngine({ flags }: CommandEntry): boolean {
  return flags.some(({ name }) => name === 'engine');
}

function remainingFlags({ entry, usedFlags }: TypedVerb): readonly string[] {
  return entry.flags
    .filter(({ isHidden, isMultiple, name }) => !isHidden && (isMultiple || !usedFlags.has(name)))
    .flatMap(({ isNegatable, name }) => (isNegatable ? [`--${name}`, `--no-${name}`] : `--${name}`));
}

function flagValues({ choices, description, name, valueName }: CommandFlag, place: Place): NextWord {
  if (choices.length > 0) return choices;
  if (name === 'zone') return place.zones();
  if (name === 'at') return [...place.nodes(), ...place.fitting(ONE_NODE)];
  switch (name === 'cluster' ? 'CLUSTER' : valueName) {
    case 'CLUSTER':
      return place.clusters();
    case 'NODE':
      return place.nodes();
    case 'NODES':
      return selectors(place);
    case 'CONDITION':
      return place.fitting(CONDITIONS);
    case 'FILE':
    case 'FILE::NAME':
      return 'file';
    case 'FOLDER':
      return 'folder';
    case 'KINDS':
    case 'LIST':
    case 'NAMES':
      return continuedList(place.prefix, listedIn(description));
    default:
      return [];
  }
}

function argumentValues({ choices, description, name }: CommandArgument, place: Place): NextWord {
  switch (name) {
    case 'key':
    case 'keys':
    case 'prefix':
      return 'key';
    case 'selector':
    case 'nodes':
    case 'groups':
    case 'faults':
      return selectors(place);
    case 'node':
      return [
        ...place.nodes(),
        ...(description?.includes('zone:') ? zoneSelectors(place) : []),
        ...place.fitting(ONE_NODE),
      ];
    case 'setting':
      return SETTING_NAMES;
    case 'file':
    case 'history':
    case 'scenario':
      return 'file';
    case 'run':
      return 'folder';
    default:
      return place.fitting(choices ?? listedIn(description));
  }
}

function zoneSelectors({ zones }: Place): readonly string[] {
  return zones().map((zone) => `zone:${zone}`);
}

function selectors(place: Place): readonly string[] {
  const { fitting, nodes, prefix } = place;
  // These come only once the word and its colon are typed, since most clusters have no shards.
  const ofShards = prefix.includes(':') ? SHARD_WORDS.map((word) => `${word}:key=`) : [];
  return continuedList(prefix, [
    ...nodes(),
    ...zoneSelectors(place),
    ...fitting([...SELECTOR_WORDS, ...ofShards]),
  ]);
}

/** Keeps what is typed up to the last comma, and adds each item that is not in the list yet. */
function continuedList(prefix: string, items: readonly string[]): readonly string[] {
  const lead = prefix.slice(0, prefix.lastIndexOf(',') + 1);
  const listed = lead.split(',');
  return items.filter((item) => !listed.includes(item)).map((item) => lead + item);
}

/** A value that conclave checks itself has its choices only in its description, as in "Kinds: drop, delay." */
function listedIn(description = ''): readonly string[] {
  const lists = description.match(/(?<=: )[a-z\d-]+(?:, [a-z\d-]+)*(?=\.| \()/g) ?? [];
  return lists.flatMap((list) => list.split(', '));
}
