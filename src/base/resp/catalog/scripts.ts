/**
 * Commands for Lua scripts. All count as writes, because on Raft only the leader runs scripts, and it answers once their
 * place in the log is committed.
 */
import { type CommandDescription, ON_ALL_NODES } from './description.js';
import { countedKeys } from './key-specification.js';
import type { ScriptTraits } from './traits.js';

const SCRIPT_FLAGS = ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'];

const RUNS_SCRIPT = {
  kind: 'write',
  effect: 'other',
  arity: -3,
  flags: [...SCRIPT_FLAGS, 'may_replicate'],
  keys: [countedKeys(2, 'RW access update')],
  group: 'scripting',
} as const;

const RUNS_READING_SCRIPT = {
  ...RUNS_SCRIPT,
  flags: SCRIPT_FLAGS,
  keys: [countedKeys(2, 'RO access')],
} as const;

export const scriptCommands = [
  {
    ...RUNS_SCRIPT,
    name: 'EVAL',
    script: { source: 'text', isReadOnly: false, textForm: 'EVAL', readOnlyForm: 'EVAL_RO' },
    syntax: 'script numkeys [key …] [argument …]',
    since: '2.6.0',
    summary: 'Runs a Lua script atomically',
  },
  {
    ...RUNS_SCRIPT,
    name: 'EVALSHA',
    script: { source: 'sha', isReadOnly: false, textForm: 'EVAL', readOnlyForm: 'EVALSHA_RO' },
    syntax: 'sha numkeys [key …] [argument …]',
    since: '2.6.0',
    summary: 'Runs a cached Lua script atomically',
  },
  {
    ...RUNS_READING_SCRIPT,
    name: 'EVALSHA_RO',
    script: { source: 'sha', isReadOnly: true, textForm: 'EVAL_RO', readOnlyForm: 'EVALSHA_RO' },
    syntax: 'sha numkeys [key …] [argument …]',
    since: '7.0.0',
    summary: 'Runs a cached Lua script that may only read',
  },
  {
    ...RUNS_READING_SCRIPT,
    name: 'EVAL_RO',
    script: { source: 'text', isReadOnly: true, textForm: 'EVAL_RO', readOnlyForm: 'EVAL_RO' },
    syntax: 'script numkeys [key …] [argument …]',
    since: '7.0.0',
    summary: 'Runs a Lua script that may only read',
  },
  {
    name: 'SCRIPT',
    kind: 'write',
    arity: -2,
    flags: [],
    subcommandDefaults: { flags: ['noscript'] },
    subcommands: {
      EXISTS: { arity: -3, tips: ['request_policy:all_shards', 'response_policy:agg_logical_and'] },
      FLUSH: { arity: -2, tips: ON_ALL_NODES },
      HELP: 2,
      KILL: {
        arity: 2,
        flags: ['noscript', 'allow_busy'],
        tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
      },
      LOAD: { arity: 3, flags: ['noscript', 'stale'], tips: ON_ALL_NODES },
    },
    syntax: 'LOAD|EXISTS|FLUSH|KILL [argument …]',
    group: 'scripting',
    since: '2.6.0',
    summary: 'Manages the cache of Lua scripts',
    effect: 'other',
  },
] as const satisfies readonly CommandDescription[];

const TRAITS: ReadonlyMap<string, ScriptTraits | undefined> = new Map(
  scriptCommands.map(({ name, script }: CommandDescription) => [name, script]),
);

/** Whether `name`, in upper case, runs a script or manages their cache. */
export function isScriptCommand(name: string): boolean {
  return TRAITS.has(name);
}

/** Undefined unless `name`, in upper case, runs a script. */
export function scriptTraits(name: string): ScriptTraits | undefined {
  return TRAITS.get(name);
}
