/** Flags before the command, and the words of other tools. */
import { expect, test } from 'vitest';
import { nodeActionIn, unknownCommand } from '../../../src/ui/cli/command-not-found.js';
import { familiarCommands } from '../../../src/ui/cli/familiar-command.js';
import { FAMILIAR_WORDS } from '../../../src/ui/cli/familiar-words.js';
import { commandFirst } from '../../../src/ui/cli/flags/global-flags.js';
import { configInProcess } from './commands-in-process.js';

const { commands } = await configInProcess();
const known = commands.map(({ id }) => id);

test.each([
  ['-c x status', 'status -c x'],
  ['-cx --json --timeout 2s node kill n1', 'node kill n1 -cx --json --timeout 2s'],
  ['node --cluster=x kill n1', 'node kill n1 --cluster=x'],
  ['-c status status', 'status -c status'],
  ['-c x exec -- GET --json', 'exec -c x -- GET --json'],
  ['put -- --json -c', 'put -- --json -c'],
  ['-c x put k v --ttl 1s', 'put k v -c x --ttl 1s'],
  ['-c x help node kill', 'help node kill'],
  ['-c x --version', '--version -c x'],
  ['-c status', '-c status'],
])('%s is read as %s', (typed, meant) => {
  expect(commandFirst(typed.split(' ')).join(' ')).toBe(meant);
});

test.each([
  ['shell', 'Did you mean "conclave repl"?'],
  ['top', 'Did you mean "conclave dash"?'],
  ['stop -c x', 'Run: conclave down -c x\nOr:  conclave node stop NODES -c x'],
  ['shutdown n2', 'Run: conclave node stop n2'],
  ['start', 'Did you mean "conclave up"?'],
  ['keys user:*', "Run: conclave scan --match 'user:*'"],
  ['fault latency 50ms --to n1', 'Run: conclave fault delay 50ms --to n1'],
  ['ring user:1', 'Run: conclave ring lookup user:1'],
  ['undo', 'Run: conclave revisions\nOr:  conclave rewind POINT'],
  ['history cart:7', 'Run: conclave revisions cart:7'],
  ['get cart:7 --rev 12', 'Run: conclave get cart:7 --as-of 12'],
  ['ring shwo', 'Did you mean "conclave ring show"?'],
  ['endpoint status -w table', 'Did you mean "conclave status"?'],
  ['endpoint status --cluster -w table', 'Did you mean "conclave status"?'],
  ['config resetstat', 'Run: conclave exec CONFIG resetstat'],
  ['delete cluster --name big', 'Run: conclave down --cluster big --wipe'],
  ['set a 1', 'Run: conclave put a 1'],
  ['set lock me --if-absent --ttl 30s', 'Run: conclave put lock me --if-absent --ttl 30s'],
  ['start -d --nodes 5', 'Run: conclave up --nodes 5'],
  ['rm cluster staging', 'Run: conclave down --cluster staging --wipe'],
  ['rm cluster a b', 'Run: conclave down --cluster NAME'],
  ['remove member n2', 'Run: conclave node remove n2'],
  ['delete node 2', 'Run: conclave node remove NODES'],
  ['remove fault f1', 'Run: conclave fault heal f1'],
  ['rm user:1', 'Run: conclave del user:1'],
  ['-c status', 'List all commands: conclave --help'],
  ['set a 1 EX 5', 'Run: conclave exec SET a 1 EX 5'],
  ["hset h f it's$x", "Run: conclave exec HSET h f 'it'\\''s$x'"],
  ['lrange l 0 -1 -c x', 'Run: conclave exec -c x -- LRANGE l 0 -1'],
])('%s leads to the right command', (line, hint) => {
  expect(unknownCommand(line.split(' '), known).hint.slice(-hint.length)).toBe(hint);
});

test.each([
  ['kill leader', 'node:kill'],
  ['KILL n1,n2 --json', 'node:kill'],
  ['stop followers:3 -c x', 'node:stop'],
  ['start all', 'node:start'],
  ['restart all --rolling', 'node:restart'],
  ['pause n2', 'node:pause'],
  ['resume', 'node:resume'],
  ['stop', null],
  ['stop -c x', null],
  ['stop shop', null],
  ['start', null],
  ['start 5', null],
  ['start --engine paxos', null],
  ['remove n2', null],
])('in a shell, %s runs %s', (line, id) => {
  expect(nodeActionIn(line.split(' '))).toBe(id);
});

test('a flag that may name another cluster is not dropped from a command that stops one', () => {
  expect(familiarCommands(['destroy', '--context', 'big'])).toEqual([]);
});

test('every hint names a command and flags that exist, and only words that delete lead to --wipe', () => {
  for (const [typed, ...hints] of FAMILIAR_WORDS) {
    for (const hint of hints) {
      // These belong to oclif and its plugins.
      if (['--version', 'fault --help', 'autocomplete ...'].includes(hint)) continue;
      const words = hint.split(' ');
      const named = (id?: string) => commands.find((command) => command.id === id);
      const command = named(words.slice(0, 2).join(':')) ?? named(words[0]);
      expect(command, hint).toBeDefined();
      for (const flag of words.filter((word) => word.startsWith('--')))
        expect(command?.flags, hint).toHaveProperty(flag.slice(2));
      expect(words).not.toContain('--yes');
      if (words.includes('--wipe'))
        for (const spelling of typed.split(', ')) expect(spelling).toMatch(/delete|destroy|--volumes/);
    }
  }
});

test.each(['vadd', 'JSON.GET', 'memory doctor'])('the shell says that conclave lacks %s', (name) => {
  expect(unknownCommand([...name.split(' '), 'k'], known).message).toBe(
    `conclave does not support the Redis command "${name}".${name.includes('.') ? " It has none of the commands of Redis's modules." : ''}`,
  );
});
