/** Counts the faults of a schedule that met an application: it was connected when one began, or sent a command before its end. */

import { findKind } from '../../contracts/faults/catalogue.js';
import type { TrafficCounts } from '../../contracts/recording/recording.js';

export class Encounters {
  private met = 0;
  /** The step that is beginning; null for one that is no fault. */
  private next: TrafficCounts | null = null;
  /** Faults in force that began without a client, with the number of commands until then. */
  private waiting: { readonly text: string; readonly commands: number }[] = [];

  constructor(private readonly counts: () => TrafficCounts) {}

  /** A step is about to begin. A repair, such as `heal`, counts as the end of all faults. */
  reached(what: 'fault' | 'repair' | 'setting'): void {
    if (what === 'repair') this.end(() => true);
    this.next = what === 'fault' ? this.counts() : null;
  }

  /** Not called for a step that was not possible. */
  began(text: string): void {
    const { next } = this;
    this.next = null;
    if (next === null) return;
    if (next.connections > 0) this.met += 1;
    else this.waiting.push({ text, commands: next.commands });
  }

  ended(text: string): void {
    const first = this.waiting.find((fault) => fault.text === text);
    this.end((fault) => fault === first);
  }

  /** Call it once the command has ended. */
  total(): number {
    this.end(() => true);
    return this.met;
  }

  private end(isOver: (fault: object) => boolean): void {
    const over = this.waiting.filter(isOver);
    if (over.length === 0) return;
    const { commands } = this.counts();
    this.met += over.filter((fault) => commands > fault.commands).length;
    this.waiting = this.waiting.filter((fault) => !over.includes(fault));
  }
}

export function stepKindOf({ words }: { readonly words: readonly string[] }): 'fault' | 'repair' | 'setting' {
  const kind = findKind(words[0] ?? '');
  return kind?.isRepair ? 'repair' : kind?.isSetting ? 'setting' : 'fault';
}
