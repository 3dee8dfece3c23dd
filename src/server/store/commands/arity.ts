/** Checks the number of arguments of commands, with Redis's error texts. */
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';

/** At most this much of an unknown command is repeated in the error. */
const ECHOED_BYTES_MAX = 128;

/** Returns null if the number of arguments is valid for the command, or else Redis's error. */
export function checkArity(
  specification: Pick<CommandSpecification, 'name' | 'arity' | 'subcommands'>,
  commandArguments: readonly BinaryString[],
): ErrorReply | null {
  const { name, arity, subcommands } = specification;
  const count = commandArguments.length;
  const subcommand = commandArguments[1];
  if (subcommands === null || subcommand === undefined) {
    return fits(arity, count) ? null : wrongArity(name);
  }
  const subcommandArity = subcommands.get(upperCase(subcommand))?.arity;
  if (subcommandArity === undefined) return unknownSubcommand(name, subcommand);
  return fits(subcommandArity, count) ? null : wrongArity(`${name}|${subcommand}`);
}

/** Redis's error for an unknown command. */
export function unknownCommand(commandArguments: readonly BinaryString[]): ErrorReply {
  let listed = '';
  for (let at = 1; at < commandArguments.length && listed.length < ECHOED_BYTES_MAX; at += 1) {
    listed += `'${echoed(commandArguments[at] ?? '', ECHOED_BYTES_MAX - listed.length)}' `;
  }
  const name = echoed(commandArguments[0] ?? '');
  return new ErrorReply(`ERR unknown command '${name}', with args beginning with: ${listed}`);
}

/** Redis's error for a wrong number of arguments. `name` may be in any case. */
export function wrongArity(name: string): ErrorReply {
  return new ErrorReply(`ERR wrong number of arguments for '${name.toLowerCase()}' command`);
}

function unknownSubcommand(name: string, subcommand: BinaryString): ErrorReply {
  const shown = echoed(subcommand);
  return new ErrorReply(`ERR unknown subcommand '${shown}'. Try ${name} HELP.`);
}

/** Redis's error for a subcommand with too many arguments, where its arity does not rule that out. */
export function subcommandSyntaxError(name: string, subcommand: BinaryString): ErrorReply {
  const shown = echoed(subcommand);
  return new ErrorReply(
    `ERR unknown subcommand or wrong number of arguments for '${shown}'. Try ${name} HELP.`,
  );
}

function fits(arity: number, count: number): boolean {
  return arity >= 0 ? count === arity : count >= -arity;
}

/**
 * Shortens text for an error and keeps it on one line. Like a C string in Redis, it ends at the first zero
 * byte.
 */
export function echoed(text: BinaryString, lengthMax: number = ECHOED_BYTES_MAX): BinaryString {
  const end = text.indexOf('\0');
  return text.slice(0, Math.min(lengthMax, end === -1 ? text.length : end)).replace(/[\r\n]/g, ' ');
}
