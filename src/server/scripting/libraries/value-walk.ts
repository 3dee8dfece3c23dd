/**
 * Reads a Lua value for an encoder, with all the tables in it. To an encoder, a table is a row of members: the items of a list, or else
 * keys and values in turn. The walk is a loop, so only Lua's stack bounds the nesting.
 */
import { LuaType } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';

/** In place of the length of a list: the members are keys and values, in the order of `next`. */
export const PAIRS = -1;

/** The room that a table needs on the stack: for a key, its value, and a copy of the key. */
export const SLOTS_PER_LEVEL = 3;

const POSITION_LIMIT = 2 ** 31;

/** A table whose members are being written. */
export interface OpenTable {
  readonly outer: OpenTable | null;
  /** The outermost table has level 1. */
  readonly level: number;
  readonly length: number;
  /** How many members have been begun. */
  memberCount: number;
}

/** A format. Each method finds the value that it is about on top of the stack, and leaves it there. */
export interface Notation {
  /** Tables of a higher level go to `addPlain`. */
  readonly levelMax: number;
  addPlain(type: LuaType, outer: OpenTable | null): void;
  /** Returns the length of the list as which the table is to be read, or `PAIRS`. */
  open(level: number, outer: OpenTable | null): number;
  close(table: OpenTable): void;
}

/** Pops a value, and hands its parts to the notation. */
export function walkValue(lua: Stack, notation: Notation): void {
  let table: OpenTable | null = null;
  do {
    const type = lua.typeAt(-1);
    const level: number = table === null ? 1 : table.level + 1;
    if (type === LuaType.Table && level <= notation.levelMax) {
      table = { outer: table, level, length: notation.open(level, table), memberCount: 0 };
      if (table.length === PAIRS) lua.pushNil();
    } else {
      notation.addPlain(type, table);
      lua.pop();
    }
    while (table !== null && !pushMember(lua, table)) {
      notation.close(table);
      lua.pop();
      table = table.outer;
    }
  } while (table !== null);
}

/** Whether the member that was begun last is a key. */
export function isAtKey(table: OpenTable): boolean {
  return table.length === PAIRS && table.memberCount % 2 === 1;
}

/** A key is handed on as a copy. Its value waits below it, and is on top when its turn comes. */
function pushMember(lua: Stack, table: OpenTable): boolean {
  if (table.memberCount === table.length) return false;
  if (table.length !== PAIRS) lua.pushItem(-1, table.memberCount + 1);
  else if (table.memberCount % 2 === 0) {
    if (!lua.nextPair()) return false;
    lua.pushCopy(-2);
  }
  table.memberCount += 1;
  return true;
}

/** The keys of a table that has only whole numbers from 1 up as keys. */
export interface Positions {
  count: number;
  /** As in Redis, a key beyond 32 bits hides itself and those that `next` gives before it. 0 if no key is left. */
  highest: number;
  hasHidden: boolean;
}

/** Null if the table on top has any other key. */
export function positionsOf(lua: Stack): Positions | null {
  const positions = { count: 0, highest: 0, hasHidden: false };
  for (lua.pushNil(); lua.nextPair(); lua.pop()) {
    const key = lua.typeAt(-2) === LuaType.Number ? lua.numberAt(-2) : 0;
    if (key < 1 || !Number.isInteger(key)) {
      lua.pop(2);
      return null;
    }
    positions.count += 1;
    positions.highest = key < POSITION_LIMIT ? Math.max(positions.highest, key) : 0;
    positions.hasHidden ||= key >= POSITION_LIMIT;
  }
  return positions;
}
