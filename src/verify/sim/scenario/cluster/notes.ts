/** Tells what happens during one step of a scenario. Nodes that do the same thing share a sentence. */
import { listed } from '../../../../base/text/count.js';
import { eventPredicate } from '../../../../contracts/trace/describe-event.js';
import type { ReplicaEvent } from '../../../../contracts/trace/events.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { ballotText } from '../../../../protocols/paxos/ballot.js';
import type { ViolationError } from '../../violation.js';
import type { Note } from '../frame.js';

interface OpenNote extends Note {
  readonly subjects: NodeId[];
}

export class Notes {
  private open: OpenNote[] = [];
  /** One wrong step usually breaks an invariant again at each later one. */
  private readonly reported = new Set<string>();

  get isEmpty(): boolean {
    return this.open.length === 0;
  }

  add(kind: Note['kind'], text: string): void {
    this.open.push({ kind, text, subjects: [] });
  }

  /** `predicate` must fit one node and several. */
  did(node: NodeId, predicate: string): void {
    const same = this.open.find(({ subjects, text }) => subjects.length > 0 && text === predicate);
    if (same === undefined) this.open.push({ kind: 'event', text: predicate, subjects: [node] });
    else if (!same.subjects.includes(node)) same.subjects.push(node);
  }

  /** Puts a sentence about the step itself before what it has caused. */
  lead(text: string): void {
    this.open.unshift({ kind: 'event', text, subjects: [] });
  }

  event(node: NodeId, event: ReplicaEvent): void {
    if (event.type === 'entriesDiscarded')
      this.did(node, `deleted the entries from index ${event.fromIndex} on`);
    // The event counts only the data, so its size would contradict that of the file which is sent.
    else if (event.type === 'snapshotTaken') this.did(node, `took a snapshot through entry ${event.index}`);
    else if (event.type === 'ballotConflict') this.did(node, conflictPredicate(node, event));
    else if (isWorthTelling(event)) this.did(node, eventPredicate({ ...event, node, time: 0, sequence: 0 }));
  }

  /** Only the first of each `kind` is told. */
  violation({ explanation, invariant }: ViolationError, kind = invariant): void {
    if (this.reported.has(kind)) return;
    this.reported.add(kind);
    this.open.push({ kind: 'violation', text: explanation, invariant, subjects: [] });
  }

  take(): readonly Note[] {
    const { open } = this;
    this.open = [];
    return open.map(({ subjects, ...note }) =>
      subjects.length === 0 ? note : { ...note, text: `${listed(subjects.toSorted())} ${note.text}` },
    );
  }
}

/** Names whole ballots, because the counters of two rivals are often equal. */
function conflictPredicate(
  nodeId: NodeId,
  { counter, phase, winner }: Extract<ReplicaEvent, { type: 'ballotConflict' }>,
): string {
  const reason = winner === null ? '' : `, because ${ballotText(winner)} is higher`;
  return `abandoned the ballot ${ballotText({ counter, nodeId })}: its ${phase} was rejected${reason}`;
}

function isWorthTelling(event: ReplicaEvent): boolean {
  if (event.type === 'roleChanged') return event.to !== 'candidate';
  return [
    'electionStarted',
    'voteAnswered',
    'configurationChanged',
    'snapshotSendStarted',
    'snapshotInstalled',
    'transferStarted',
  ].includes(event.type);
}
