/**
 * Finds the flags that no test is about. It goes by titles, such as "put --ttl sets the time to live", because a flag that a test only
 * uses for its preparation could be ignored without a failure. Titles are also known before any test runs, so the order does not matter.
 */
import { expect, type RunnerTask, test } from 'vitest';
import { commandsInProcess } from '../ui/cli/commands-in-process.js';

/**
 * Adds a test that fails unless each flag of these commands, global ones included, is in a title of this file that begins with the
 * command. A topic, such as `ring`, stands for all its commands.
 */
export function testFlagCoverage(names: readonly string[]): void {
  test.for(names)('every flag of %s has a test', async (name, { task }) => {
    const commands = (await commandsInProcess()).entries.filter((entry) => beginsWith(entry.name, name));
    expect(commands).not.toEqual([]);
    const titles = titlesIn(task.file);
    const untested = commands.flatMap((command) => {
      const own = titles.filter((title) => beginsWith(title, command.name));
      const named = new Set(own.join(' ').match(/--[\w-]+/g));
      return command.flags
        .filter(({ spellings }) => !spellings.some((spelling) => named.has(spelling)))
        .map((flag) => `${command.name} --${flag.name}`);
    });
    expect(untested, 'Add a test whose title begins with the command and names the flag').toEqual([]);
  });
}

function beginsWith(text: string, words: string): boolean {
  return `${text} `.startsWith(`${words} `);
}

function titlesIn(task: RunnerTask): readonly string[] {
  return task.type === 'suite' ? task.tasks.flatMap(titlesIn) : [task.name];
}
