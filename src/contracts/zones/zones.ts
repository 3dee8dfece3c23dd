/** A zone is a name for nodes that fail together. A cluster gets its zones when it is created, and a member keeps its zone for life. */
import { findChoice, suggest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { quoted } from '../../base/errors/wrong-value.js';
import { splitList } from '../../base/text/list.js';
import type { NodeId } from '../../protocols/consensus/types.js';

const NAME = /^[a-z0-9][\w.-]{0,31}$/i;
const EXAMPLE = 'Name each zone once, as in a,b,c. The nodes take them in turn.';

/** The zone of each node that has one. */
export type NodeZones = Readonly<Record<NodeId, string>>;

/** The zones of a cluster, in the order in which its user has named them, each with its nodes. Empty without zones. */
export type ZoneMembers = ReadonlyMap<string, readonly NodeId[]>;

interface Located {
  readonly id: NodeId;
  readonly zone?: string | undefined;
}

/** Returns the form in which the setting `zones` is stored. Throws `BAD_ZONES`. */
export function parseZones(text: string): string {
  if (/^\s*\d+\s*$/.test(text)) throw usageError('BAD_ZONES', 'Zones need names, not their number.', EXAMPLE);
  const names = splitList(text);
  for (const [at, name] of names.entries()) {
    const problem =
      reasonAgainstZone(name) ?? (findChoice(name, names.slice(0, at)) && `it names the zone ${name} twice`);
    if (problem)
      throw usageError('BAD_ZONES', `${quoted(text)} is not a list of zones: ${problem}.`, EXAMPLE);
  }
  return names.join();
}

/** Completes an error message; null if a zone may have this name. */
export function reasonAgainstZone(name: string): string | null {
  if (NAME.test(name)) return null;
  return name === ''
    ? 'a name is empty'
    : 'the name of a zone has up to 32 letters, digits, dashes, dots and underscores, and starts with a letter or digit';
}

/** `zones`: the stored setting. */
export function zoneNames(zones: string | undefined): readonly string[] {
  return zones?.split(',') ?? [];
}

/** The founders take the zones in turn, so their zones are known even after they have left. Undefined without zones. */
export function zonesOfFounders(
  founders: readonly NodeId[],
  zones: string | undefined,
): NodeZones | undefined {
  const names = zoneNames(zones);
  if (names.length === 0) return undefined;
  return Object.fromEntries(founders.map((id, at) => [id, names[at % names.length] as string]));
}

export function zoneMembers(zones: string | undefined, members: readonly Located[]): ZoneMembers {
  return new Map(
    zoneNames(zones).map((name) => [name, members.filter(({ zone }) => zone === name).map(({ id }) => id)]),
  );
}

/** The zone that `typed` names, in any case. Throws `UNKNOWN_ZONE`. */
export function requireZone(typed: string, known: readonly string[]): string {
  const zone = findChoice(typed.trim(), known);
  if (zone !== undefined) return zone;
  const hint =
    known.length === 0
      ? 'This cluster has no zones. A new one gets them with, for example, --zones a,b,c.'
      : `${suggest(typed, known, 'The zones')} A cluster gets its zones when it is created.`;
  throw usageError('UNKNOWN_ZONE', `There is no zone ${quoted(typed)}.`, hint);
}

/** The zone with the fewest nodes, where a new node adds the most safety. Undefined without zones. */
export function smallestZone(zones: ZoneMembers): string | undefined {
  return [...zones].toSorted(([, one], [, other]) => one.length - other.length)[0]?.[0];
}

/** The nodes in the order of their zones. Those of one zone keep their order. */
export function byZone<Node extends Located>(
  nodes: readonly Node[],
  names: readonly string[],
): readonly Node[] {
  return nodes.toSorted((one, other) => names.indexOf(one.zone ?? '') - names.indexOf(other.zone ?? ''));
}

/** The zone of a name such as `zone:b`, as typed; null for any other name. */
export function zoneSelectorOf(name: string): string | null {
  return /^zone:(.*)$/is.exec(name)?.[1] ?? null;
}

/** Whether `text` could be a name, a word or a zone. Only the cluster knows whether it is one. */
export function looksLikeNode(text: string): boolean {
  return /^[\w-]+$/.test(text) || zoneSelectorOf(text) !== null;
}
