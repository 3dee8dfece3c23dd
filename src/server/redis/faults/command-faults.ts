/** The faults for single commands that are in force, and their counts. `../interception` has their effects. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { toReadable } from '../../../base/text/printable.js';
import { type CommandRule, losesBatch } from '../../../contracts/faults/command-rule.js';
import { type FaultIdentity, journalFileName } from '../../../contracts/faults/journal.js';
import { LateMessages } from '../../../contracts/faults/late-messages.js';
import type { FrontEndHost, Journal } from '../host.js';
import { compileKeyMatch, compileKeyPattern, compileMatch, type SentCommand } from './command-match.js';
import { EarlierReads } from './earlier-reads.js';

/** How much of a struck command the journal keeps. */
const NOTED_KEYS_MAX = 4;
const NOTED_KEY_BYTES_MAX = 200;

interface CommandFaultsOptions extends Pick<FrontEndHost, 'openJournal' | 'scheduler'> {
  readonly configuration: { readonly nodeId: string };
}

export class CommandFaults {
  /** In the order in which they began. */
  inForce: readonly CommandFault[] = [];
  private readonly late: LateMessages;

  constructor(private readonly options: CommandFaultsOptions) {
    this.late = new LateMessages(options.scheduler, Number.POSITIVE_INFINITY, () => {});
  }

  get isActive(): boolean {
    return this.inForce.length > 0;
  }

  get mayLoseBatch(): boolean {
    return this.isActive && this.inForce.some((fault) => losesBatch(fault.rule.effect) && !fault.isSpent);
  }

  hasCutOff(connection: Connection): boolean {
    return this.inForce.some(({ cutOff }) => cutOff.has(connection));
  }

  /** Replaces all faults. Replies that an ended one has delayed are sent at once. */
  set(faults: readonly (FaultIdentity & { readonly rule: CommandRule })[]): void {
    const before = this.inForce;
    this.inForce = faults.map((fault) => {
      const name = journalFileName(fault);
      return (
        before.find((each) => each.journal.name === name) ?? new CommandFault(fault.rule, name, this.options)
      );
    });
    for (const fault of before) if (!this.inForce.includes(fault)) fault.end();
    this.late.deliverHealed();
  }

  /** Calls `send` after the time, or when the fault ends. */
  delay(fault: CommandFault, delayMs: number, send: () => void): void {
    this.late.add(this.options.scheduler.nowMs() + delayMs, 0, send, () => !this.inForce.includes(fault));
  }
}

interface Connection {
  readonly isClosed: boolean;
  destroy(): void;
}

export class CommandFault {
  readonly journal: Journal;
  readonly matches: (command: SentCommand) => boolean;
  readonly matchesKey: (command: SentCommand) => boolean;
  readonly coversKey: (key: BinaryString) => boolean;
  readonly earlierReads = new EarlierReads();
  /** The connections that the effect `cut-off` has struck. */
  readonly cutOff = new WeakSet<Connection>();
  private silenced: readonly Connection[] = [];

  constructor(
    readonly rule: CommandRule,
    journalName: string,
    private readonly options: CommandFaultsOptions,
  ) {
    this.matches = compileMatch(rule);
    this.matchesKey = compileKeyMatch(rule);
    this.coversKey = compileKeyPattern(rule);
    this.journal = options.openJournal(journalName, rule);
  }

  /** Whether it has struck as often as it may, as far as this node has read. */
  get isSpent(): boolean {
    return this.journal.summary.isSpent;
  }

  /** Counts the matching commands of one request, up to the first that is struck. True if there is one. */
  strikes(commands: readonly SentCommand[], matches: CommandFault['matches'] = this.matches): boolean {
    const command = commands.find(
      (each) => !this.isSpent && matches(each) && this.journal.append({ type: 'match' }),
    );
    if (command === undefined) return false;
    this.journal.append({
      type: 'strike',
      atMs: this.options.scheduler.wallMs(),
      node: this.options.configuration.nodeId,
      command: command.specification.name,
      keys: command.keys.slice(0, NOTED_KEYS_MAX).map((key) => toReadable(key.slice(0, NOTED_KEY_BYTES_MAX))),
    });
    return true;
  }

  /** A connection that has lost replies cannot continue, since later ones would be taken for them. */
  closeInTheEnd(connection: Connection): void {
    this.silenced = [...this.silenced.filter(({ isClosed }) => !isClosed), connection];
  }

  end(): void {
    this.journal.close();
    for (const connection of this.silenced) connection.destroy();
  }

  /** The digests of the writes whose replies it has struck, on any node. */
  unanswered(): ReadonlyMap<string, unknown> {
    this.journal.catchUp();
    return this.journal.summary.repeats.struck;
  }
}
