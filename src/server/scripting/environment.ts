/**
 * Builds the globals that scripts see. Plain Lua has no read-only tables, so scripts get empty ones whose metatables lead
 * to the real ones, and the functions that ignore metatables refuse to change them.
 */
import { VALUE_BYTES_MAX } from '../../base/resp/limits.js';
import { type Deadline, SYSTEM_CLOCKS } from './deadline.js';
import { BIT } from './libraries/bit.js';
import { cjsonLibrary } from './libraries/cjson.js';
import { cmsgpackLibrary } from './libraries/cmsgpack.js';
import { random, randomSeed } from './libraries/random.js';
import { redisLibrary } from './libraries/redis.js';
import { structLibrary } from './libraries/struct/struct.js';
import { wideFormat, widePositions, wideToNumber } from './libraries/wide-integers.js';
import { GLOBALS_INDEX, LuaType, type Pointer } from './machine/c-api.js';
import type { Library, Native, Override, Stack } from './machine/stack.js';
import type { RunState } from './run-state.js';
import { find, gmatchIn, gsub, match, repeat } from './standard/string-functions.js';
import { callingBackIn, insert, remove, reporting } from './standard/table-functions.js';

/** With the last three a script could affect later ones. Patched versions of Redis lack them too. */
const REMOVED = ['dofile', 'loadfile', 'print', 'newproxy', 'getfenv', 'setfenv'];
const SOURCE_PIECES_MAX = 100_000;
const LIBRARY_NAMES = [
  'coroutine',
  'table',
  'string',
  'math',
  'redis',
  'cjson',
  'cmsgpack',
  'struct',
  'bit',
  'os',
];

/** Pushes the real table of globals, which no script can reach. */
export function pushEnvironment(lua: Stack, run: RunState, deadline: Deadline): void {
  const { api, state } = lua;
  for (const open of [api.luaopen_base, api.luaopen_table, api.luaopen_string, api.luaopen_math]) {
    lua.pushNative(() => open(state));
    api.lua_call(state, 0, 0);
  }
  lua.pushCopy(GLOBALS_INDEX);
  for (const name of REMOVED) {
    lua.pushNil();
    lua.setField(name);
  }
  const added = {
    redis: redisLibrary(run),
    cjson: cjsonLibrary(run, (copy) => asCalls(copy, deadline)),
    cmsgpack: cmsgpackLibrary(),
    struct: structLibrary(),
    bit: BIT,
    os: { clock },
  };
  for (const [name, library] of Object.entries(added)) {
    lua.pushLibrary(asCalls(library, deadline));
    lua.setField(name);
  }
  const views = new Set<Pointer>();
  for (const [path, override] of Object.entries(overrides(lua, run, views))) install(lua, path, override);
  // The former name of `gmatch` is the same function.
  lua.pushField('string');
  lua.pushField('gmatch');
  lua.setField('gfind');
  lua.pop();
  protect(lua, views);
}

/** One call of these functions may take longer than the shorter limit, since none of them runs Lua or a pattern. */
function asCalls(library: Library, deadline: Deadline): Library {
  return Object.fromEntries(
    Object.entries(library).map(([name, value]) => [
      name,
      typeof value === 'function' ? (lua: Stack) => deadline.call(value, lua) : value,
    ]),
  );
}

/** The processor time of this process, in seconds. As in Redis, `os` has no other function. */
function clock(lua: Stack): number {
  lua.pushNumber(SYSTEM_CLOCKS.processorMs() / 1000);
  return 1;
}

function refuseChange(lua: Stack): never {
  return lua.fail('Attempt to modify a readonly table');
}

function overrides(main: Stack, run: RunState, views: ReadonlySet<Pointer>): Record<string, Override> {
  const isView = (lua: Stack): boolean => views.has(lua.api.lua_topointer(lua.state, 1));
  const changing: Override = (lua, original) => (isView(lua) ? refuseChange(lua) : original(lua));
  const { sort, visit } = callingBackIn(main);
  const wideStart = widePositions(3, 3);
  return {
    rawset: changing,
    setmetatable: changing,
    'table.insert': (lua, original) => (isView(lua) ? refuseChange(lua) : insert(lua, original)),
    'table.remove': remove,
    'table.sort': sort,
    'table.foreach': visit,
    'table.foreachi': visit,
    'table.maxn': reporting,
    // Each coroutine counts its own instructions, so short ones would never reach the hook.
    'coroutine.create': reporting,
    'coroutine.wrap': reporting,
    rawget(lua, original) {
      if (isView(lua)) {
        lua.api.lua_getmetatable(lua.state, 1);
        lua.pushField('__index');
        lua.replace(1);
        lua.pop();
      }
      return original(lua);
    },
    collectgarbage(lua, original) {
      run.hasLeftTraces ||= /^(stop|set)/.test(lua.textAt(1) ?? '');
      return reporting(lua, original);
    },
    pcall: protectedCall,
    loadstring: (lua) => loaded(lua, lua.checkText(1), lua.checkText(1)),
    load: (lua) => loaded(lua, gatherSource(lua), '=(load)'),
    unpack: boundedUnpack,
    tonumber: wideToNumber,
    'string.format': wideFormat,
    'string.sub': widePositions(2, 3),
    'string.byte': widePositions(2, 3),
    'string.find': (lua, original) => wideStart(lua, () => find(lua, original)),
    'string.match': (lua, original) => wideStart(lua, () => match(lua, original)),
    'string.gmatch': gmatchIn(main),
    'string.gsub': gsub,
    'string.rep': repeat,
    'math.random': (lua) => random(lua, run),
    'math.randomseed': (lua) => randomSeed(lua, run),
  };
}

