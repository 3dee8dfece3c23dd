/** The stack of one Lua thread, through which JavaScript exchanges values with Lua. Strings are binary. */

import { latin1Text } from '../../../base/bytes/latin1-text.js';
import { countBytes, countStep } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { type CApi, DEBUG_RECORD, LuaType, type Pointer } from './c-api.js';
import type { Machine } from './machine.js';

/** A function that Lua calls. It finds its arguments on the stack, and returns how many results it has pushed. */
export type Native = (lua: Stack) => number;

/** Stands in for a function of Lua's own. The original runs in the same frame, so its errors name the script's line. */
export type Override = (lua: Stack, original: Native) => number;

/** The functions and constants of a library. Null is the light userdata that cjson uses for it. */
export type Library = Readonly<Record<string, Native | number | string | null>>;

const SCRATCH_BYTES = 64 * 1024;
/** Up to this length, copying bytes one by one beats the call into the runtime. */
const SHORT_TEXT_BYTES_MAX = 48;
/** The first byte of precompiled code, which Lua does not verify. */
const BYTECODE_MARK = '\x1b';

export class Stack {
  readonly api: CApi;

  constructor(
    readonly machine: Machine,
    readonly state: Pointer = machine.api.luaL_newstate(),
    /** Holds bytes on their way into Lua. */
    private readonly scratch: Pointer = machine.api.malloc(SCRATCH_BYTES),
  ) {
    this.api = machine.api;
  }

  get top(): number {
    return this.api.lua_gettop(this.state);
  }

  set top(index: number) {
    this.api.lua_settop(this.state, index);
  }

  pop(count = 1): void {
    this.api.lua_settop(this.state, -count - 1);
  }

  /** Whether `count` more values fit. Only 20 do without asking. */
  reserve(count: number): boolean {
    return this.api.lua_checkstack(this.state, count) !== 0;
  }

  typeAt(index: number): LuaType {
    return this.api.lua_type(this.state, index);
  }

  isAbsent(index: number): boolean {
    return this.typeAt(index) <= LuaType.Nil;
  }

  typeNameAt(index: number): string {
    return this.machine.readCString(this.api.lua_typename(this.state, this.typeAt(index)));
  }

  numberAt(index: number): number {
    return this.api.lua_tonumber(this.state, index);
  }

  booleanAt(index: number): boolean {
    return this.api.lua_toboolean(this.state, index) !== 0;
  }

  /** The bytes of a string, or the items of a table. */
  lengthAt(index: number): number {
    return this.api.lua_objlen(this.state, index);
  }

  /** Where the bytes of a string are. A number becomes a string in place; anything else gives 0. */
  bytesAt(index: number): Pointer {
    return this.api.lua_tolstring(this.state, index, 0);
  }

  /** Null unless the value is a string or a number. */
  textAt(index: number): BinaryString | null {
    const start = this.bytesAt(index);
    if (start === 0) return null;
    const length = this.lengthAt(index);
    countBytes(length);
    return latin1Text(this.machine.bytes, start, start + length);
  }

  checkNumber(position: number): number {
    return this.api.luaL_checknumber(this.state, position);
  }

  checkInteger(position: number, fallback?: number): number {
    return fallback !== undefined && this.isAbsent(position)
      ? fallback
      : Math.trunc(this.checkNumber(position));
  }

  checkBytes(position: number): Pointer {
    return this.api.luaL_checklstring(this.state, position, 0);
  }

  checkText(position: number): BinaryString {
    this.checkBytes(position);
    return this.textAt(position) as BinaryString;
  }

  pushNil(): void {
    this.api.lua_pushnil(this.state);
  }

  pushNumber(value: number): void {
    this.api.lua_pushnumber(this.state, value);
  }

  pushBoolean(value: boolean): void {
    this.api.lua_pushboolean(this.state, value ? 1 : 0);
  }

  pushCopy(index: number): void {
    this.api.lua_pushvalue(this.state, index);
  }

  pushTable(itemCount = 0, fieldCount = 0): void {
    this.api.lua_createtable(this.state, itemCount, fieldCount);
  }

  /** Bytes that are in the machine's memory already. */
  pushRange(start: Pointer, length: number): void {
    this.api.lua_pushlstring(this.state, start, length);
  }

  pushText(text: BinaryString | Uint8Array): void {
    const { length } = text;
    const start = length <= SCRATCH_BYTES ? this.scratch : this.api.malloc(length);
    const { bytes } = this.machine;
    if (typeof text !== 'string') bytes.set(text, start);
    else if (length > SHORT_TEXT_BYTES_MAX) bytes.write(text, start, length, 'latin1');
    else for (let at = 0; at < length; at += 1) bytes[start + at] = text.charCodeAt(at);
    this.pushRange(start, length);
    if (start !== this.scratch) this.api.free(start);
  }

