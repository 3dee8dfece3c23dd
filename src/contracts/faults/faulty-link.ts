/** Decides whether and when messages on a link arrive, in one direction, according to the link's rules. */
import { hasEffect, isSlowing, type LinkRule, losesAll } from './link-rule.js';

/** A throttled link queues as much as it can carry within this time. Anything beyond that is lost. */
const LINE_QUEUE_MS_MAX = 1000;

/** The condition of a link under its rules, from best to worst. With several rules, the worst one counts. */
export const LINK_CONDITIONS = ['ok', 'slow', 'lossy', 'cut'] as const;

export type LinkCondition = (typeof LINK_CONDITIONS)[number];

export interface CarriedMessage {
  readonly bytes: number;
  /** Whether the receiver can handle getting the message twice. */
  readonly mayRepeat: boolean;
}

export class FaultyLink {
  readonly rules: readonly LinkRule[];
  readonly isCut: boolean;
  /** When a throttled link will have sent everything in its queue. */
  private lineFreeAtMs = 0;
  /** The latest arrival time so far, not counting reordering. Keeps messages in order. */
  private lastInOrderAtMs = 0;

  /** `random` returns numbers in [0, 1). `travelMs` returns how long a message takes without faults. */
  constructor(
    rules: readonly LinkRule[],
    private readonly random: () => number,
    private readonly travelMs: () => number = () => 0,
  ) {
    this.rules = rules.filter(hasEffect);
    this.isCut = rules.some(({ type }) => type === 'cut');
  }

  get condition(): LinkCondition {
    if (this.rules.some(losesAll)) return 'cut';
    if (this.rules.some(({ type }) => type === 'drop')) return 'lossy';
    return this.rules.some(isSlowing) ? 'slow' : 'ok';
  }

  /** How long a throttled link is busy with a message of this size, in milliseconds. */
  busyMs(bytes: number): number {
    const times = this.rules.map((rule) =>
      rule.type === 'throttle' ? (1000 * bytes) / rule.bytesPerSecond : 0,
    );
    return times.reduce((total, ms) => total + ms, 0);
  }

  /** The times at which a message sent now arrives: none if it is lost, two if it is duplicated. */
  arrivalsOf({ bytes, mayRepeat }: CarriedMessage, nowMs: number): readonly number[] {
    if (this.isCut || this.strikes('drop') || !this.fitsOnLine(bytes, nowMs)) return [];
    const arrivalMs = this.arrivalMs(nowMs);
    return mayRepeat && this.strikes('duplicate') ? [arrivalMs, this.arrivalMs(nowMs)] : [arrivalMs];
  }

  /** When a message sent now arrives, provided that it is not lost. */
  arrivalMs(nowMs: number): number {
    let inOrderAtMs = Math.max(this.lineFreeAtMs, nowMs);
    let ownTimeMs = this.travelMs();
    for (const rule of this.rules) {
      if (rule.type === 'delay') inOrderAtMs += rule.delayMs + this.random() * rule.jitterMs;
      else if (rule.type === 'reorder') ownTimeMs += this.random() * rule.withinMs;
    }
    this.lastInOrderAtMs = Math.max(this.lastInOrderAtMs, inOrderAtMs);
    return this.lastInOrderAtMs + ownTimeMs;
  }

  private strikes(type: 'drop' | 'duplicate'): boolean {
    return this.rules.some((rule) => rule.type === type && this.random() < rule.probability);
  }

  /** Queues the message on a throttled link. Returns false if the queue is full. */
  private fitsOnLine(bytes: number, nowMs: number): boolean {
    for (const rule of this.rules) {
      if (rule.type !== 'throttle') continue;
      if (this.lineFreeAtMs - nowMs > LINE_QUEUE_MS_MAX) return false;
      this.lineFreeAtMs = Math.max(this.lineFreeAtMs, nowMs) + (1000 * bytes) / rule.bytesPerSecond;
    }
    return true;
  }
}
