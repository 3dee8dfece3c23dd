/** The history of a run in which etcd may be restored. A restore ends one timeline and begins another, and each must be linearizable. */
import { inspect } from 'node:util';
import { isError, type Reply } from '../../../../src/base/resp/reply.js';
import { checkHistory } from '../../../../src/verify/check/check-history.js';
import type { HistoryCommand, Operation } from '../../../../src/verify/check/history.js';
import { plainReply } from '../../../../src/verify/workload/plain-reply.js';

type Entry = { -readonly [Field in keyof Operation]: Operation[Field] } & { isOpen: boolean };

const STEPS_MAX = 5_000_000;

export const isUnknown = (reply: Reply): boolean => isError(reply, 'UNKNOWNOUTCOME');
export const isRefusal = (reply: Reply): boolean =>
  isError(reply, 'CLUSTERDOWN') || isError(reply, 'TRYAGAIN') || isError(reply, 'MISCONF');

export class Timelines {
  /** The operations of the present timeline, without those that were refused. */
  present = new Set<Entry>();
  readonly ended: Operation[][] = [];

  constructor(private readonly clock: { readonly nowMs: number }) {}

  /** Returns the function that takes the reply. */
  invoke(client: string, command: HistoryCommand): (reply: Reply) => void {
    const entry: Entry = {
      client,
      command,
      invoked: this.clock.nowMs,
      completed: null,
      response: null,
      isOpen: true,
    };
    const { present } = this;
    present.add(entry);
    return (reply) => {
      entry.isOpen = false;
      // An operation that has overlapped a restore may belong to either timeline, so its outcome stays unknown in both.
      if (isRefusal(reply)) this.present.delete(entry);
      else if (!isUnknown(reply) && present === this.present)
        Object.assign(entry, { completed: this.clock.nowMs, response: plainReply(reply) });
    };
  }

  /** The snapshot may or may not have an operation that was running when it was taken. */
  restore(snapshotMs: number): void {
    const all = [...this.present];
    this.ended.push(all);
    const kept = all.filter(({ invoked, isOpen }) => invoked <= snapshotMs || isOpen);
    this.present = new Set(
      kept.map((entry) => ((entry.completed ?? 0) < snapshotMs ? entry : { ...entry, completed: null })),
    );
  }

  check(): void {
    for (const operations of [...this.ended, [...this.present]]) {
      const result = checkHistory(operations, { stepsMax: STEPS_MAX });
      if (result.verdict === 'Unknown') throw new Error('The history is too hard to check.');
      if (result.verdict === 'Illegal')
        throw new Error(
          `The history is not linearizable: ${inspect(result.violation.unplaced[0], { depth: 5 })}`,
        );
    }
  }
}
