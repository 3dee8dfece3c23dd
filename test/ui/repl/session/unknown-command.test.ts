/** Errors for commands that a node does not support. */
import { expect, it } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import { COMMAND_NAMES } from '../../../../src/base/resp/catalog/catalog.js';
import { MISSING_COMMANDS } from '../../../../src/base/resp/catalog/missing-commands.js';
import {
  explainOtherCommand,
  explainUnknownCommand,
} from '../../../../src/ui/repl/session/unknown-command.js';
import { Verbs } from '../../../../src/ui/repl/session/verbs.js';
import { openTestSession } from '../open-test-session.js';

const rejected = new UserError('REFUSED', "The cluster rejected the command: unknown command 'x'");
const explain = (name: string): unknown =>
  explainUnknownCommand(rejected, [name, 'key'], new Verbs({ entries: [], standalone: [] }));

it.each(['FCALL', 'fcall', 'RESTORE', 'dump'])('%s is not mistaken for a typo', (name) => {
  expect(explain(name)).toMatchObject({
    code: 'UNKNOWN_COMMAND',
    message: `conclave does not support the Redis command "${name}".`,
    hint: 'List all commands with: help',
  });
});

it('says that it lacks the newer commands of Redis and those of its modules, wherever one is named', async () => {
  const { ask } = await openTestSession();
  for (const name of [
    'XDELEX',
    'xackdel',
    'vsim',
    'BF.ADD',
    'json.set',
    'CLUSTER SLOT-STATS',
    'function load',
  ]) {
    for (const line of [name, `exec ${name} k`, `help ${name}`])
      expect(await ask(line), line).toContain(`conclave does not support the Redis command "${name}".`);
    expect(await ask(`fault command ${name.replace(' ', '|')} lose-reply`)).toContain(
      `conclave does not support the Redis command "${name.toUpperCase()}".`,
    );
  }
});

it('suggests no other command for a typo of one that it lacks', () => {
  expect(explain('XDELEXX')).toMatchObject({ hint: 'List all commands with: help' });
  expect(explainOtherCommand(rejected, ['XDELEXX'])).toBe(rejected);
});

it('suggests a similar command for a typo', () => {
  expect(explain('GTE')).toMatchObject({ hint: 'Did you mean "GET"?' });
  const { message } = rejected;
  expect(explainOtherCommand(rejected, ['GTE'])).toMatchObject({ message, hint: 'Did you mean "GET"?' });
  expect(explainOtherCommand(rejected, ['nothing-like-it'])).toBe(rejected);
});

it('conclave supports none of the listed commands', () => {
  expect(COMMAND_NAMES.filter((name) => MISSING_COMMANDS.includes(name))).toEqual([]);
});

it('recognises an unknown command by its name, not by the text of the error', () => {
  const verbs = new Verbs({ entries: [], standalone: [] });
  const otherText = new UserError('REFUSED', 'The cluster rejected the command: what is that?');
  expect(explainUnknownCommand(otherText, ['GTE', 'key'], verbs)).toMatchObject({
    code: 'UNKNOWN_COMMAND',
  });
  const knownCommand = new UserError(
    'REFUSED',
    'The cluster rejected the command: the key "unknown command" is too long',
  );
  expect(explainUnknownCommand(knownCommand, ['get', 'key'], verbs)).toBe(knownCommand);
  const lost = new UserError('NO_QUORUM', 'no majority');
  expect(explainUnknownCommand(lost, ['GTE', 'key'], verbs)).toBe(lost);
});
