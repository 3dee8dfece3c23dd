/**
 * Assigns each client a lane of the picture. Clients that were never active at the same time share one. If there are still
 * too many, the last lane is for all others.
 */

import { toPrintableText } from '../../../base/text/printable.js';
import { clipped } from '../../check/operation-text.js';
import type { RunOperation } from '../run.js';
import type { Incident } from './incidents.js';

const LANES_MAX = 64;
const NAME_WIDTH_MAX = 24;

/** When a client sent its first operation, and when its last one ended. */
interface Activity {
  readonly client: string;
  fromMs: number;
  untilMs: number;
}

export class Lanes {
  /** From top to bottom. Each is named after its first client. */
  readonly names: readonly string[];
  private readonly laneOf = new Map<string, number>();

  /** Clients that took part in an incident always have a lane. */
  constructor(operations: readonly RunOperation[], incidents: readonly Incident[]) {
    const lanes = shareLanes(activitiesOf(operations, incidents));
    const shown = lanes.length <= LANES_MAX ? lanes : lanes.slice(0, LANES_MAX - 1);
    const { compare } = new Intl.Collator('en', { numeric: true });
    shown.sort(([one = ''], [other = '']) => compare(one, other));
    for (const [lane, clients] of shown.entries()) {
      for (const client of clients) this.laneOf.set(client, lane);
    }
    const others = lanes.slice(shown.length).flat().length;
    this.names = [
      ...shown.map(([first = '']) => this.nameOf(first)),
      ...(others === 0 ? [] : [`${others} others`]),
    ];
  }

  nameOf(client: string): string {
    return clipped(toPrintableText(client), NAME_WIDTH_MAX);
  }

  /** Whether the operation's client is in a lane that is named. */
  isNamed({ client }: RunOperation): boolean {
    return this.laneOf.has(client);
  }

  of({ client }: RunOperation): number {
    return this.laneOf.get(client) ?? this.names.length - 1;
  }
}

/** Those that took part in an incident first, then in order of time. */
function activitiesOf(
  operations: readonly RunOperation[],
  incidents: readonly Incident[],
): readonly Activity[] {
  const activities = new Map<string, Activity>();
  for (const { client, endedMs, invokedMs } of operations) {
    const activity = activities.get(client);
    if (activity === undefined) {
      activities.set(client, { client, fromMs: invokedMs, untilMs: endedMs });
      continue;
    }
    activity.fromMs = Math.min(activity.fromMs, invokedMs);
    activity.untilMs = Math.max(activity.untilMs, endedMs);
  }
  const involved = new Set<string>();
  for (const { contradicting, related } of incidents) {
    for (const { client } of [...contradicting, ...related]) involved.add(client);
  }
  const rankOf = ({ client }: Activity): number => (involved.has(client) ? 0 : 1);
  return [...activities.values()].sort(
    (one, other) => rankOf(one) - rankOf(other) || one.fromMs - other.fromMs,
  );
}

/** The clients of each lane. */
function shareLanes(activities: readonly Activity[]): string[][] {
  const lanes: { readonly clients: string[]; untilMs: number }[] = [];
  for (const { client, fromMs, untilMs } of activities) {
    const free = lanes.find((lane) => lane.untilMs < fromMs);
    if (free === undefined) {
      lanes.push({ clients: [client], untilMs });
      continue;
    }
    free.clients.push(client);
    free.untilMs = untilMs;
  }
  return lanes.map(({ clients }) => clients);
}
