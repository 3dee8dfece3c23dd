/** The keys of a moment as plain data, which the checks of operations compare. */
import { type Element, unpackElements, withShortScores } from '../../../../contracts/archive/elements.js';
import { readRecords } from '../../../../contracts/archive/record.js';
import type { KeyScope, KeyState } from '../../../../contracts/past/past.js';
import type { KeyName } from '../../../../contracts/past/service.js';
import type { Store } from '../../../../server/store/store.js';

/** Only these keys are modelled. The other clients of a run leave them alone, and use only database 0. */
export const OWN_PREFIX = 'own:';

export interface ModelKey extends KeyName {
  readonly type: KeyState['type'];
  /** A string has its value as its only element. */
  readonly elements: readonly Element[];
  readonly expiresAtMs: number | null;
}

/** By `nameOf`. */
export type State = ReadonlyMap<string, ModelKey>;

export function nameOf({
  database,
  key,
}: {
  readonly database: number;
  readonly key: string | null;
}): string {
  return `${database} ${key}`;
}

/** The only patterns of simulated operations are prefixes. */
export function isInScope({ database, key }: KeyName, scope: KeyScope): boolean {
  const prefix = scope.pattern?.slice(0, -1) ?? '';
  return database === (scope.database ?? database) && key === (scope.key ?? key) && key.startsWith(prefix);
}

/** The own keys in the pieces of a backup. */
export function stateOf(pieces: readonly Uint8Array[]): State {
  const state = new Map<string, ModelKey>();
  for (const { database, expiresAtMs, key, part, value } of pieces.flatMap(readRecords)) {
    if (!key.startsWith(OWN_PREFIX)) continue;
    const name = nameOf({ database, key });
    const more = part ? withShortScores(part.type, unpackElements(part.type, value)) : [[value]];
    const elements = [...(state.get(name)?.elements ?? []), ...more];
    // Their order depends on the writes that have built them, and means nothing.
    if (part?.type === 'hash' || part?.type === 'set')
      elements.sort(([one = ''], [other = '']) => (one < other ? -1 : 1));
    state.set(name, { database, key, type: part?.type ?? 'string', elements, expiresAtMs });
  }
  return state;
}

export function stateIn(store: Store): State {
  const frozen = store.keys();
  const pieces: Uint8Array[] = [];
  for (let piece = frozen.read(); piece !== null; piece = frozen.read()) {
    if (!('bytes' in piece)) throw new Error(piece.message);
    pieces.push(piece.bytes);
  }
  return stateOf(pieces);
}

/** The keys of a scope without what has expired by `timeMs`. The remaining expiry times move by `shiftMs`. */
export function viewOf(state: State, scope: KeyScope, timeMs: number, shiftMs = 0): State {
  const view = new Map<string, ModelKey>();
  const shiftField = (element: Element): readonly Element[] => {
    const [field = '', value = '', atMs] = element;
    if (atMs === undefined) return [element];
    return Number(atMs) > timeMs ? [[field, value, String(Number(atMs) + shiftMs)]] : [];
  };
  for (const [name, one] of state) {
    const { expiresAtMs, type } = one;
    const elements = type === 'hash' ? one.elements.flatMap(shiftField) : one.elements;
    if (!isInScope(one, scope) || elements.length === 0 || (expiresAtMs !== null && expiresAtMs <= timeMs))
      continue;
    view.set(name, { ...one, elements, expiresAtMs: expiresAtMs && expiresAtMs + shiftMs });
  }
  return view;
}

/** The names of the keys that are not the same in both, sorted. */
export function differing(one: State, other: State): readonly string[] {
  const textOf = (key: ModelKey | undefined): string =>
    JSON.stringify(key && [key.type, key.expiresAtMs, key.elements]);
  return [...new Set([...one.keys(), ...other.keys()])]
    .filter((name) => textOf(one.get(name)) !== textOf(other.get(name)))
    .sort();
}
