/**
 * Commands for Lua scripts. All count as writes, because on Raft only the leader runs scripts, and it answers once their
 * place in the log is committed.
 */
import { APPLICATIONS_VERSION, type CommandDescription, countedKeys } from './description.js';

const RUNS_SCRIPT = {
  kind: 'write',
  arity: -3,
  flags: ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys', 'movablekeys'],
  movableKeys: countedKeys(2),
  group: 'scripting',
  categories: ['scripting'],
  clusterVersion: APPLICATIONS_VERSION,
} as const;

export const scriptCommands = [
  {
    ...RUNS_SCRIPT,
    name: 'EVAL',
    syntax: 'script numkeys [key …] [argument …]',
    since: '2.6.0',
    summary: 'Runs a Lua script atomically',
  },
  {
    ...RUNS_SCRIPT,
    name: 'EVALSHA',
    syntax: 'sha numkeys [key …] [argument …]',
    since: '2.6.0',
    summary: 'Runs a cached Lua script atomically',
  },
  {
    ...RUNS_SCRIPT,
    name: 'EVALSHA_RO',
    syntax: 'sha numkeys [key …] [argument …]',
    since: '7.0.0',
    summary: 'Runs a cached Lua script that may only read',
  },
  {
    ...RUNS_SCRIPT,
    name: 'EVAL_RO',
    syntax: 'script numkeys [key …] [argument …]',
    since: '7.0.0',
    summary: 'Runs a Lua script that may only read',
  },
  {
    name: 'SCRIPT',
    kind: 'write',
    arity: -2,
    flags: [],
    subcommands: { EXISTS: -3, FLUSH: -2, HELP: 2, KILL: 2, LOAD: 3 },
    syntax: 'LOAD|EXISTS|FLUSH|KILL [argument …]',
    group: 'scripting',
    categories: [],
    since: '2.6.0',
    clusterVersion: APPLICATIONS_VERSION,
    summary: 'Manages the cache of Lua scripts',
  },
] as const satisfies readonly CommandDescription[];

const NAMES: ReadonlySet<string> = new Set(scriptCommands.map(({ name }) => name));

/** `name` is in upper case. */
export function isScriptCommand(name: string): boolean {
  return NAMES.has(name);
}
