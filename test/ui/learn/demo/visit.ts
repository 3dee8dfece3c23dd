/** A guided tour on a dashboard that a test feeds by hand. */
import { onTestFinished } from 'vitest';
import type { KeyUse } from '../../../../src/cluster/api/key-use.js';
import { press } from '../../../../src/ui/dashboard/control/focus.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import type { Caption } from '../../../../src/ui/dashboard/source.js';
import type { Story } from '../../../../src/ui/learn/demo/story.js';
import { Tour } from '../../../../src/ui/learn/demo/tour.js';
import { captionOf } from '../../../../src/ui/learn/demo/tour-caption.js';
import { NOON_MS } from '../../dashboard/cluster.js';
import { Desk } from '../../dashboard/hand-fed-source.js';

export class Visit {
  readonly tour: Tour;
  readonly caption: Caption;
  nowMs = NOON_MS;
  private readonly reports = new Map<string, Extract<Observation, { type: 'report' }>>();

  constructor(
    story: Story,
    readonly desk = new Desk(),
    readonlyCluster: string | null = null,
  ) {
    desk.source.nowMs = (): number => this.nowMs;
    this.tour = new Tour(desk.store, story, readonlyCluster);
    this.caption = captionOf(this.tour, desk.controller);
    onTestFinished(this.caption.subscribe(() => undefined));
  }

  get text(): string {
    return this.tour.current().join('\n');
  }

  /** Every node reports again, the same as before unless `changes` has news of it. Returns the suggested line. */
  async see(...changes: readonly Observation[]): Promise<string | null> {
    this.nowMs += 1;
    for (const change of changes) if (change.type === 'report') this.reports.set(change.node, change);
    await this.desk.feed(...[...this.reports.values()].map((report) => ({ ...report, timeMs: this.nowMs })));
    return this.tour.suggestion();
  }

  /** A line has succeeded. Returns the line that is suggested before any further report. */
  ran(kind: KeyUse['kind'] | null, key = 'user:1001'): string | null {
    this.tour.onAnswer({ line: 'typed', ok: true, use: kind && { kind, key, command: [] } });
    return this.tour.suggestion();
  }

  failed(line: string): Promise<string | null> {
    this.tour.onAnswer({ line, ok: false, use: null });
    return this.see();
  }

  press(...keys: readonly string[]): void {
    for (const key of keys) press(this.desk.controller, key, this.caption);
    this.desk.controller.letters?.settle();
  }
}
