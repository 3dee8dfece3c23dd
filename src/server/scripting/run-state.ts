/** Everything that a script can change outside Lua. It is reset for each run, so that no script affects the next. */
import type { BinaryString, ErrorReply } from '../../base/resp/reply.js';
import type {
  AskNode,
  Invocation,
  MovingKeysOf,
  ScriptAborted,
  WithSightings,
} from '../store/commands/scripts/interpreter.js';
import { DEFAULT_JSON_SETTINGS, type JsonSettings } from './libraries/json-settings.js';

/** What scripts get from the process that runs them. */
export interface Surroundings {
  /** From 0 up to but not including 1. */
  random(): number;
  /** For `redis.log`. */
  log(level: 'debug' | 'info' | 'warn', message: BinaryString): void;
  readonly askNode?: AskNode;
  readonly withSightings?: WithSightings;
  readonly movingKeysOf?: MovingKeysOf;
  /** A command of `redis.call` or `redis.pcall` has got an error. */
  callFailed?(words: readonly BinaryString[], error: ErrorReply): void;
}

export class RunState {
  invocation: Invocation | null = null;
  /** In which protocol the script sees the replies to its commands. */
  protocol: 2 | 3 = 2;
  json: JsonSettings = DEFAULT_JSON_SETTINGS;
  /** Null until the script calls `math.randomseed`. */
  randomState: bigint | null = null;
  loggedLineCount = 0;
  jsonCopyCount = 0;
  /** A command has thrown this, so it is the outcome of the run whatever the script returns. */
  aborted: ScriptAborted | null = null;
  /** The script has changed something in Lua that outlasts it, so the interpreter must be replaced. */
  hasLeftTraces = false;

  constructor(readonly surroundings: Surroundings) {}

  reset(invocation: Invocation | null): void {
    this.invocation = invocation;
    this.protocol = 2;
    this.json = DEFAULT_JSON_SETTINGS;
    this.randomState = null;
    this.loggedLineCount = 0;
    this.jsonCopyCount = 0;
    this.aborted = null;
  }
}
