/** Decides which commands a fault is about. */
import { sha1Of } from '../../../base/bytes/sha1.js';
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { type CommandSpecification, calledIn } from '../../../base/resp/catalog/specification.js';
import type { ScriptTraits } from '../../../base/resp/catalog/traits.js';
import { compileGlob } from '../../../base/resp/glob.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { type CommandMatch, type CommandRule, patternBytes } from '../../../contracts/faults/command-rule.js';

/** A valid command of a client. */
export interface SentCommand {
  /** Of the subcommand, if there is one. */
  readonly specification: CommandSpecification;
  /** The name is in upper case. */
  readonly words: readonly BinaryString[];
  /** For EXEC, those of its transaction. */
  readonly keys: readonly BinaryString[];
}

export function sentCommand(command: CommandSpecification, words: readonly BinaryString[]): SentCommand {
  return { specification: calledIn(command, words), words, keys: keysOf(command.description, words) };
}

export function compileMatch(rule: CommandRule): (command: SentCommand) => boolean {
  const matchesKey = compileKeyMatch(rule);
  return (command) => isNamed(rule.match, command) && matchesKey(command);
}

export function compileKeyMatch(rule: CommandRule): (command: SentCommand) => boolean {
  const coversKey = compileKeyPattern(rule);
  return (command) => rule.key === null || command.keys.some(coversKey);
}

export function compileKeyPattern({ key }: CommandRule): (key: BinaryString) => boolean {
  const glob = key === null ? null : compileGlob(patternBytes(key));
  return (each) => glob === null || glob(each);
}

export function runsScript({ specification }: SentCommand): boolean {
  return specification.description.script !== undefined;
}

export function scriptSource({ specification }: SentCommand): ScriptTraits['source'] | undefined {
  return specification.description.script?.source;
}

function isNamed(match: CommandMatch, command: SentCommand): boolean {
  const { description, flags, name } = command.specification;
  if (match.type === 'name') return match.name === name || match.name === description.name;
  if (match.type === 'script') return runsScript(command) && shaOf(command).startsWith(match.sha);
  if (match.name === '@script') return runsScript(command);
  if (match.name === '@read') return flags.includes('readonly');
  // Many libraries write only through scripts.
  return flags.includes('write') || (runsScript(command) && !flags.includes('readonly'));
}

export function shaOf(command: SentCommand): string {
  const [, script = ''] = command.words;
  return scriptSource(command) === 'sha' ? script.toLowerCase() : sha1Of(script);
}