  /** Returns the pointer by which C calls the function. */
  addNative(native: Native): number {
    const { machine, scratch } = this;
    return machine.addFunction((state) => {
      machine.onCall();
      return native(state === this.state ? this : new Stack(machine, state, scratch));
    });
  }

  /** Like `addNative`, for a function that does what an operator would do in its caller's frame. */
  addOperator(native: Native): number {
    const pointer = this.addNative(native);
    this.machine.operators.add(pointer);
    return pointer;
  }

  /** Whether a running function is from `addOperator`. Levels count as in `placeAt`. */
  isOperatorAt(level: number): boolean {
    const { api, machine, state, scratch } = this;
    if (api.lua_getstack(state, level, scratch) === 0) return false;
    machine.bytes.write('f\0', scratch + DEBUG_RECORD.bytes, 'latin1');
    api.lua_getinfo(state, scratch + DEBUG_RECORD.bytes, scratch);
    const pointer = api.lua_tocfunction(state, -1);
    this.pop();
    return machine.operators.has(pointer);
  }

  pushNative(native: Native): void {
    this.api.lua_pushcclosure(this.state, this.addNative(native), 0);
  }

  pushLibrary(library: Library): void {
    this.pushTable();
    for (const [name, value] of Object.entries(library)) {
      if (typeof value === 'function') this.pushNative(value);
      else if (typeof value === 'number') this.pushNumber(value);
      else if (typeof value === 'string') this.pushText(value);
      else this.api.lua_pushlightuserdata(this.state, 0);
      this.setField(name);
    }
  }

  /** Pushes a field of the table on top, and returns its type. Like all access to tables here, it ignores metatables. */
  pushField(name: string): LuaType {
    this.pushText(name);
    this.api.lua_rawget(this.state, -2);
    return this.typeAt(-1);
  }

  pushItem(tableIndex: number, position: number): void {
    this.api.lua_rawgeti(this.state, tableIndex, position);
  }

  /** Pops a value into the table below it. */
  setField(name: string): void {
    this.pushText(name);
    this.api.lua_insert(this.state, -2);
    this.setPair();
  }

  /** Pops a value into the table below it. */
  setItem(position: number): void {
    countStep();
    this.api.lua_rawseti(this.state, -2, position);
  }

  /** Pops a key and a value into the table below them. */
  setPair(): void {
    countStep();
    this.api.lua_rawset(this.state, -3);
  }

  /** Replaces the key on top with the next key and value of the table below it. After the last, it only pops the key. */
  nextPair(): boolean {
    countStep();
    return this.api.lua_next(this.state, -2) !== 0;
  }

  /** Pops a value into another place. */
  replace(index: number): void {
    this.api.lua_replace(this.state, index);
  }

  /** Pushes the function that the source text defines, or else the error. Precompiled code is a syntax error. */
  load(source: BinaryString, chunkName: BinaryString): boolean {
    this.pushText(source.startsWith(BYTECODE_MARK) ? ` ${source}` : source);
    this.pushText(chunkName);
    const status = this.machine.load(this.state, this.bytesAt(-2), this.lengthAt(-2), this.bytesAt(-1));
    this.replace(-3);
    this.pop();
    return status === 0;
  }

  /** The place in a function that is running, 0 being the innermost. The source of a native function is null. */
  placeAt(level: number): { readonly source: string | null; readonly line: number } | null {
    const { api, machine, state, scratch } = this;
    if (api.lua_getstack(state, level, scratch) === 0) return null;
    machine.bytes.write('Sl\0', scratch + DEBUG_RECORD.bytes, 'latin1');
    api.lua_getinfo(state, scratch + DEBUG_RECORD.bytes, scratch);
    const textOf = (offset: number): string =>
      machine.readCString(machine.bytes.readUInt32LE(scratch + offset));
    return {
      source: textOf(DEBUG_RECORD.what) === 'C' ? null : textOf(DEBUG_RECORD.source),
      line: machine.bytes.readInt32LE(scratch + DEBUG_RECORD.currentLine),
    };
  }

  /** Raises the value on top as a Lua error. */
  raise(): never {
    return this.api.lua_error(this.state);
  }

  /** Raises a message that begins with the caller's line. */
  fail(message: BinaryString): never {
    this.top = 0;
    this.api.luaL_where(this.state, 1);
    this.pushText(message);
    this.api.lua_concat(this.state, 2);
    return this.raise();
  }

  failArgument(position: number, message: BinaryString): never {
    this.top = 0;
    this.pushText(message);
    return this.api.luaL_argerror(this.state, position, this.bytesAt(-1));
  }
}
