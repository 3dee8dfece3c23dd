/** Resolves the words after "--" to the command to be traced. */
import { describe, expect, it } from 'vitest';
import type { CommandEntry } from '../../../../src/ui/cli/command-entry.js';
import type { CommandTable } from '../../../../src/ui/cli/command-table.js';
import { innerCommand } from '../../../../src/ui/cli/trace/inner-command.js';

const entry = (name: string, ...flags: string[]): CommandEntry => ({
  name,
  summary: '',
  arguments: [],
  flags: flags.map((flag) => ({ name: flag, spellings: [`--${flag}`], valueName: null, choices: [] })),
});
const table: CommandTable = {
  entries: [entry('exec', 'at'), entry('put', 'at', 'ttl'), entry('status'), entry('trace', 'at')],
  standalone: ['dash'],
  run: () => Promise.reject(new Error('unexpected call of run')),
  help: () => Promise.reject(new Error('unexpected call of help')),
};

const resolve = (...words: string[]) =>
  innerCommand(words, ['--at', 'n1'], table, (word) => word.toUpperCase() === 'SET');

describe('the words to be traced', () => {
  it('resolve to a conclave command if written in lowercase, with its own flags', () => {
    expect(resolve('put', 'k', 'v', '--ttl', '1s')).toEqual({
      name: 'put',
      argv: ['--at', 'n1', 'k', 'v', '--ttl', '1s'],
    });
  });

  it.each([['PUT'], ['SET'], ['set'], ['--help']])('%s is sent to a node unchanged', (first) => {
    expect(resolve(first, 'k')).toEqual({ name: 'exec', argv: ['--at', 'n1', '--', first, 'k'] });
  });

  it('with a typo produce a suggestion', () => {
    expect(() => resolve('putt', 'k')).toThrow(
      expect.objectContaining({ code: 'UNKNOWN_COMMAND', hint: 'Did you mean "put"?' }),
    );
    // No similar command exists here, but a node may support it.
    expect(resolve('frobnicate', 'k')).toEqual({
      name: 'exec',
      argv: ['--at', 'n1', '--', 'frobnicate', 'k'],
    });
  });

  it.each(['status', 'dash', 'trace'])('%s is rejected: it sends no request to a single node', (first) => {
    expect(() => resolve(first)).toThrow(
      expect.objectContaining({ code: 'NOT_TRACEABLE', hint: expect.stringContaining('exec, put, or') }),
    );
  });
});
