/**
 * Picks out the errors that a single Redis would not have given, and reports their commands in `UNSUPPORTED_FILE`.
 *
 * That covers the missing commands and options of Redis, the commands of common modules, what this cluster answers with NOTSUPPORTED, the calls that only Redis allows
 * in a script, limits that Redis lacks, settings without an effect, and keys without a common hash tag. A mistyped name or an option that Redis
 * lacks too gets no report, since the application would fail on Redis as well.
 */

import type { Scheduler } from '../../../base/host/scheduler.js';
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { listedMissingCommand } from '../../../base/resp/catalog/missing-commands.js';
import { missingOptions } from '../../../base/resp/catalog/missing-options.js';
import { isScriptCommand } from '../../../base/resp/catalog/scripts.js';
import { calledIn } from '../../../base/resp/catalog/specification.js';
import { STRING_TOO_LONG, VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import type { BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { TOOL_COMMANDS } from '../../../contracts/faults/tool-commands.js';
import {
  formatUnsupported,
  parseUnsupported,
  subjectOf,
  type Unsupported,
} from '../../../contracts/report/unsupported.js';
import { BAD_OFFSET, OFFSET_LIMIT } from '../../store/commands/bits/bit-offset.js';
import { NOT_OFFERED } from '../../store/commands/scripts/script-calls.js';
import { isSlotRefusal } from '../../store/commands/scripts/script-slots.js';
import { REPLY_TOO_LONG } from '../../store/errors.js';
import type { ObservedRequest } from './request-observer.js';

/** Valkey's clients try it when they connect, and work without it. */
const PROBE = 'CLIENT CAPA';
/** A script can return an error of any length. */
const REASON_LENGTH_MAX = 300;
const NOT_IN_SCRIPTS = 'conclave does not offer this call inside a script';
const LONGEST_STRING = `a string may have at most ${VALUE_BYTES_MAX} bytes`;
/** The limits that Redis lacks. Errors come from other nodes as text, so only their words can tell them apart. */
const OWN_LIMITS = [
  /^ERR (a|the|between|on etcd,) [^']* (may|can) \w+ (for )?at most \d/,
  /^ERR (a key of \d+ bytes is too long|the value is too large for etcd|the command would \w+ more than)/,
  /^ERR CLIENT REPLY OFF and SKIP/,
];
/** A script can make up any other error, and `callFailed` has seen those of its calls. */
const SCRIPT_LIMIT = /^ERR (a script may have at most|the script wrote more than) \d/;

/** Every name comes from a fixed list, so the file stays small whatever clients send. */
export class UnsupportedCommands {
  /** The subjects of this turn, so that a long pipeline does not read the file for each command. */
  private readonly recent = new Set<string>();

  /** `append` adds to the file what `linesAfter` returns for its content. */
  constructor(
    private readonly scheduler: Scheduler,
    private readonly append: (linesAfter: (content: string) => string) => void,
  ) {}

  requestFailed({ client, specification, stage, words }: ObservedRequest, error: ErrorReply): void {
    // conclave's own commands explain their errors, and an injected error says nothing about the cluster.
    if (client.isTool || stage === 'taken') return;
    const { code } = error;
    if (code === 'ERR') this.reportIfMissing(words);
    if (specification === null || TOOL_COMMANDS.has(specification.name)) return;
    if (isTooLongOnlyHere(words, error)) this.reportCall(words, LONGEST_STRING);
    if (code !== 'CROSSSLOT' && code !== 'NOTSUPPORTED' && !hasMetLimit(specification.name, stage, error))
      return;
    const { name } = calledIn(specification, words);
    // A refused transaction gets one report, although both of its ends may fail.
    const command = name === 'EXEC' ? 'MULTI' : name.replace('|', ' ');
    if (code === 'CROSSSLOT') this.report({ kind: 'slots', command, reason: '' });
    else this.report({ kind: 'refused', command, reason: error.detail.slice(0, REASON_LENGTH_MAX) });
  }

  /** The reply of a script does not name the call that failed, and `redis.pcall` can hide the error altogether. */
  callFailed(words: readonly BinaryString[], error: ErrorReply): void {
    if (isSlotRefusal(error)) this.report({ kind: 'slots', command: upperCase(words[0] ?? ''), reason: '' });
    else if (error === NOT_OFFERED) this.reportCall(words, NOT_IN_SCRIPTS);
    else if (error.code === 'NOTSUPPORTED' || isOwnLimit(error)) this.reportCall(words, error.detail);
    else if (isTooLongOnlyHere(words, error)) this.reportCall(words, LONGEST_STRING);
    else this.reportIfMissing(words);
  }

  private reportCall([name = '', subcommand = '']: readonly BinaryString[], reason: string): void {
    const described = describedCommand(name);
    if (described === undefined || TOOL_COMMANDS.has(described.name)) return;
    // Any subcommand has passed the check of its name by now.
    const command = upperCase(described.subcommands === undefined ? name : `${name} ${subcommand}`);
    this.report({ kind: 'refused', command, reason });
  }

  private reportIfMissing(words: readonly BinaryString[]): void {
    const command = listedMissingCommand(words);
    if (command !== null && command !== PROBE) this.report({ kind: 'missing', command, reason: '' });
    for (const option of missingOptions(words)) this.report({ kind: 'missing', command: option, reason: '' });
  }

  /** It writes before the reply leaves, because the application may end as soon as it has that. */
  report(unsupported: Unsupported): void {
    const { recent } = this;
    const subject = subjectOf(unsupported);
    if (recent.has(subject)) return;
    if (recent.size === 0) this.scheduler.defer(() => recent.clear());
    recent.add(subject);
    // A script fails with the error of its call, which has a note already.
    const isRepeat = (known: Unsupported): boolean =>
      subjectOf(known) === subject || (isScriptCommand(subject) && known.reason === unsupported.reason);
    this.append((content) =>
      parseUnsupported(content).some(isRepeat) ? '' : formatUnsupported(unsupported),
    );
  }
}

function hasMetLimit(command: string, stage: ObservedRequest['stage'], error: ErrorReply): boolean {
  // Redis accepts much longer arguments. From a command that has run, such as SETRANGE, that error may be one that Redis gives too.
  if (stage === 'rejected') return error === STRING_TOO_LONG || isOwnLimit(error);
  return isScriptCommand(command) ? SCRIPT_LIMIT.test(error.message) : isOwnLimit(error);
}

/** Redis gives the same errors, but only for a string of more than 512 MiB. */
function isTooLongOnlyHere(
  [name = '', , ...rest]: readonly BinaryString[],
  { message }: ErrorReply,
): boolean {
  if (message === STRING_TOO_LONG.message)
    return (
      /^APPEND$/i.test(name) ||
      (/^SETRANGE$/i.test(name) && 8 * (Number(rest[0]) + (rest[1] ?? '').length) <= OFFSET_LIMIT)
    );
  if (message !== BAD_OFFSET.message) return false;
  // In BITFIELD, an offset follows a type, and with # it counts in fields of that type.
  const offsets = rest.flatMap((word, at) => {
    const bits = Number(/^[iu](\d+)$/i.exec(rest[at - 1] ?? '')?.[1]);
    if (/^SETBIT$/i.test(name) ? at > 0 : !bits) return [];
    return /^#?[1-9]\d*$|^#?0$/.test(word)
      ? Number(word.replace('#', '')) * (word.startsWith('#') ? bits : 1)
      : Number.NaN;
  });
  return offsets.length > 0 && offsets.every((offset) => offset < OFFSET_LIMIT);
}

function isOwnLimit({ message }: ErrorReply): boolean {
  const beginning = message.slice(0, REASON_LENGTH_MAX);
  return message === REPLY_TOO_LONG.message || OWN_LIMITS.some((pattern) => pattern.test(beginning));
}
