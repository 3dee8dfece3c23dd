/**
 * Decides whether the commands of a file may run, as far as their descriptions show. The file may come with a clone, so it can
 * only work on data: it cannot change nodes, faults, locks or settings.
 */

import { closest } from '../../../base/errors/did-you-mean.js';
import { blockingMsOf } from '../../../base/resp/blocking-time.js';
import { COMMAND_NAMES, describedCommand, redisSyntax } from '../../../base/resp/catalog/catalog.js';
import type { CommandDescription } from '../../../base/resp/catalog/description.js';
import {
  DATABASE_COUNT,
  REQUEST_ARGUMENTS_MAX,
  REQUEST_BYTES_MAX,
  VALUE_BYTES_MAX,
} from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { formatNumber } from '../../../base/text/count.js';
import { sizeText } from '../../../base/text/figures.js';
import { quoteBytes } from '../../../base/text/printable.js';
import { badLine, type FileCommand } from './read-commands.js';

type Words = readonly BinaryString[];

const SHOWN_BYTES = 40;
/** The most that RESP adds to an argument. */
const FRAMING_BYTES = 16;
const ENDS_WITH_PAIRS = /^(?:key )?\w+ value …$/;
/** The required arguments are followed by options that begin with a keyword. */
const ENDS_WITH_OPTIONS = /^[a-z ]+(?: \[[A-Z][^\]]*\])+$/;
/** The keywords of each such command. */
const OPTIONS: ReadonlyMap<string, Words | null> = new Map(
  COMMAND_NAMES.map((name) => {
    const syntax = redisSyntax(name) ?? '';
    return [name, ENDS_WITH_OPTIONS.test(syntax) ? syntax.match(/[A-Z_]+/g) : null];
  }),
);

/** No less than the size of the request. */
export function requestBytes(words: Words): number {
  return words.reduce((sum, word) => sum + word.length + FRAMING_BYTES, 0);
}

/** Pass it all commands of one file in their order. Its methods throw usage errors. */
export class CommandChecker {
  private line = 0;
  private transactionLine: number | null = null;

  constructor(private readonly name: string) {}

  check({ line, words }: FileCommand): void {
    this.line = line;
    const command = describedCommand(words[0] ?? '') ?? this.failUnknown(words[0] ?? '');
    if (command.kind === 'node' || command.group === 'pubsub') this.checkControl(command.name, words);
    this.checkSize(words);
    this.checkArguments(command, words);
    if (command.flags.includes('blocking') && blockingMsOf(words) > 0)
      this.fail(`${command.name} would wait for other clients`, 'Use a command that does not block.');
  }

  end(): void {
    if (this.transactionLine === null) return;
    throw badLine(this.name, this.transactionLine, 'MULTI has no EXEC', 'End the transaction with EXEC.');
  }

  private checkControl(name: string, [, argument = '']: Words): void {
    if (name === 'SELECT') {
      // If the cluster refused it, the commands behind it would reach the wrong database.
      if (!/^(?:0|[1-9]\d*)$/.test(argument) || Number(argument) >= DATABASE_COUNT)
        this.fail(`there is no database ${shown(argument)}`, `Select one from 0 to ${DATABASE_COUNT - 1}.`);
    } else if (name === 'MULTI') {
      this.end();
      this.transactionLine = this.line;
    } else if (name === 'EXEC' || name === 'DISCARD') {
      if (this.transactionLine === null)
        this.fail(`${name} has no MULTI`, 'Begin the transaction with MULTI.');
      this.transactionLine = null;
    } else this.fail(`${name} is not a command on data`, 'Remove it. Other commands run in: conclave repl');
  }

  private checkSize(words: Words): void {
    if (words.length > REQUEST_ARGUMENTS_MAX)
      this.fail(`the command has more than ${formatNumber(REQUEST_ARGUMENTS_MAX)} words`, 'Split it up.');
    const bytes = requestBytes(words);
    if (bytes > VALUE_BYTES_MAX && words.some(({ length }) => length > VALUE_BYTES_MAX))
      this.fail(`a value is longer than ${sizeText(VALUE_BYTES_MAX)}`, 'Split it across several keys.');
    if (bytes > REQUEST_BYTES_MAX)
      this.fail(`the command is longer than ${sizeText(REQUEST_BYTES_MAX)}`, 'Split it up.');
  }

  private checkArguments({ arity, name, syntax }: CommandDescription, words: Words): void {
    const surplus = words.length - Math.abs(arity);
    if (surplus === 0) return;
    const hint = `Write: ${name} ${syntax}\nPut a value with spaces in quotes.`;
    if (surplus < 0 || arity > 0 || (surplus % 2 === 1 && ENDS_WITH_PAIRS.test(syntax)))
      this.fail(`${name} has the wrong number of arguments`, hint);
    const option = words[-arity] ?? '';
    if (OPTIONS.get(name)?.includes(option.toUpperCase()) === false)
      this.fail(`${shown(option)} is not an option of ${name}`, hint);
  }

  private failUnknown(word: BinaryString): never {
    const meant = closest(word.slice(0, SHOWN_BYTES).toUpperCase(), COMMAND_NAMES);
    return this.fail(
      `${shown(word)} is not a Redis command that conclave has`,
      meant === null
        ? 'Write one command on each line, such as: SET greeting "hello world"\nA comment begins with #.'
        : `Did you mean ${meant}?`,
    );
  }

  private fail(problem: string, hint: string): never {
    throw badLine(this.name, this.line, problem, hint);
  }
}

function shown(word: BinaryString): string {
  return quoteBytes(word.slice(0, SHOWN_BYTES)) + (word.length > SHOWN_BYTES ? '…' : '');
}
