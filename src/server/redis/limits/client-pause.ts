/**
 * CLIENT PAUSE: for some time this node takes no requests, or no writes, from its clients; they wait.
 * Commands that conclave itself uses are still answered, and so is CLIENT, so a pause can be ended. A rewind holds writes
 * in the same way, without changing a pause that a client has begun.
 */
import type { Cancel, Scheduler } from '../../../base/host/scheduler.js';
import { calledIn } from '../../../base/resp/catalog/specification.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { TOOL_COMMANDS } from '../../../contracts/faults/tool-commands.js';
import { commandTable } from '../../store/commands/command-table.js';

export type PauseMode = 'WRITE' | 'ALL';

/** With those that a client needs to end the pause, or to leave. */
const NEVER_PAUSED: ReadonlySet<string> = new Set([
  ...TOOL_COMMANDS,
  'AUTH',
  'CLIENT',
  'CLUSTER',
  'HELLO',
  'INFO',
  'QUIT',
  'RESET',
]);

export class ClientPause {
  private mode: PauseMode | null = null;
  private untilMs = 0;
  private cancelTimer: Cancel | undefined;
  /** Null unless writes are held. */
  private cancelHold: Cancel | null = null;

  /** `ended` is called when requests may be taken again. */
  constructor(
    private readonly scheduler: Scheduler,
    private readonly ended: () => void,
  ) {}

  /** If pauses overlap, the later end and the stricter mode apply. */
  begin(mode: PauseMode, durationMs: number): void {
    this.mode = this.mode === 'ALL' ? 'ALL' : mode;
    this.untilMs = Math.max(this.untilMs, this.scheduler.nowMs() + durationMs);
    this.wait();
  }

  end(): void {
    this.cancelTimer?.();
    this.untilMs = 0;
    if (this.mode === null) return;
    this.mode = null;
    this.ended();
  }

  /** Replaces the hold before it, so 0 ends that. */
  holdWrites(durationMs: number): void {
    const { cancelHold } = this;
    cancelHold?.();
    this.cancelHold =
      durationMs > 0 ? this.scheduler.after(durationMs, () => this.holdWrites(0), false) : null;
    if (cancelHold !== null && this.cancelHold === null) this.ended();
  }

  get isActive(): boolean {
    return this.mode !== null || this.cancelHold !== null;
  }

  /** Whether a client has begun a pause that has not ended. */
  get isByClient(): boolean {
    return this.mode !== null;
  }

  /**
   * Whether a command must wait. `name` is in upper case; `writes`: for EXEC, whether the transaction changes keys;
   * `words`: for a command with subcommands, all of it. A probe may still read, since that is how it tells whether the node serves.
   */
  holds(name: string, writes: boolean, words: readonly BinaryString[] = [], isProbe = false): boolean {
    if (!this.isActive || NEVER_PAUSED.has(name)) return false;
    const command = commandTable.get(name);
    const flags = command === undefined ? [] : calledIn(command.specification, words).flags;
    const holdsReads = this.mode === 'ALL' && !isProbe;
    return holdsReads || writes || flags.includes('write') || flags.includes('may_replicate');
  }

  private wait(): void {
    this.cancelTimer?.();
    const leftMs = this.untilMs - this.scheduler.nowMs();
    if (leftMs <= 0) this.end();
    else this.cancelTimer = this.scheduler.after(Math.ceil(leftMs), () => this.wait());
  }
}
