/** Makes a read of one shard wait for the earlier writes of this node to its hash slot. `shared/write-order.ts` has the reason. */
import type { ReadCommand, WriteCommand } from '../../../../store/command.js';
import { hasScripts } from '../../../../store/commands/scripts/script-entries.js';
import type { Answer } from '../../../contract/engine.js';
import type { StepFeed } from '../../../contract/step-feed.js';
import { slotOfCommand } from '../../../shared/command-shard.js';
import { OpenWrites } from '../../../shared/open-writes.js';
import type { WriteOrder } from '../../../shared/write-order.js';

/** Takes a write to the shard. */
type Submit = (command: WriteCommand, answer: Answer, isWanted?: () => boolean) => void;

export class SlotOrder {
  private readonly open: OpenWrites;
  /** The numbers of the newest writes: to each slot, to the shard as a whole, and of either kind. */
  private readonly newestBySlot = new Map<number, number>();
  private newestToAll = 0;
  private newest = 0;

  constructor(
    private readonly order: WriteOrder,
    steps: StepFeed,
    private readonly submit: Submit,
  ) {
    this.open = new OpenWrites(steps);
  }

  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void {
    if (this.order.isHolding) this.order.postpone(() => this.begin(command, answer, isWanted));
    else this.begin(command, answer, isWanted);
  }

  /** The number of the newest write that may change the reply to a read; 0 if there is none. */
  newestWriteFor(command: ReadCommand): number {
    const slot = onlySlotOf(command);
    return slot === null ? this.newest : Math.max(this.newestBySlot.get(slot) ?? 0, this.newestToAll);
  }

  /** If so, pass the read to `afterWrites`. */
  delays(command: ReadCommand): boolean {
    return !this.open.isEmpty && this.open.delays(this.newestWriteFor(command));
  }

  afterWrites(command: ReadCommand, start: () => void): void {
    this.open.after(this.newestWriteFor(command), start);
  }

  afterAllWrites(start: () => void): void {
    this.open.after(this.newest, start);
  }

  private begin(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void {
    const write = this.open.begin(this.order.next());
    const slot = onlySlotOf(command);
    this.newest = write.number;
    if (slot === null) this.newestToAll = write.number;
    else this.newestBySlot.set(slot, write.number);
    const ended: Answer = (reply) => {
      this.open.end(write);
      answer(reply);
    };
    this.submit(command, ended, isWanted);
  }
}

/** Null if the command may use any key of the shard, as a script may. */
function onlySlotOf(command: WriteCommand): number | null {
  const slot = command.kind === 'clock' || hasScripts(command) ? null : slotOfCommand(command);
  return typeof slot === 'number' ? slot : null;
}