/** Replaces a function such as `table.insert` in the globals on top. */
function install(lua: Stack, path: string, override: Override): void {
  const { top, api } = lua;
  const names = path.split('.');
  for (const name of names) lua.pushField(name);
  const cFunction = api.__indirect_function_table.get(api.lua_tocfunction(lua.state, -1));
  const original: Native = ({ state }) => cFunction(state);
  lua.pop();
  lua.pushNative((caller) => override(caller, original));
  lua.setField(names.at(-1) as string);
  lua.top = top;
}

/** As in Redis, a caught error of a command is its text, not a table. */
function protectedCall(lua: Stack, original: Native): number {
  const count = original(lua);
  if (lua.booleanAt(-count) || lua.typeAt(-1) !== LuaType.Table) return count;
  if (lua.pushField('err') === LuaType.String) lua.replace(-2);
  else lua.pop();
  return count;
}

/** In the original, the count of a huge range overflows, and it then writes beyond the stack. */
function boundedUnpack(lua: Stack, original: Native): number {
  const isHuge = lua.top > 1 && Math.abs(lua.numberAt(3)) + Math.abs(lua.numberAt(2)) > 2 ** 30;
  return isHuge ? lua.fail('too many results to unpack') : original(lua);
}

function gatherSource(lua: Stack): string {
  lua.api.luaL_checktype(lua.state, 1, LuaType.Function);
  let source = '';
  for (let count = 0; count < SOURCE_PIECES_MAX && source.length <= VALUE_BYTES_MAX; count += 1) {
    lua.pushCopy(1);
    lua.api.lua_call(lua.state, 0, 1);
    const piece = lua.isAbsent(-1)
      ? ''
      : (lua.textAt(-1) ?? lua.fail('reader function must return a string'));
    lua.pop();
    if (piece === '') return source;
    source += piece;
  }
  return lua.fail('the source is too long');
}

/** The results of `load` and `loadstring`. */
function loaded(lua: Stack, source: string, defaultName: string): number {
  if (lua.load(source, lua.isAbsent(2) ? defaultName : lua.checkText(2))) return 1;
  lua.pushNil();
  lua.pushCopy(-2);
  return 2;
}

/** Puts views in the place of the globals on top, of the libraries, and of the metatable of strings. */
function protect(lua: Stack, views: Set<Pointer>): void {
  const { api, state } = lua;
  // `getmetatable` of a view gives another, empty view, so that writing to it fails as in Redis.
  const replaceWithView = (showsMetatable = true): void => {
    lua.pushTable();
    lua.pushLibrary({ __newindex: refuseChange });
    lua.pushCopy(-3);
    lua.setField('__index');
    if (showsMetatable) {
      lua.pushTable();
      replaceWithView(false);
    } else lua.pushBoolean(false);
    lua.setField('__metatable');
    api.lua_setmetatable(state, -2);
    views.add(api.lua_topointer(state, -1));
    lua.replace(-2);
  };
  for (const name of LIBRARY_NAMES) {
    lua.pushField(name);
    replaceWithView();
    lua.setField(name);
  }

  lua.pushText('');
  api.lua_getmetatable(state, -1);
  lua.pushTable();
  lua.pushCopy(-4);
  lua.pushField('string');
  lua.replace(-2);
  lua.setField('__index');
  replaceWithView();
  lua.setField('__metatable');
  lua.pop(2);

  lua.pushLibrary({
    __index: (caller) =>
      caller.fail(`Script attempted to access nonexistent global variable '${caller.checkText(2)}'`),
  });
  api.lua_setmetatable(state, -2);
  lua.pushCopy(-1);
  replaceWithView();
  lua.pushCopy(-1);
  lua.replace(GLOBALS_INDEX);
  lua.setField('_G');
}
