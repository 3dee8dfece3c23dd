/**
 * Decides whether the commands of a file may run, as far as their descriptions show. The file may come with a clone, so it can
 * only work on data: it cannot change nodes, faults, locks or settings.
 */

import { blockingMsOf } from '../../../base/resp/blocking-time.js';
import { COMMAND_NAMES, describedCommand, redisSyntax } from '../../../base/resp/catalog/catalog.js';
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import type { CommandDescription } from '../../../base/resp/catalog/description.js';
import { closestCommand, missingCommand, notSupported } from '../../../base/resp/catalog/missing-commands.js';
import { missingOptions } from '../../../base/resp/catalog/missing-options.js';
import {
  DATABASE_COUNT,
  KEY_BYTES_MAX,
  REQUEST_ARGUMENTS_MAX,
  REQUEST_BYTES_MAX,
  TRANSACTION_COMMANDS_MAX,
  VALUE_BYTES_MAX,
} from '../../../base/resp/limits.js';
import type { BinaryString, Words } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { formatNumber } from '../../../base/text/count.js';
import { sizeText } from '../../../base/text/figures.js';
import { quoteBytes } from '../../../base/text/printable.js';
import { BadLines, EXCERPT_BYTES, excerptOf, Flaw } from './bad-lines.js';
import { CollectionGrowth } from './collection-growth.js';
import { type DataTarget, refusalOfCommand, refusalOfTransaction } from './engine-limits.js';
import { lineOf } from './key-lines.js';
import { bareHeadIn, migrateCommand } from './migrations/old-exports.js';
import type { FileCommand } from './read-commands.js';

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
/** These commands say how many fields or pairs follow. */
const COUNTED: ReadonlySet<string> = new Set(
  COMMAND_NAMES.filter((name) => /numfields|^numkeys key value/.test(redisSyntax(name) ?? '')),
);

/**
 * Files for Redis often have these commands and subcommands. They only ask, save, or concern the connection, so they are never sent.
 * CLEAR and EXIT belong to redis-cli.
 */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set([
  ...['PING', 'ECHO', 'INFO', 'TIME', 'ROLE', 'COMMAND', 'LASTSAVE', 'LOLWUT', 'PUBSUB'],
  ...['SAVE', 'BGSAVE', 'BGREWRITEAOF', 'WAIT', 'WAITAOF'],
  ...['AUTH', 'HELLO', 'ASKING', 'READONLY', 'READWRITE', 'UNWATCH', 'QUIT', 'EXIT', 'CLEAR'],
  ...['GETNAME', 'ID', 'INFO', 'LIST', 'REPLY', 'SETINFO', 'SETNAME'].map((name) => `CLIENT ${name}`),
  ...['CONFIG GET', 'MODULE LIST', 'ACL WHOAMI', 'CLUSTER INFO', 'CLUSTER NODES', 'SLOWLOG GET'],
]);
const HAS_SUBCOMMAND = new Set([...WITHOUT_EFFECT].flatMap((name) => name.split(' ').slice(0, -1)));
const UNLISTED = new Flaw('it is not a Redis command that conclave has', '');

/** Only an option may follow the counted words. */
function hasCountedWords(syntax: string, words: Words): boolean {
  const countAt = syntax.startsWith('numkeys')
    ? 1
    : 1 + words.findIndex((word, at) => at > 1 && upperCase(word) === 'FIELDS');
  const end = countAt + 1 + Number(words[countAt]) * (syntax.includes(' value …') ? 2 : 1);
  return end === words.length || (syntax.match(/[A-Z]+/g)?.includes(upperCase(words[end] ?? '')) ?? false);
}

function changesNothing(name: string, words: Words): boolean {
  return WITHOUT_EFFECT.has(HAS_SUBCOMMAND.has(name) ? `${name} ${upperCase(words[1] ?? '')}` : name);
}

/** No less than the size of the request. */
export function requestBytes(words: Words): number {
  return words.reduce((sum, word) => sum + word.length + FRAMING_BYTES, 0);
}

/** The commands from MULTI on, which are held back until it is known whether all of them can run. */
interface Transaction {
  readonly commands: FileCommand[];
  bytes: number;
  isSpoiled: boolean;
}

