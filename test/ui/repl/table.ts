/** A small table of commands with every combination of arguments and flags that the REPL handles. */
import type { CommandEntry, CommandFlag } from '../../../src/ui/cli/command-entry.js';
import { Verbs } from '../../../src/ui/repl/session/verbs.js';

const flag = (
  name: string,
  valueName: string | null = null,
  choices: readonly string[] = [],
): CommandFlag => ({
  name,
  spellings: name === 'follow' ? ['--follow', '-f'] : [`--${name}`],
  valueName,
  choices,
});

const GLOBAL = [flag('cluster', 'NAME'), flag('json'), flag('timeout', 'TIME')];
const AT = flag('at', 'NODE');

function entry(name: string, args: readonly string[], flags: readonly CommandFlag[] = []): CommandEntry {
  return {
    name,
    summary: `Does ${name}.`,
    arguments: args.map((each) => ({
      name: each.replace(/[?*]/g, ''),
      isRequired: !each.includes('?'),
      isMultiple: each.includes('*'),
    })),
    flags: [...GLOBAL, ...flags],
  };
}

export const verbs = new Verbs({
  entries: [
    entry('config get', ['setting']),
    entry('config set', ['setting', 'value']),
    entry('del', ['keys*'], [AT]),
    entry('exec', ['command*'], [AT]),
    entry('get', ['key'], [AT, flag('consistency', 'LEVEL', ['linearizable', 'stale'])]),
    entry('leader show', []),
    entry('leader transfer', ['node']),
    entry('lock', ['name', 'command?*'], [AT, flag('ttl', 'TIME')]),
    entry('logs', ['nodes?*'], [flag('follow')]),
    entry('move', [], [flag('from', 'CLUSTER'), flag('to', 'CLUSTER')]),
    entry('node kill', ['selector']),
    entry('node start', ['selector']),
    entry('put', ['key', 'value'], [AT, flag('ttl', 'TIME'), flag('if-absent')]),
    entry('recover', [], [flag('from', 'NODE')]),
    entry('ring show', []),
    entry('sim', [], [flag('seed', 'SEED')]),
    entry('sim bugs', []),
    entry('status', [], [flag('watch')]),
    entry('wait', [], [flag('for', 'CONDITION')]),
    entry('watch', ['key?', 'command?*'], [AT, flag('prefix', 'TEXT')]),
  ],
  standalone: ['demo'],
});
