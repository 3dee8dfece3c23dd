/** The exports of Lua 5.1 as WebAssembly that this module uses. Their names and meanings are those of Lua's manual. */

/** An address in the memory of the machine. */
export type Pointer = number;

/** Takes a `lua_State`, and returns how many results it has pushed. */
export type CFunction = (state: Pointer) => number;

/** Takes a `lua_State` and a `lua_Debug`. */
export type Hook = (state: Pointer, record: Pointer) => void;

/** Takes a `lua_State`, unused data, and where to store a length. Returns the next piece of a source text, which has that length. */
export type Reader = (state: Pointer, data: Pointer, length: Pointer) => Pointer;

/** With this mask, `lua_sethook` calls the hook after a number of instructions. */
export const COUNT_HOOK_MASK = 8;

/** The size of a `luaL_Buffer`: three fields, and `BUFSIZ` bytes. */
export const BUFFER_RECORD_BYTES: number = 12 + 1024;

export enum LuaType {
  None = -1,
  Nil,
  Boolean,
  LightUserdata,
  Number,
  String,
  Table,
  Function,
}

export const REGISTRY_INDEX = -10000;
export const GLOBALS_INDEX = -10002;

/** The index of an upvalue of the running C function. The first has the number 1. */
export const upvalueIndex = (number: number): number => GLOBALS_INDEX - number;

/** Where the fields of `lua_Debug` are, with pointers of 32 bits. */
export const DEBUG_RECORD = { what: 12, source: 16, currentLine: 20, bytes: 128 } as const;

export interface CApi {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly __indirect_function_table: {
    get(index: number): (...values: number[]) => number;
    set(index: number, value: unknown): void;
    grow(count: number): number;
  };
  __wasm_call_ctors(): void;
  emscripten_stack_init(): void;
  stackSave(): Pointer;
  stackAlloc(bytes: number): Pointer;
  stackRestore(pointer: Pointer): void;
  setThrew(threw: number, value: number): void;
  malloc(bytes: number): Pointer;
  free(pointer: Pointer): void;

  luaL_newstate(): Pointer;
  luaopen_base: CFunction;
  luaopen_table: CFunction;
  luaopen_string: CFunction;
  luaopen_math: CFunction;

  lua_gettop(state: Pointer): number;
  lua_settop(state: Pointer, index: number): void;
  lua_checkstack(state: Pointer, count: number): number;
  lua_pushvalue(state: Pointer, index: number): void;
  lua_insert(state: Pointer, index: number): void;
  lua_replace(state: Pointer, index: number): void;

  lua_type(state: Pointer, index: number): LuaType;
  lua_typename(state: Pointer, type: LuaType): Pointer;
  lua_isnumber(state: Pointer, index: number): number;
  lua_iscfunction(state: Pointer, index: number): number;
  lua_tonumber(state: Pointer, index: number): number;
  lua_toboolean(state: Pointer, index: number): number;
  lua_tolstring(state: Pointer, index: number, length: Pointer): Pointer;
  lua_tocfunction(state: Pointer, index: number): number;
  lua_touserdata(state: Pointer, index: number): Pointer;
  lua_topointer(state: Pointer, index: number): Pointer;
  lua_lessthan(state: Pointer, left: number, right: number): number;
  lua_objlen(state: Pointer, index: number): number;

  lua_pushnil(state: Pointer): void;
  lua_pushnumber(state: Pointer, value: number): void;
  lua_pushboolean(state: Pointer, value: number): void;
  lua_pushlstring(state: Pointer, bytes: Pointer, length: number): void;
  lua_pushlightuserdata(state: Pointer, pointer: Pointer): void;
  lua_pushcclosure(state: Pointer, cFunction: number, upvalueCount: number): void;

  lua_createtable(state: Pointer, itemCount: number, fieldCount: number): void;
  lua_newuserdata(state: Pointer, bytes: number): Pointer;
  lua_gettable(state: Pointer, index: number): void;
  lua_rawget(state: Pointer, index: number): void;
  lua_rawgeti(state: Pointer, index: number, position: number): void;
  lua_rawset(state: Pointer, index: number): void;
  lua_rawseti(state: Pointer, index: number, position: number): void;
  lua_next(state: Pointer, index: number): number;
  lua_getmetatable(state: Pointer, index: number): number;
  lua_setmetatable(state: Pointer, index: number): number;
  luaL_ref(state: Pointer, index: number): number;
  luaL_unref(state: Pointer, index: number, reference: number): void;

  luaL_buffinit(state: Pointer, buffer: Pointer): void;
  luaL_addlstring(buffer: Pointer, bytes: Pointer, length: number): void;
  luaL_addvalue(buffer: Pointer): void;
  luaL_pushresult(buffer: Pointer): void;

  lua_load(state: Pointer, reader: number, data: Pointer, name: Pointer): number;
  lua_call(state: Pointer, argumentCount: number, resultCount: number): void;
  lua_pcall(state: Pointer, argumentCount: number, resultCount: number, handlerIndex: number): number;
  lua_concat(state: Pointer, count: number): void;
  lua_error(state: Pointer): never;
  luaL_where(state: Pointer, level: number): void;
  luaL_argerror(state: Pointer, position: number, message: Pointer): never;
  luaL_checknumber(state: Pointer, position: number): number;
  luaL_checklstring(state: Pointer, position: number, length: Pointer): Pointer;
  luaL_checktype(state: Pointer, position: number, type: LuaType): void;
  lua_sethook(state: Pointer, hook: number, mask: number, count: number): number;
  lua_gethookcount(state: Pointer): number;
  lua_getstack(state: Pointer, level: number, record: Pointer): number;
  lua_getinfo(state: Pointer, what: Pointer, record: Pointer): number;
}