/** Pass it all commands of one file in their order. */
export class CommandChecker {
  readonly badLines: BadLines;
  readonly growth: CollectionGrowth | null;
  /** Commands that change nothing. */
  ignored = 0;
  /** Bad lines, and the rest of their transactions. */
  skipped = 0;
  private transaction: Transaction | null = null;
  private passed: FileCommand[] = [];

  constructor(
    name: string,
    private readonly target: DataTarget,
  ) {
    this.badLines = new BadLines(name);
    this.growth = CollectionGrowth.under(target.engine);
  }

  /** Returns the commands that can be sent now. */
  check(commands: readonly FileCommand[]): readonly FileCommand[] {
    this.passed = [];
    for (const command of commands) this.take(command);
    return this.passed;
  }

  /** Call it at the end of the file. */
  end(): void {
    if (this.transaction !== null)
      this.endTransaction(this.transaction, new Flaw('MULTI has no EXEC', 'End the transaction with EXEC.'));
  }

  private take(command: FileCommand): void {
    const name = upperCase(command.words[0] ?? '');
    if (command.unreadable === undefined && changesNothing(name, command.words)) {
      this.ignored += 1;
      return;
    }
    if (name === 'MULTI') {
      this.end();
      this.transaction = { commands: [], bytes: 0, isSpoiled: false };
    }
    const flaw = command.unreadable?.flaw ?? this.flawOf(command.words);
    // Without it, the commands behind it would reach the wrong database.
    if (flaw !== null) this.report(command, name === 'SELECT' ? flaw.asFatal() : flaw);
    const { transaction } = this;
    if (transaction === null) {
      if (flaw === null) this.pass(command);
      else this.skipped += 1;
      return;
    }
    transaction.isSpoiled ||= flaw !== null;
    this.queue(transaction, command);
    if (name === 'EXEC' || name === 'DISCARD') this.endTransaction(transaction, null);
  }

  private queue(transaction: Transaction, command: FileCommand): void {
    const { commands } = transaction;
    transaction.bytes += command.words.reduce((sum, { length }) => sum + length, 0);
    // MULTI and EXEC do not count.
    const fits = commands.length < TRANSACTION_COMMANDS_MAX + 2 && transaction.bytes <= REQUEST_BYTES_MAX;
    if (fits || commands.length === 0) commands.push(command);
    else if (this.badLines.canBeSkipped) {
      const limits = `${formatNumber(TRANSACTION_COMMANDS_MAX)} commands or ${sizeText(REQUEST_BYTES_MAX)}`;
      this.report(command, new Flaw(`the transaction has more than ${limits}`, 'Split it up.').asFatal());
    }
  }

  /** As in Redis, none of its commands runs if one is invalid. */
  private endTransaction({ commands, isSpoiled }: Transaction, unclosed: Flaw | null): void {
    this.transaction = null;
    const queued = commands.slice(1, -1).map(({ words }) => words);
    const isDiscarded = upperCase(commands.at(-1)?.words[0] ?? '') === 'DISCARD';
    const flaw = unclosed ?? (isSpoiled || isDiscarded ? null : refusalOfTransaction(this.target, queued));
    if (flaw !== null) this.report(commands[0] as FileCommand, flaw);
    for (const command of commands) {
      if (flaw === null && !isSpoiled) this.pass(command, !isDiscarded);
      // The commands behind the transaction are meant for that database.
      else if (!isDiscarded && upperCase(command.words[0] ?? '') === 'SELECT') this.pass(command);
      else this.skipped += 1;
    }
  }

  private pass(command: FileCommand, hasEffect = true): void {
    const flaw = hasEffect ? this.growth?.add(command.words) : null;
    if (flaw) this.report(command, flaw);
    this.passed.push(...migrateCommand(command));
  }

  private report({ line, unreadable, words }: FileCommand, flaw: Flaw): void {
    const start = (): Words => words.slice(0, EXCERPT_BYTES).map((word) => word.slice(0, 2 * EXCERPT_BYTES));
    this.badLines.add(
      line,
      flaw,
      () => unreadable?.excerpt ?? excerptOf(toBinary(lineOf(start()).trimEnd())),
    );
  }

