/** Parses the arguments of XREAD and XREADGROUP. The IDs stay text, since `$`, `+` and `>` depend on the stream. */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { RewordedError, SYNTAX_ERROR } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';

const BAD_TIMEOUT = new ErrorReply('ERR timeout is not an integer or out of range');
const NEGATIVE_TIMEOUT = new ErrorReply('ERR timeout is negative');
const FORMER_UNBALANCED = new ErrorReply(
  "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
);
const MISSING_GROUP = new ErrorReply('ERR Missing GROUP option for XREADGROUP');

export interface StreamRead {
  readonly keys: readonly BinaryString[];
  /** One for each key. They are the last arguments. */
  readonly ids: readonly BinaryString[];
  /** For each key; Infinity if there is no limit. */
  readonly count: number;
  /** Null without BLOCK, and 0 for no limit. */
  readonly blockMs: number | null;
  /** Both are empty for XREAD. */
  readonly group: BinaryString;
  readonly consumer: BinaryString;
  readonly needsAcknowledgment: boolean;
}

/** Refuses the command if it is malformed. */
export function parseStreamRead(commandArguments: readonly BinaryString[]): StreamRead {
  const isForGroup = upperCase(commandArguments[0] ?? '') === 'XREADGROUP';
  let count = 0;
  let blockMs: number | null = null;
  let names: readonly BinaryString[] = [];
  let needsAcknowledgment = true;
  let at = 1;
  for (; ; at += 1) {
    const option = upperCase(commandArguments[at] ?? '');
    const left = commandArguments.length - at - 1;
    if (option === 'STREAMS' && left > 0) break;
    if (option === 'COUNT' && left > 0) count = integerArgument(commandArguments[++at]);
    else if (option === 'BLOCK' && left > 0) blockMs = blockArgument(commandArguments[++at]);
    else if (option !== 'NOACK' && (option !== 'GROUP' || left < 2)) refuse(SYNTAX_ERROR);
    else if (!isForGroup) refuse(onlyForGroups(option));
    else if (option === 'NOACK') needsAcknowledgment = false;
    else names = [commandArguments[++at] ?? '', commandArguments[++at] ?? ''];
  }
  const keyCount = (commandArguments.length - at - 1) / 2;
  if (!Number.isInteger(keyCount))
    refuse(isForGroup ? unbalanced('xreadgroup', '>') : unbalanced('xread', '$'));
  if (isForGroup && names.length === 0) refuse(MISSING_GROUP);
  const [group = '', consumer = ''] = names;
  return {
    keys: commandArguments.slice(at + 1, -keyCount),
    ids: commandArguments.slice(-keyCount),
    count: count > 0 ? count : Number.POSITIVE_INFINITY,
    blockMs,
    group,
    consumer,
    needsAcknowledgment,
  };
}

function blockArgument(text: BinaryString | undefined): number {
  const blockMs = integerArgument(text, BAD_TIMEOUT);
  return blockMs < 0 ? refuse(NEGATIVE_TIMEOUT) : blockMs;
}

function onlyForGroups(option: string): ErrorReply {
  return new ErrorReply(
    `ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`,
  );
}

function unbalanced(command: string, id: string): ErrorReply {
  return new RewordedError(
    `ERR Unbalanced '${command}' list of streams: for each stream key an ID or '${id}' must be specified.`,
    FORMER_UNBALANCED,
  );
}
