/**
 * One instance of Lua 5.1 as WebAssembly. Only the binary of wasmoon-lua5.1 is used: its JavaScript loads asynchronously, is
 * not binary-safe, and offers files. Here the binary gets memory and `longjmp`, and nothing else.
 *
 * An exception of JavaScript passes every `pcall`, and leaves the machine in a state that must not be used again.
 *
 * The binary is not patched. Lua 5.1 looks up each new string by an even sample of fewer than 32 of its bytes, and compares it with all strings
 * that have the same sample. So a script that holds many long strings which differ in only a few bytes takes quadratic time, whether they
 * come from a command, from ARGV, from a decoder or from the script itself. docs/internals/decisions.md says why that is accepted.
 */
import { readFileSync } from 'node:fs';
import { countBytes, reportProgress } from '../../../base/progress/work-meter.js';
import { builtFile } from '../../../base/system/built-file.js';
import { interpreterFailed, MEMORY_BYTES_MAX, outOfMemory } from '../limits.js';
import type { CApi, CFunction, Hook, Pointer, Reader } from './c-api.js';

/** The compiler knows WebAssembly only together with the types of browsers. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { readonly exports: unknown };
  RuntimeError: ErrorConstructor;
};

const PAGE_BYTES = 64 * 1024;
const GROWTH_BYTES_MIN = 4 * 1024 * 1024;
const LARGE_COPY_BYTES_MIN = 256 * 1024;
const SOURCE_PIECE_BYTES = 256;

/** Thrown for the `longjmp` with which Lua raises an error. */
const LONG_JUMP = Symbol('longjmp');

/** A table of functions accepts only those of WebAssembly. This module imports `e.f` of type (i32) -> i32, and exports it as `f`. */
const ADAPTER_HEX = '0061736d01000000 01060160017f017f 020701016501660000 07050101660000';
/** The same for the type (i32, i32) -> (). */
const HOOK_ADAPTER_HEX = '0061736d01000000 01060160027f7f00 020701016501660000 07050101660000';
/** The same for the type (i32, i32, i32) -> i32. */
const READER_ADAPTER_HEX = '0061736d01000000 01080160037f7f7f017f 020701016501660000 07050101660000';

let modules: Readonly<Record<'lua' | 'adapter' | 'hookAdapter' | 'readerAdapter', object>> | undefined;

function compiledModules(): NonNullable<typeof modules> {
  const fromHex = (hex: string): object =>
    new WebAssembly.Module(Buffer.from(hex.replaceAll(' ', ''), 'hex'));
  modules ??= {
    lua: new WebAssembly.Module(readFileSync(builtFile('node', 'liblua5.1.wasm'))),
    adapter: fromHex(ADAPTER_HEX),
    hookAdapter: fromHex(HOOK_ADAPTER_HEX),
    readerAdapter: fromHex(READER_ADAPTER_HEX),
  };
  return modules;
}

export function isTrap(error: unknown): error is Error {
  return error instanceof WebAssembly.RuntimeError;
}

export class Machine {
  readonly api: CApi;
  /** All memory. Whatever allocates may replace this view. */
  bytes: Buffer;
  /** The same memory as pointers, by a quarter of their address. */
  pointers: Int32Array;
  /** Lua has copied many bytes, as it does when it creates a long string. */
  onLargeCopy: () => void = () => undefined;
  /** See `Stack.addOperator`. */
  readonly operators = new Set<number>();
  private readonly modules = compiledModules();
  /** By pointer. Getting a function from the table takes longer than a small `pcall`. */
  private readonly protectedFunctions: ((first: number, second: number) => void)[] = [];
  private readonly sourceReader: number;
  /** The part of a source text that the compiler has yet to read. */
  private source: { next: Pointer; readonly end: Pointer } = { next: 0, end: 0 };

