/** Rewords the errors of oclif's parser: which flag or argument is wrong, and what would be right. */
import { suggest } from '../../../base/errors/did-you-mean.js';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { flagSource } from './flag-source.js';

interface KnownFlag {
  readonly description?: string | undefined;
  readonly char?: string | undefined;
  readonly env?: string | undefined;
}

/** The command line, and what the command accepts. */
export interface Usage {
  readonly argv: readonly string[];
  /** By name without dashes. */
  readonly flags: Readonly<Record<string, KnownFlag>>;
  readonly arguments: Readonly<Record<string, { readonly description?: string | undefined }>>;
}

type Improve = (error: Error, usage: Usage) => Error | null;

const IMPROVEMENTS: readonly Improve[] = [
  wrongValue,
  wrongChoice,
  missingValue,
  missingFlag,
  missingArguments,
  surplusArguments,
  unknownFlag,
  flagsAtOdds,
];

/** Returns other errors unchanged. */
export function improveUsageError(error: Error, usage: Usage): Error {
  for (const improve of IMPROVEMENTS) {
    const better = improve(error, usage);
    if (better !== null) return better;
  }
  return error;
}

/** Throws a usage error if a boolean flag has a value, which the parser would take for an argument. */
export function checkSwitches({ argv }: Usage, switches: readonly string[]): void {
  const end = argv.indexOf('--');
  for (const word of end < 0 ? argv : argv.slice(0, end)) {
    const name = /^--(?:no-)?([^=]+)=/.exec(word)?.[1];
    if (name === undefined || !switches.includes(name)) continue;
    throw usageError(
      'USAGE',
      `${word.replace(/=.*$/s, '')} takes no value.`,
      `Remove ${word.replace(/^[^=]*/, '')}.`,
    );
  }
}

/** Unwraps errors that `parse` functions of flags have thrown. */
function wrongValue(error: Error): Error | null {
  if (!(error instanceof UserError)) return null;
  const message = /^Parsing --\S+ \n\t(.*)\nSee more help with --help$/s.exec(error.message)?.[1];
  return message === undefined ? null : new UserError(error.code, message, error.hint, error.kind);
}

function wrongChoice({ message }: Error): Error | null {
  const [, given, choices] = /^Expected (?!--)(.*) to be one of: (.*)\n/.exec(message) ?? [];
  if (given === undefined || choices === undefined) return null;
  return usageError('USAGE', `Unknown argument: ${given}.`, suggest(given, choices.split(', ')));
}

function missingValue({ message }: Error, { argv, flags }: Usage): Error | null {
  const name = /^Flag --(\S+) expects /.exec(message)?.[1] ?? '';
  const flag = flags[name];
  if (flag === undefined) return null;
  return usageError('USAGE', `${flagSource({ ...flag, name }, argv)} needs a value.`, flag.description);
}

/** The parser omits the dashes, which makes `--for` hard to recognize. */
function missingFlag({ message }: Error, { flags }: Usage): Error | null {
  const name = /Missing required flag (\S+)/.exec(message)?.[1];
  if (name === undefined) return null;
  return usageError('USAGE', `The flag --${name} is missing.`, flags[name]?.description);
}

function missingArguments(error: Error, usage: Usage): Error | null {
  if (!/^Missing \d+ required arg/.test(error.message) || !('args' in error)) return null;
  const missing = Object.keys(usage.arguments).filter((name) => namesOf(error.args).includes(name));
  const shown = missing.map((name) => name.toUpperCase()).join(' and ');
  return usageError(
    'USAGE',
    missing.length === 1 ? `The argument ${shown} is missing.` : `The arguments ${shown} are missing.`,
    missing.map((name) => `${name.toUpperCase()}: ${usage.arguments[name]?.description}`).join('\n'),
  );
}

function namesOf(args: unknown): readonly string[] {
  if (!Array.isArray(args)) return [];
  return args.flatMap((one: unknown) =>
    typeof one === 'object' && one !== null && 'name' in one ? String(one.name) : [],
  );
}

function unknownFlag(error: Error, { flags }: Usage): Error | null {
  if (!('flags' in error) || !Array.isArray(error.flags) || !('parse' in error)) return null;
  const unknown = error.flags.map(String);
  const [first = ''] = unknown;
  const name = first.replace(/^-+/, '').replace(/=.*$/s, '');
  const isVirtual = 'virtual-nodes' in flags && /^(?:v-?nodes?|virtual|tokens|points)$/i.test(name);
  const meant = isVirtual ? 'virtual-nodes' : name;
  return usageError(
    'UNKNOWN_FLAG',
    `Unknown ${unknown.length === 1 ? 'flag' : 'flags'}: ${unknown.join(', ')}.`,
    `${suggest(
      name === '' ? first : `--${meant}`,
      Object.keys(flags).map((flag) => `--${flag}`),
    )} Put values that start with a dash after "--".`,
  );
}

function surplusArguments({ message }: Error, usage: Usage): Error | null {
  const surplus = /^Unexpected (arguments?: .*)\nSee more help with --help$/s.exec(message)?.[1];
  if (surplus === undefined) return null;
  const taken = Object.keys(usage.arguments).map((name) => name.toUpperCase());
  return usageError(
    'USAGE',
    `Unexpected ${surplus}.`,
    taken.length === 0 ? 'This command takes no arguments.' : `This command takes: ${taken.join(' ')}.`,
  );
}

function flagsAtOdds({ message }: Error): Error | null {
  const reasons = /^The following errors? occurred:\s+(.*)\nSee more help with --help$/s.exec(message)?.[1];
  if (reasons === undefined) return null;
  const sentences = reasons.split('\n').map((reason) => {
    const [, one, other] =
      /(--[^\s=]+)(?:=.*)? cannot also be provided when using (--\S+)/s.exec(reason) ?? [];
    if (one !== undefined) return `${one} and ${other} cannot be combined.`;
    const [, needing, needed] = /provided when using (--[^\s:]+): (.*)/.exec(reason) ?? [];
    return needing === undefined ? reason.trim() : `${needing} needs ${needed}.`;
  });
  return usageError('USAGE', [...new Set(sentences)].join(' '));
}
