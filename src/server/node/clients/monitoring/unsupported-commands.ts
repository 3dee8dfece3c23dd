/** Picks out the errors that a single Redis would not have given, and reports their commands in `UNSUPPORTED_FILE`. It sees only errors. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { attempt } from '../../../../base/errors/user-error.js';
import { listedMissingCommand } from '../../../../base/resp/catalog/missing-commands.js';
import { calledIn } from '../../../../base/resp/catalog/specification.js';
import type { BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { TOOL_COMMANDS } from '../../../../contracts/faults/tool-commands.js';
import {
  formatUnsupported,
  parseUnsupported,
  subjectOf,
  type Unsupported,
} from '../../../../contracts/report/unsupported.js';
import { isSlotRefusal } from '../../../store/commands/scripts/script-slots.js';
import type { ObservedRequest } from './request-observer.js';

/** Valkey's clients try it when they connect, and work without it. */
const PROBE = 'CLIENT CAPA';
/** A script can return an error of any length. */
const REASON_LENGTH_MAX = 300;

/** Every name comes from a fixed list, so the file stays small whatever clients send. */
export class UnsupportedCommands {
  /** The subjects of this turn, so that a long pipeline does not read the file for each command. */
  private readonly recent = new Set<string>();

  constructor(private readonly file: string) {}

  requestFailed({ client, specification, stage, words }: ObservedRequest, error: ErrorReply): void {
    // conclave's own commands explain their errors, and an injected error says nothing about the cluster.
    if (client.isTool || stage === 'taken') return;
    const { code } = error;
    if (code === 'ERR') this.reportIfMissing(words);
    if (specification === null || TOOL_COMMANDS.has(specification.name)) return;
    if (code !== 'CROSSSLOT' && code !== 'NOTSUPPORTED') return;
    const { name } = calledIn(specification, words);
    // A refused transaction gets one report, although both of its ends may fail.
    const command = name === 'EXEC' ? 'MULTI' : name.replace('|', ' ');
    if (code === 'CROSSSLOT') this.report({ kind: 'slots', command, reason: '' });
    else this.report({ kind: 'refused', command, reason: error.detail.slice(0, REASON_LENGTH_MAX) });
  }

  /** The reply of a script does not name the call that failed, and `redis.pcall` can hide the error altogether. */
  callFailed(words: readonly BinaryString[], error: ErrorReply): void {
    if (isSlotRefusal(error)) this.report({ kind: 'slots', command: upperCase(words[0] ?? ''), reason: '' });
    else this.reportIfMissing(words);
  }

  private reportIfMissing(words: readonly BinaryString[]): void {
    const command = listedMissingCommand(words);
    if (command !== null && command !== PROBE) this.report({ kind: 'missing', command, reason: '' });
  }

  /** It writes before the reply leaves, because the application may end as soon as it has that. */
  private report(unsupported: Unsupported): void {
    const { file, recent } = this;
    const subject = subjectOf(unsupported);
    if (recent.has(subject)) return;
    if (recent.size === 0) setImmediate(() => recent.clear());
    recent.add(subject);
    if (!existsSync(file)) return;
    // If the disk is full, the node keeps serving without the report.
    attempt(() => {
      const known = parseUnsupported(readFileSync(file, 'utf8')).map(subjectOf);
      if (!known.includes(subject)) appendFileSync(file, formatUnsupported(unsupported));
    });
  }
}