  /** `onCall` runs whenever Lua calls a native function. */
  constructor(readonly onCall: () => void) {
    const imports = this.imports();
    const instance = new WebAssembly.Instance(this.modules.lua, {
      env: imports,
      wasi_snapshot_preview1: imports,
    });
    this.api = instance.exports as CApi;
    this.bytes = Buffer.from(this.api.memory.buffer);
    this.pointers = new Int32Array(this.api.memory.buffer);
    this.api.emscripten_stack_init();
    this.api.__wasm_call_ctors();
    this.sourceReader = this.addToTable(this.modules.readerAdapter, this.readSource);
  }

  /** Like `luaL_loadbuffer`, with reports of progress: the time to compile some expressions grows with the square of their length. */
  load(state: Pointer, start: Pointer, length: number, name: Pointer): number {
    this.source = { next: start, end: start + length };
    return this.api.lua_load(state, this.sourceReader, 0, name);
  }

  /** Returns the pointer by which C calls the function. */
  addFunction(cFunction: CFunction): number {
    return this.addToTable(this.modules.adapter, cFunction);
  }

  /** Like `addFunction`, for `lua_sethook`. */
  addHook(hook: Hook): number {
    return this.addToTable(this.modules.hookAdapter, hook);
  }

  /** A string that ends with a zero byte. */
  readCString(pointer: Pointer): string {
    return this.bytes.toString('latin1', pointer, this.bytes.indexOf(0, pointer));
  }

  private readonly readSource: Reader = (_state, _data, length) => {
    const { next, end } = this.source;
    reportProgress();
    this.source.next = Math.min(end, next + SOURCE_PIECE_BYTES);
    this.bytes.writeUInt32LE(this.source.next - next, length);
    return next;
  };

  private addToTable(adapter: object, f: CFunction | Hook | Reader): number {
    const { exports } = new WebAssembly.Instance(adapter, { e: { f } });
    const table = this.api.__indirect_function_table;
    const index = table.grow(1);
    table.set(index, (exports as { f: unknown }).f);
    return index;
  }

  private imports(): object {
    const offered: Record<string, unknown> = {
      invoke_vii: (index: number, first: number, second: number) => this.catchLongJump(index, first, second),
      _emscripten_throw_longjmp: () => {
        throw LONG_JUMP;
      },
      emscripten_memcpy_js: (target: Pointer, source: Pointer, length: number) => {
        this.bytes.copyWithin(target, source, source + length);
        countBytes(length);
        if (length >= LARGE_COPY_BYTES_MIN) this.onLargeCopy();
      },
      // The C library asks for the environment when it starts. It is empty.
      environ_sizes_get: (count: Pointer, size: Pointer) => {
        this.bytes.writeUInt32LE(0, count);
        this.bytes.writeUInt32LE(0, size);
        return 0;
      },
      environ_get: () => 0,
      emscripten_resize_heap: (wantedBytes: number) => this.grow(wantedBytes >>> 0),
    };
    const refuse = (name: string) => () => {
      throw interpreterFailed(`it called ${name}`);
    };
    return new Proxy(offered, { get: (_, name: string) => offered[name] ?? refuse(name) });
  }

  /** Emscripten's convention for a call below `setjmp`. */
  private catchLongJump(index: number, first: number, second: number): void {
    const { api } = this;
    const stack = api.stackSave();
    try {
      this.protectedFunctions[index] ??= api.__indirect_function_table.get(index);
      this.protectedFunctions[index](first, second);
    } catch (error) {
      if (error !== LONG_JUMP) throw error;
      api.stackRestore(stack);
      api.setThrew(1, 0);
    }
  }

  /** A failed allocation would be an error that `pcall` catches, so the limit is an exception. */
  private grow(wantedBytes: number): number {
    if (wantedBytes > MEMORY_BYTES_MAX) throw outOfMemory();
    reportProgress();
    const { length } = this.bytes;
    const target = Math.min(
      MEMORY_BYTES_MAX,
      Math.max(wantedBytes, length + GROWTH_BYTES_MIN, 1.25 * length),
    );
    this.api.memory.grow(Math.ceil((target - length) / PAGE_BYTES));
    this.bytes = Buffer.from(this.api.memory.buffer);
    this.pointers = new Int32Array(this.api.memory.buffer);
    return 1;
  }
}