  private flawOf(words: Words): Flaw | null {
    const missing = missingCommand(words) ?? missingOptions(words)[0] ?? null;
    if (missing !== null) return new Flaw(notSupported(missing), 'Remove it, or load this file into Redis.');
    const known = describedCommand(words[0] ?? '');
    // The search for a similar name takes long, and no one would see its result.
    if (known === undefined && this.badLines.isFull) return UNLISTED;
    try {
      const command = known ?? this.failUnknown(words[0] ?? '');
      if (command.kind === 'node' || command.group === 'pubsub') this.checkControl(command.name, words);
      this.checkSize(command, words);
      this.checkArguments(command, words);
      const bareHead = command.name === 'SET' ? bareHeadIn(words, shown) : null;
      if (bareHead !== null) return bareHead;
      if (command.flags.includes('blocking') && blockingMsOf(words) > 0)
        this.fail(`${command.name} would wait for other clients`, 'Use a command that does not block.');
      return refusalOfCommand(this.target, command, words);
    } catch (error) {
      if (error instanceof Flaw) return error;
      throw error;
    }
  }

  private checkControl(name: string, [, argument = '']: Words): void {
    if (name === 'SELECT') {
      if (!/^(?:0|[1-9]\d*)$/.test(argument) || Number(argument) >= DATABASE_COUNT)
        this.fail(`there is no database ${shown(argument)}`, `Select one from 0 to ${DATABASE_COUNT - 1}.`);
    } else if (name === 'EXEC' || name === 'DISCARD') {
      if (this.transaction === null) this.fail(`${name} has no MULTI`, 'Begin the transaction with MULTI.');
    } else if (name !== 'MULTI')
      this.fail(`${name} is not a command on data`, 'Remove it. Other commands run in: conclave repl');
  }

  private checkSize(command: CommandDescription, words: Words): void {
    if (words.length > REQUEST_ARGUMENTS_MAX)
      this.fail(`the command has more than ${formatNumber(REQUEST_ARGUMENTS_MAX)} words`, 'Split it up.');
    const bytes = requestBytes(words);
    if (bytes > KEY_BYTES_MAX && keysOf(command, words).some(({ length }) => length > KEY_BYTES_MAX))
      this.fail(`a key is longer than ${sizeText(KEY_BYTES_MAX)}`, 'Use a shorter name.');
    if (bytes > VALUE_BYTES_MAX && words.some(({ length }) => length > VALUE_BYTES_MAX))
      this.fail(`a value is longer than ${sizeText(VALUE_BYTES_MAX)}`, 'Split it across several keys.');
    if (bytes > REQUEST_BYTES_MAX)
      this.fail(`the command is longer than ${sizeText(REQUEST_BYTES_MAX)}`, 'Split it up.');
  }

  private checkArguments({ arity, name, syntax }: CommandDescription, words: Words): void {
    const surplus = words.length - Math.abs(arity);
    const isMiscounted = COUNTED.has(name) && !hasCountedWords(syntax, words);
    if (surplus === 0 && !isMiscounted) return;
    const hint = `Write: ${name} ${syntax}\nPut a value with spaces in quotes.`;
    if (isMiscounted || surplus < 0 || arity > 0 || (surplus % 2 === 1 && ENDS_WITH_PAIRS.test(syntax)))
      this.fail(`${name} has the wrong number of arguments`, hint);
    const option = words[-arity] ?? '';
    if (OPTIONS.get(name)?.includes(option.toUpperCase()) === false)
      this.fail(`${shown(option)} is not an option of ${name}`, hint);
  }

  private failUnknown(word: BinaryString): never {
    const meant = closestCommand(word.slice(0, SHOWN_BYTES).toUpperCase());
    return this.fail(
      `${shown(word)} is not a Redis command that conclave has`,
      meant === null
        ? 'Write one command on each line, such as: SET greeting "hello world"\nA comment begins with #.'
        : `Did you mean ${meant}?`,
    );
  }

  private fail(problem: string, hint: string): never {
    throw new Flaw(problem, hint);
  }
}

function shown(word: BinaryString): string {
  return quoteBytes(word.slice(0, SHOWN_BYTES)) + (word.length > SHOWN_BYTES ? '…' : '');
}
