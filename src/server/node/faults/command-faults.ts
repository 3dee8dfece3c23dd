/** The faults for single commands that are in force, and their counts. `clients/strikes` has their effects. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { Random } from '../../../base/random/random.js';
import { toReadable } from '../../../base/text/printable.js';
import type { CommandRule } from '../../../contracts/faults/command-rule.js';
import {
  type FaultIdentity,
  type JournalRecord,
  journalFileName,
} from '../../../contracts/faults/journal.js';
import type { NodeLog } from '../node-log.js';
import { compileMatch, type SentCommand } from './command-match.js';
import { FaultJournal } from './fault-journal.js';
import { LateMessages } from './late-messages.js';

/** How much of a struck command the journal keeps. */
const NOTED_KEYS_MAX = 4;
const NOTED_KEY_BYTES_MAX = 200;
/** A client retries soon, so a fault without a limit may forget its oldest strikes. */
const UNANSWERED_MAX = 10_000;

export interface CommandFaultsOptions {
  readonly node: string;
  /** See `JOURNALS_FOLDER`. */
  readonly journalsFolder: string;
  readonly log: NodeLog;
}

export class CommandFaults {
  /** In the order in which they began. */
  inForce: readonly CommandFault[] = [];
  private readonly late = new LateMessages(Number.POSITIVE_INFINITY, () => {});

  constructor(private readonly options: CommandFaultsOptions) {}

  /** Without faults, this is the only check for each request. */
  get isActive(): boolean {
    return this.inForce.length > 0;
  }

  /** Replaces all faults. Replies that an ended one has delayed are sent at once. */
  set(faults: readonly (FaultIdentity & { readonly rule: CommandRule })[]): void {
    const before = this.inForce;
    this.inForce = faults.map((fault) => {
      const file = join(this.options.journalsFolder, journalFileName(fault));
      return before.find((each) => each.file === file) ?? new CommandFault(fault.rule, file, this.options);
    });
    for (const fault of before) if (!this.inForce.includes(fault)) fault.journal.close();
    this.late.deliverHealed();
  }

  /** Calls `send` after the time, or when the fault ends. */
  delay(fault: CommandFault, delayMs: number, send: () => void): void {
    this.late.add(performance.now() + delayMs, 0, send, () => !this.inForce.includes(fault));
  }
}

/** Every node replays the matches of the journal with the same seed, so all agree on which of them are struck. */
export class CommandFault {
  readonly journal: FaultJournal;
  readonly matches: (command: SentCommand) => boolean;
  private readonly random: Random;
  private readonly node: string;
  private readonly struckWrites = new Set<string>();
  private matched = 0;
  private struck = 0;
  /** The match that this node is appending. */
  private own = { by: '', isStruck: false };

  constructor(
    readonly rule: CommandRule,
    readonly file: string,
    { log, node }: CommandFaultsOptions,
  ) {
    this.node = node;
    this.matches = compileMatch(rule);
    this.random = new Random(rule.seed, 'command');
    this.journal = new FaultJournal(file, log, (record) => this.replay(record));
  }

  /** Whether it has struck as often as it may, as far as this node has read. */
  get isSpent(): boolean {
    return this.rule.times !== null && this.struck >= this.rule.times;
  }

  /** Counts the matching commands of one request, up to the first that is struck. True if there is one. */
  strikes(commands: readonly SentCommand[]): boolean {
    const command = commands.find((each) => !this.isSpent && this.matches(each) && this.count());
    if (command === undefined) return false;
    this.journal.append({
      type: 'strike',
      atMs: Date.now(),
      node: this.node,
      command: command.specification.name,
      keys: command.keys.slice(0, NOTED_KEYS_MAX).map((key) => toReadable(key.slice(0, NOTED_KEY_BYTES_MAX))),
    });
    return true;
  }

  /** The digests of the writes whose replies it has struck, on any node. */
  unanswered(): ReadonlySet<string> {
    this.journal.catchUp();
    return this.struckWrites;
  }

  private count(): boolean {
    this.own = { by: randomUUID(), isStruck: false };
    this.journal.append({ type: 'match', by: this.own.by });
    return this.own.isStruck;
  }

  private replay(record: JournalRecord): void {
    if (record.type === 'unanswered') {
      const { struckWrites } = this;
      const [oldest = ''] = struckWrites;
      if (struckWrites.size >= UNANSWERED_MAX) struckWrites.delete(oldest);
      struckWrites.add(record.request);
    }
    if (record.type !== 'match') return;
    this.matched += 1;
    if (this.matched <= this.rule.skip || this.isSpent || !this.random.chance(this.rule.probability)) return;
    this.struck += 1;
    if (record.by === this.own.by) this.own.isStruck = true;
  }
}
