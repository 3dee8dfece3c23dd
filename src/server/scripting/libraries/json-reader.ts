/**
 * JSON as `cjson.decode` reads it. One loop takes symbol after symbol, and knows at each point which may come next. The tables that are
 * under construction wait on Lua's stack.
 */
import type { Stack } from '../machine/stack.js';
import type { Encoded } from './encoded.js';
import type { JsonSettings } from './json-settings.js';
import { Found, JsonSymbols, type Wanted } from './json-symbols.js';

const VALUE: Wanted = {
  name: 'value',
  symbols:
    Found.T_OBJ_BEGIN | Found.T_ARR_BEGIN | Found.T_STRING | Found.T_NUMBER | Found.T_BOOLEAN | Found.T_NULL,
};
const KEY: Wanted = { name: 'object key string', symbols: Found.T_STRING };
const FIRST_ITEM: Wanted = { name: VALUE.name, symbols: VALUE.symbols | Found.T_ARR_END };
const FIRST_KEY: Wanted = { name: KEY.name, symbols: KEY.symbols | Found.T_OBJ_END };
const AFTER_KEY: Wanted = { name: 'colon', symbols: Found.T_COLON };
const AFTER_ITEM: Wanted = { name: 'comma or array end', symbols: Found.T_COMMA | Found.T_ARR_END };
const AFTER_PAIR: Wanted = { name: 'comma or object end', symbols: Found.T_COMMA | Found.T_OBJ_END };
const AFTER_ALL: Wanted = { name: 'the end', symbols: Found.T_END };

/** In place of the number of items that the innermost array has so far. */
const IN_OBJECT = -1;
const OUTSIDE = -2;

/** Pushes the value of the text that is the first argument. */
export function pushJson(lua: Stack, settings: JsonSettings, scratch: Encoded): void {
  const input = new JsonSymbols(lua, settings, scratch);
  const outerCounts: number[] = [];
  let count = OUTSIDE;
  let wanted = VALUE;
  for (let found = input.take(wanted); found !== Found.T_END; found = input.take(wanted)) {
    if (found === Found.T_COLON) wanted = VALUE;
    else if (found === Found.T_COMMA) wanted = count === IN_OBJECT ? KEY : VALUE;
    else if (found === Found.T_STRING && (wanted === KEY || wanted === FIRST_KEY)) wanted = AFTER_KEY;
    else if (found === Found.T_OBJ_BEGIN || found === Found.T_ARR_BEGIN) {
      const level = outerCounts.push(count);
      count = found === Found.T_OBJ_BEGIN ? IN_OBJECT : 0;
      // The table needs room for itself and for a value, an object also for a key.
      if (level > settings.decodeDepthMax || !lua.reserve(count === IN_OBJECT ? 3 : 2))
        lua.fail(`Found too many nested data structures (${level}) at character ${input.at}`);
      lua.pushTable();
      wanted = count === IN_OBJECT ? FIRST_KEY : FIRST_ITEM;
    } else {
      // A whole value is on top now.
      if (found === Found.T_OBJ_END || found === Found.T_ARR_END) count = outerCounts.pop() as number;
      if (count === OUTSIDE) wanted = AFTER_ALL;
      else if (count === IN_OBJECT) {
        lua.setPair();
        wanted = AFTER_PAIR;
      } else {
        count += 1;
        lua.setItem(count);
        wanted = AFTER_ITEM;
      }
    }
  }
}
