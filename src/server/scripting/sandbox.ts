/** A Lua state that compiles and runs scripts. After an exception it must not be used again. */
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import type { Invocation, ScriptAborted } from '../store/commands/scripts/interpreter.js';
import type { Deadline } from './deadline.js';
import { pushEnvironment } from './environment.js';
import { KEPT_MEMORY_BYTES_MAX } from './limits.js';
import { LuaType, REGISTRY_INDEX } from './machine/c-api.js';
import { meterInstructions } from './machine/instruction-meter.js';
import { Machine } from './machine/machine.js';
import { Stack } from './machine/stack.js';
import { asLine, ReplyReader } from './reply-from-lua.js';
import { RunState, type Surroundings } from './run-state.js';

/** What stays at the bottom of the stack. */
enum Slot {
  Globals = 1,
  ErrorHandler,
  KeysName,
  ArgumentsName,
}

/** In EVAL, the keys follow the script and their count. */
const FIRST_KEY_POSITION = 3;

export class Sandbox {
  private readonly lua: Stack;
  private readonly state: RunState;
  /** Where the running script has failed, such as `@user_script:1`. */
  private failedAt: string | null = null;

  constructor(surroundings: Surroundings, deadline: Deadline) {
    this.lua = new Stack(new Machine(deadline.noteCall));
    this.state = new RunState(surroundings);
    pushEnvironment(this.lua, this.state, deadline);
    this.lua.pushNative((lua) => this.notePlace(lua));
    this.lua.pushText('KEYS');
    this.lua.pushText('ARGV');
    meterInstructions(this.lua);
  }

  get isReusable(): boolean {
    return !this.state.hasLeftTraces && this.lua.machine.bytes.length <= KEPT_MEMORY_BYTES_MAX;
  }

  /** Returns a reference to the compiled function. */
  compile(text: BinaryString): number | ErrorReply {
    const { lua } = this;
    // The line break stays, so that errors count lines as the author does.
    if (lua.load(text.replace(/^#![^\n]*/, ''), '@user_script')) {
      return lua.api.luaL_ref(lua.state, REGISTRY_INDEX);
    }
    const message = asLine(lua.textAt(-1) ?? '');
    lua.pop();
    return new ErrorReply(`ERR Error compiling script (new function): ${message}`);
  }

  release(reference: number): void {
    this.lua.api.luaL_unref(this.lua.state, REGISTRY_INDEX, reference);
  }

  run(reference: number, name: string, invocation: Invocation): Reply | ScriptAborted {
    const { lua, state } = this;
    const { commandArguments, keyCount } = invocation;
    state.reset(invocation);
    this.failedAt = null;
    this.setList(Slot.KeysName, commandArguments, FIRST_KEY_POSITION, FIRST_KEY_POSITION + keyCount);
    this.setList(
      Slot.ArgumentsName,
      commandArguments,
      FIRST_KEY_POSITION + keyCount,
      commandArguments.length,
    );
    lua.pushItem(REGISTRY_INDEX, reference);
    const hasFailed = lua.api.lua_pcall(lua.state, 0, 1, Slot.ErrorHandler) !== 0;
    const reply =
      state.aborted ?? (hasFailed ? this.readError(name) : new ReplyReader(lua, state.protocol).pop(0));
    lua.top = Slot.ArgumentsName;
    state.reset(null);
    return reply;
  }

  private setList(name: Slot, texts: readonly BinaryString[], start: number, end: number): void {
    const { lua } = this;
    lua.pushCopy(name);
    lua.pushTable(end - start);
    for (let index = start; index < end; index += 1) {
      lua.pushText(texts[index] as BinaryString);
      lua.setItem(index - start + 1);
    }
    lua.api.lua_rawset(lua.state, Slot.Globals);
  }

  /** Lua calls this before it unwinds. An error of a native function counts as one of its caller. */
  private notePlace(lua: Stack): number {
    const level = lua.isOperatorAt(1) ? 2 : 1;
    const innermost = lua.placeAt(level);
    const place = innermost?.source === null ? lua.placeAt(level + 1) : innermost;
    this.failedAt = place && `${place.source ?? '=[C]'}:${place.line}`;
    return 1;
  }

  private readError(name: string): ErrorReply {
    const { lua } = this;
    const type = lua.typeAt(-1);
    let message: string;
    if (type === LuaType.Table) {
      lua.pushField('err');
      message = lua.textAt(-1) ?? 'ERR unknown error';
    } else if (type === LuaType.Boolean) message = `ERR ${lua.booleanAt(-1)}`;
    else message = `ERR ${lua.textAt(-1) ?? lua.typeNameAt(-1)}`;
    const place = this.failedAt === null ? '' : ` script: ${name}, on ${this.failedAt}.`;
    return new ErrorReply(asLine(message) + asLine(place), 'received');
  }
}
