/** The command line of the dashboard, for a program that knows only the requests of lin-kv. */
import { once } from 'node:events';
import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { errorMessage, UserError, usageError } from '../../../base/errors/user-error.js';
import { parseWhole } from '../../../base/text/duration.js';
import type { LabRun } from '../../../verify/lab/lab-run.js';
import type { CommandLine } from '../../dashboard/command-line.js';
import type { Completion } from '../../repl/prompt/candidates.js';
import { get, put, servingNode } from './requests.js';

const COMMANDS = ['get', 'help', 'put', 'quit'] as const;
const USAGES = { get: 'get KEY [--at NODE]', put: 'put KEY VALUE [--at NODE]' } as const;
const HELP = `${USAGES.put}\n${USAGES.get}\nKeys and values are whole numbers. Without --at, the leader is asked.`;
/** It fits the integers of every language. */
const NUMBER_MAX = 2 ** 31 - 1;

export class LabCommands implements CommandLine {
  readonly names = COMMANDS;
  readonly example = 'put 1 42';

  constructor(private readonly lab: LabRun) {}

  async run(line: string, { signal, sink }: Parameters<CommandLine['run']>[1]): Promise<{ leaves: boolean }> {
    const [word = '', ...words] = line.trim().split(/\s+|(?<=--at)=/);
    if (word === '') return { leaves: false };
    try {
      const command = parseChoice(word.toLowerCase(), COMMANDS, 'UNKNOWN_COMMAND');
      if (command === 'quit') return { leaves: true };
      const answer = command === 'help' ? HELP : this.ask(command, words);
      sink.write(`${await Promise.race([answer, once(signal, 'abort').then(() => 'Interrupted.')])}\n`);
    } catch (error) {
      const hint = error instanceof UserError && error.hint ? ` ${error.hint}` : '';
      sink.writeMessage(`${errorMessage(error)}${hint}\n`);
    }
    return { leaves: false };
  }

  async complete(line: string, cursor: number): Promise<Completion> {
    return { start: 0, candidates: COMMANDS.filter((command) => command.startsWith(line.slice(0, cursor))) };
  }

  hint(line: string): string | null {
    const word = line.trimEnd();
    return word === 'get' || word === 'put' ? USAGES[word].slice(line.length) : null;
  }

  /** Whoever opened the run closes it, and that ends the requests. */
  close(): void {}

  private async ask(command: 'get' | 'put', words: readonly string[]): Promise<string> {
    const { lab } = this;
    const flagAt = words.indexOf('--at');
    const numbers = flagAt < 0 ? words : words.toSpliced(flagAt, 2);
    if (numbers.length !== (command === 'put' ? 2 : 1))
      throw usageError('USAGE', `Usage: ${USAGES[command]}`);
    const [key = 0, value = 0] = numbers.map((text) => parseWhole(text, 0, NUMBER_MAX));
    const node =
      flagAt < 0 ? servingNode(lab) : parseChoice(words[flagAt + 1] ?? '', lab.nodes, 'UNKNOWN_NODE');
    if (lab.stateOf(node) === 'down') throw new UserError('NOT_RUNNING', `${node} is down.`);
    if (command === 'put') return put(lab, node, key, value).then(() => 'OK');
    const found = await get(lab, node, key);
    return found === null ? `The key ${key} does not exist.` : JSON.stringify(found);
  }
}
