/**
 * CLIENT PAUSE: for some time this node takes no requests, or no writes, from its clients; they wait.
 * Commands that conclave itself uses are still answered, and so is CLIENT, so a pause can be ended. A rewind holds writes
 * in the same way, without changing a pause that a client has begun.
 */
import { calledIn } from '../../../../base/resp/catalog/specification.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { WAIT_MS_MAX } from '../../../../base/text/duration.js';
import { TOOL_COMMANDS } from '../../../../contracts/faults/tool-commands.js';
import { commandTable } from '../../../store/commands/command-table.js';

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
  private timer: NodeJS.Timeout | null = null;
  private hold: NodeJS.Timeout | null = null;

  /** `ended` is called when requests may be taken again. */
  constructor(private readonly ended: () => void) {}

  /** If pauses overlap, the later end and the stricter mode apply. */
  begin(mode: PauseMode, durationMs: number): void {
    this.mode = this.mode === 'ALL' ? 'ALL' : mode;
    this.untilMs = Math.max(this.untilMs, performance.now() + durationMs);
    this.wait();
  }

  end(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
    this.untilMs = 0;
    if (this.mode === null) return;
    this.mode = null;
    this.ended();
  }

  /** Replaces the hold before it, so 0 ends that. */
  holdWrites(durationMs: number): void {
    const { hold } = this;
    if (hold !== null) clearTimeout(hold);
    this.hold = durationMs > 0 ? setTimeout(() => this.holdWrites(0), durationMs).unref() : null;
    if (hold !== null && this.hold === null) this.ended();
  }

  get isActive(): boolean {
    return this.mode !== null || this.hold !== null;
  }

  /**
   * Whether a command must wait. `name` is in upper case; `writes`: for EXEC, whether the transaction changes keys;
   * `words`: for a command with subcommands, all of it.
   */
  holds(name: string, writes: boolean, words: readonly BinaryString[] = []): boolean {
    if (!this.isActive || NEVER_PAUSED.has(name)) return false;
    const command = commandTable.get(name);
    const flags = command === undefined ? [] : calledIn(command.specification, words).flags;
    return this.mode === 'ALL' || writes || flags.includes('write') || flags.includes('may_replicate');
  }

  private wait(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    const leftMs = this.untilMs - performance.now();
    const isOver = leftMs <= 0;
    if (isOver) this.end();
    else this.timer = setTimeout(() => this.wait(), Math.min(Math.ceil(leftMs), WAIT_MS_MAX));
  }
}
