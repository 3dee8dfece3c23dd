/** Builds a long string in Lua's memory, where it counts against the limit of a script, and where an error leaves nothing to clean up. */
import { BUFFER_RECORD_BYTES, type Pointer } from './c-api.js';
import type { Stack } from './stack.js';

/** Its pieces wait on Lua's stack. So between two of its calls, the caller must pop whatever it has pushed. */
export class TextBuilder {
  /** After an error, the machine restores the stack of C by itself. */
  private readonly cStack: Pointer;
  private readonly buffer: Pointer;

  constructor(private readonly lua: Stack) {
    const { api } = lua;
    this.cStack = api.stackSave();
    this.buffer = api.stackAlloc(BUFFER_RECORD_BYTES);
    api.luaL_buffinit(lua.state, this.buffer);
  }

  addRange(start: Pointer, end: Pointer): void {
    if (start < end) this.lua.api.luaL_addlstring(this.buffer, start, end - start);
  }

  /** Pops a string or a number. */
  addValue(): void {
    this.lua.api.luaL_addvalue(this.buffer);
  }

  /** Pushes the string. The builder must not be used again. */
  finish(): void {
    this.lua.api.luaL_pushresult(this.buffer);
    this.lua.api.stackRestore(this.cStack);
  }
}
