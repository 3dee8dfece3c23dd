/** Notices when the run of a script stops being light, in the sense of `deadline.ts`. */
import { reportProgress } from '../../base/progress/work-meter.js';
import { DEBUG_RECORD, HookEvent, type Pointer } from './machine/c-api.js';
import type { Stack } from './machine/stack.js';

/** One instruction can copy megabytes, so only a few may pass between two looks at the deadline. */
const INSTRUCTIONS_PER_HOOK = 32;
/** Beyond this, the hook would cost more than the watchdog. */
const HOOK_CALLS_MAX = 100;

/** None of them takes longer than reading its arguments, except for commands, which report their progress. */
const LINEAR_FUNCTIONS = `return {
  assert, error, ipairs, (ipairs({})), next, pairs, (pairs({})), pcall, select, tonumber, tostring, type, unpack,
  math.abs, math.ceil, math.floor, math.fmod, math.max, math.min, math.pow,
  string.byte, string.len, string.lower, string.sub, string.upper,
  redis.call, redis.error_reply, redis.pcall, redis.replicate_commands, redis.setresp, redis.status_reply,
}`;

export class LightRuns {
  /** The pointers of C functions. That of a Lua function is 0. */
  private readonly allowed = new Set<number>([0]);
  private readonly hook: number;
  /** The option of `lua_getinfo` that pushes the function. */
  private readonly functionOption: Pointer;
  private callsLeft = 0;
  private exceeded: (() => void) | null = null;

  /** The globals must be in place. The error handler at `handlerIndex` of the stack is allowed too. */
  constructor(
    private readonly lua: Stack,
    handlerIndex: number,
  ) {
    const { api, machine, state } = lua;
    this.allowed.add(api.lua_tocfunction(state, handlerIndex));
    lua.load(LINEAR_FUNCTIONS, '=(linear functions)');
    api.lua_call(state, 0, 1);
    for (lua.pushNil(); lua.nextPair(); lua.pop()) this.allowed.add(api.lua_tocfunction(state, -1));
    lua.pop();
    this.functionOption = api.malloc(2);
    machine.bytes.write('f\0', this.functionOption, 'latin1');
    this.hook = machine.addHook((_, record) => this.observe(record));
  }

  /** Until `end`, `exceeded` is called before the script does anything that is not light. It is called once at most. */
  begin(exceeded: () => void): void {
    const { api, state } = this.lua;
    this.callsLeft = HOOK_CALLS_MAX;
    this.exceeded = exceeded;
    api.lua_sethook(state, this.hook, (1 << HookEvent.Call) | (1 << HookEvent.Count), INSTRUCTIONS_PER_HOOK);
  }

  end(): void {
    this.lua.api.lua_sethook(this.lua.state, 0, 0, 0);
  }

  /** A light run has no coroutines, so the event always concerns the main thread. */
  private observe(record: Pointer): void {
    reportProgress();
    this.callsLeft -= 1;
    if (this.callsLeft >= 0 && !this.callsOtherFunction(record)) return;
    this.end();
    this.exceeded?.();
  }

  private callsOtherFunction(record: Pointer): boolean {
    const { lua } = this;
    if (lua.machine.bytes[record + DEBUG_RECORD.event] !== HookEvent.Call) return false;
    lua.api.lua_getinfo(lua.state, this.functionOption, record);
    const called = lua.api.lua_tocfunction(lua.state, -1);
    lua.pop();
    return !this.allowed.has(called);
  }
}
