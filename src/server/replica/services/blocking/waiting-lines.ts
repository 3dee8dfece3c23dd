/** The blocked clients of a node, in one line for each key, and the lines whose keys have to be looked at. */
import type { BinaryString, Reply } from '../../../../base/resp/reply.js';
import type { Change } from '../../../store/changes/change.js';
import type { Answer } from '../../contract/engine.js';
import type { Wait } from './wait.js';

export interface WaitingClient {
  readonly answer: Answer;
  /** Called once the command has found nothing, so that it really waits. */
  blocked?(): void;
}

export interface Waiter {
  readonly wait: Wait;
  readonly client: WaitingClient;
  /** Rises with each waiter of the node. */
  readonly arrival: number;
  /** One for each of its keys. */
  readonly lines: readonly Line[];
  /** Whether its keys had nothing for it at some moment since it arrived. Only then may it time out. */
  isBlocked: boolean;
  isAttempting: boolean;
  /** What it gets unless an attempt succeeds; undefined while it wants to wait. */
  ending: Reply | undefined;
  cancelTimer(): void;
}

export interface Line {
  readonly database: number;
  readonly key: BinaryString;
  /** In order of arrival. */
  readonly waiters: Set<Waiter>;
  /** How many of them read for each consumer group. */
  readonly groups: Map<BinaryString, number>;
}

export class WaitingLines {
  /** In order of arrival. */
  readonly waiters = new Set<Waiter>();
  /** Lines whose keys may have changed since they were last read. */
  readonly due = new Set<Line>();
  private readonly lines = new Map<string, Line>();

  get keyCount(): number {
    return this.lines.size;
  }

  find(database: number, key: BinaryString): Line | undefined {
    return this.lines.get(nameOf(database, key));
  }

  /** Creates the line if there is none. It must get a waiter. */
  open(database: number, key: BinaryString): Line {
    const line = this.find(database, key) ?? { database, key, waiters: new Set(), groups: new Map() };
    this.lines.set(nameOf(database, key), line);
    return line;
  }

  add(waiter: Waiter): void {
    this.waiters.add(waiter);
    for (const line of waiter.lines) {
      line.waiters.add(waiter);
      countGroup(line, waiter, 1);
      this.due.add(line);
    }
  }

  remove(waiter: Waiter): void {
    this.waiters.delete(waiter);
    for (const line of waiter.lines) {
      line.waiters.delete(waiter);
      countGroup(line, waiter, -1);
      if (line.waiters.size > 0) continue;
      this.lines.delete(nameOf(line.database, line.key));
      this.due.delete(line);
    }
  }

  markKey(database: number, key: BinaryString): void {
    const line = this.find(database, key);
    if (line !== undefined) this.due.add(line);
  }

  markAll(): void {
    for (const line of this.lines.values()) this.due.add(line);
  }

  /** Marks the lines to which a change can matter. */
  note(change: Change): void {
    if (change.kind === 'put') this.markKey(change.database, change.key);
    else if (change.kind === 'flush' || change.kind === 'swap') this.markAll();
    else if (change.kind === 'delete' || change.kind === 'expire') {
      // Only the readers of a group stop waiting for a key that is gone.
      const line = this.find(change.database, change.key);
      if (line !== undefined && line.groups.size > 0) this.due.add(line);
    }
  }
}

function nameOf(database: number, key: BinaryString): string {
  return `${database}/${key}`;
}

function countGroup({ groups }: Line, { wait: { group } }: Waiter, step: number): void {
  if (group === null) return;
  const count = (groups.get(group) ?? 0) + step;
  if (count === 0) groups.delete(group);
  else groups.set(group, count);
}
