/**
 * Sends the commands of a file in batches, and stops after a failure. The commands that are on their way by then still run, so
 * it reads their replies too, and reports exactly what was loaded.
 */

import { sentence, UserError } from '../../../base/errors/user-error.js';
import { ErrorReply, QUEUED, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { markStep } from '../../../base/system/step.js';
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { toPrintable, toReadable } from '../../../base/text/printable.js';
import { type EngineTraits, hasOwnLog } from '../../../contracts/report/engines.js';
import { type ClientError, explainClientError, isOperatingError } from '../../api/client-error.js';
import { nameOf } from '../../api/connection-commands.js';
import { failedScript } from '../../api/failed-script.js';
import type { Keys, Outcome } from '../../api/keys.js';
import { requestBytes } from './command-checker.js';
import type { FileCommand } from './read-commands.js';

/** Paxos, and etcd without parts, rewrite a whole collection for each command, so a long queue of them would time out. */
const BATCH_COMMANDS = { withOwnLog: 500, without: 50 };
const BATCH_BYTES = 256 * 1024;
const BATCHES_AT_ONCE = 4;
const SHOWN_LINES = 10;
const SHOWN_BYTES = 60;

interface Batch {
  readonly commands: readonly FileCommand[];
  readonly outcomes: Promise<readonly Outcome[]>;
}

/** Its message names the line, and says what was loaded. */
export class FailedCommandError extends UserError {}

export class CommandLoader {
  /** The number of commands that have succeeded. */
  loaded = 0;
  private lastLoadedLine = 0;
  private readonly sent: Batch[] = [];
  /** The commands of the open transaction, whose results come with EXEC. */
  private readonly queued: FileCommand[] = [];
  private readonly failures: (FileCommand & { readonly error: ClientError | UserError })[] = [];

  constructor(
    private readonly keys: Pick<Keys, 'pipeline'>,
    private readonly traits: EngineTraits,
    private readonly name: string,
    private readonly onProgress: (loaded: number) => void,
  ) {}

  /** Resolves once there is room for more. */
  async load(commands: readonly FileCommand[]): Promise<void> {
    const countMax = BATCH_COMMANDS[hasOwnLog(this.traits) ? 'withOwnLog' : 'without'];
    let batch: FileCommand[] = [];
    let bytes = 0;
    for (const command of commands) {
      batch.push(command);
      bytes += requestBytes(command.words);
      // Long commands must not pile up.
      const mustWait = bytes >= BATCH_BYTES;
      if (batch.length < countMax && !mustWait) continue;
      await this.send(batch);
      if (mustWait) await this.finish();
      [batch, bytes] = [[], 0];
    }
    if (batch.length > 0) await this.send(batch);
  }

  /** Resolves once every command has succeeded. */
  async finish(): Promise<void> {
    for (const batch of this.sent.splice(0)) await this.receive(batch);
    const [first] = this.failures;
    if (first === undefined) return;
    const { code, hint, message } = explainClientError(first.error);
    const start = first.words.slice(0, 2).map((word) => toPrintable(word.slice(0, SHOWN_BYTES)));
    const isUncertain = this.failures.some(({ error }) => error.code === 'UNKNOWN_OUTCOME');
    throw new FailedCommandError(
      isUncertain ? 'UNKNOWN_OUTCOME' : code,
      `Line ${first.line} of ${this.name} (${start.join(' ')}) failed. ${sentence(message)}\n${this.describeLoaded()}`,
      hint,
    );
  }

  private async send(commands: readonly FileCommand[]): Promise<void> {
    const oldest = this.sent.length >= BATCHES_AT_ONCE ? this.sent.shift() : undefined;
    if (oldest !== undefined) await this.receive(oldest);
    if (this.failures.length > 0) await this.finish();
    this.sent.push({ commands, outcomes: this.keys.pipeline(commands.map(({ words }) => words)) });
  }

  private async receive(batch: Batch): Promise<void> {
    const outcomes = await batch.outcomes;
    batch.commands.forEach((command, place) => {
      const outcome = outcomes[place] ?? null;
      if (outcome instanceof SimpleString && outcome.text === QUEUED.text) this.queued.push(command);
      else {
        if (this.queued.length > 0 && /^(?:EXEC|DISCARD)$/.test(nameOf(command.words)))
          this.endTransaction(outcome);
        this.count(command, outcome);
      }
    });
    this.onProgress(this.loaded);
    markStep();
  }

  private endTransaction(outcome: Outcome): void {
    for (const [place, command] of this.queued.splice(0).entries()) {
      if (Array.isArray(outcome)) this.count(command, outcomeOf(outcome[place], command));
      else if (outcome instanceof Error) this.count(command, outcome);
    }
  }

  private count(command: FileCommand, outcome: Outcome): void {
    if (isOperatingError(outcome)) this.failures.push({ ...command, error: outcome });
    else {
      this.loaded += 1;
      this.lastLoadedLine = command.line;
    }
  }

  private describeLoaded(): string {
    const { failures, lastLoadedLine, loaded } = this;
    const gaps = failures.map(({ line }) => line).filter((line) => line < lastLoadedLine);
    const some = gaps.sort((one, other) => one - other).slice(0, SHOWN_LINES);
    const more = gaps.length > some.length ? ` and ${formatNumber(gaps.length - some.length)} more` : '';
    const except =
      gaps.length === 0 ? '' : `, except line${gaps.length > 1 ? 's' : ''} ${some.join(', ')}${more}`;
    const certain =
      loaded === 0
        ? 'No command of this file succeeded.'
        : `Loaded ${formatCount(loaded, 'command')}: everything up to line ${lastLoadedLine}${except}.`;
    const unknown = failures.findLast(({ error }) => error.code === 'UNKNOWN_OUTCOME');
    return unknown === undefined ? certain : `${certain} Others up to line ${unknown.line} may have run too.`;
  }
}

function outcomeOf(reply: Reply, { words }: FileCommand): Outcome {
  if (!(reply instanceof ErrorReply)) return reply;
  return (
    failedScript(reply, words[0] ?? '', 'REFUSED') ??
    new UserError('REFUSED', `The cluster rejected it within its transaction: ${toReadable(reply.message)}`)
  );
}
