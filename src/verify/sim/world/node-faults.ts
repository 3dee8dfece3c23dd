/** The faults in force at the disk, the clocks and the clients of a simulated node. */
import { diskError } from '../../../contracts/faults/disk-rule.js';
import type { NodeFault } from '../../../contracts/faults/node-fault.js';
import type { NodeClock } from './clock.js';
import type { DiskOperation } from './disk/simulated-file.js';
import type { EventQueue } from './event-queue.js';

export const DISK_LATENCY_MS_MAX = 0.4;

type OwnFault = Extract<NodeFault, { readonly of: 'disk' | 'clock' | 'clients' }>;
type RuleType = OwnFault['rule']['type'];

export class NodeFaults {
  diskLatencyMsMax: number = DISK_LATENCY_MS_MAX;
  failsReads = false;
  private rules: readonly (OwnFault['rule'] & { readonly sinceMs: number })[] = [];
  /** Each completes an action that a rule is holding back, if that rule has ended. */
  private readonly waiting = new Set<() => void>();

  constructor(
    private readonly queue: EventQueue,
    private readonly clock: NodeClock,
    private readonly checkDisk: () => void,
  ) {}

  /** Returns a function that ends the fault. */
  add(fault: OwnFault): () => void {
    const rule = { ...fault.rule, sinceMs: this.queue.nowMs };
    this.rules = [...this.rules, rule];
    this.apply(fault, 1);
    return () => {
      this.rules = this.rules.filter((other) => other !== rule);
      this.apply(fault, -1);
      for (const retry of [...this.waiting]) retry();
    };
  }

  /** Whether such a rule is in force, and began no earlier than `fromMs`. */
  has(type: RuleType, fromMs = 0): boolean {
    return this.rules.some((rule) => rule.type === type && rule.sinceMs >= fromMs);
  }

  errorOf(operation: DiskOperation): Error | null {
    const isRead = operation === 'read' || operation === 'list';
    return this.has('failing') || (isRead && this.failsReads) ? diskError('failing') : null;
  }

  /** Runs `action` after the delay of a slow disk or of replies to clients, or as soon as that fault ends. */
  delay(type: 'slow' | 'delay', action: () => void): void {
    const rules = this.rules.flatMap((rule) => (rule.type === type ? [rule] : []));
    const delayMs = rules.reduce((total, rule) => total + rule.delayMs, 0);
    const dueMs = this.queue.nowMs + delayMs;
    const retry = this.hold(
      () => this.queue.nowMs < dueMs && rules.every((rule) => this.rules.includes(rule)),
      action,
    );
    if (delayMs > 0) this.queue.at(dueMs, retry);
  }

  /** Delivers the request of a client, unless its connection is reset. */
  passRequest(deliver: () => void): void {
    if (!this.has('reset')) this.hold(() => this.has('cut'), deliver);
  }

  /** Delivers a reply on a connection that was opened at `connectedMs`, unless that is reset. */
  passReply(connectedMs: number, deliver: () => void): void {
    const isWithheld = (): boolean => this.has('cut') || this.has('half-open', connectedMs);
    if (!this.has('reset')) this.delay('delay', () => this.hold(isWithheld, deliver));
  }

  private hold(isHeld: () => boolean, action: () => void): () => void {
    const retry = (): void => {
      if (!isHeld() && this.waiting.delete(retry)) action();
    };
    if (isHeld()) this.waiting.add(retry);
    else action();
    return retry;
  }

  /** `sign` is 1 when the fault begins, and -1 when it ends. */
  private apply({ of, rule }: OwnFault, sign: number): void {
    if (of === 'disk') this.checkDisk();
    if (rule.type === 'shift') this.clock.jump(sign * rule.byMs);
    if (rule.type !== 'drift') return;
    this.clock.setRate(this.rules.reduce((rate, each) => rate * (each.type === 'drift' ? each.rate : 1), 1));
  }
}
