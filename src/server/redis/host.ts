/** All that the Redis front end needs of its process. It does no I/O itself, so the simulator runs the same code as a node. */

import type { Log } from '../../base/host/log.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import type { JournalRecord } from '../../contracts/faults/journal.js';
import type { JournalSummary, StrikeChoice } from '../../contracts/faults/journal-summary.js';
import type { NewFault, SavedFault } from '../../contracts/faults/saved-fault.js';
import type {
  Limit,
  Note,
  RecordingOrder,
  SentRequest,
  TrafficCounts,
} from '../../contracts/recording/recording.js';

export interface FrontEndHost {
  readonly scheduler: Scheduler;
  readonly log: Log;
  readonly system: SystemFacts;
  readonly faults: SavedFaults;
  readonly recordings: Recordings;
  readonly incidentFile: IncidentSink;
  /** Uniform in [0, 1). */
  readonly random: () => number;
  /** `choice` is null for a fault that strikes no commands. */
  openJournal(name: string, choice: StrikeChoice | null): Journal;
  /** Ends the long scripts of the other nodes, and resolves with whether there were any. */
  killScripts(): Promise<boolean>;
  /** Whether the endpoint has given up its connections of this generation to this node. */
  isFenced(generation: number): boolean;
  /** Lets go of the history that a rewind has kept. */
  agePins(): Promise<void>;
}

/** See `contracts/journal/incident-file.ts`. */
export interface IncidentSink {
  report(kind: FailureKind, text: string): void;
  mark(edge: 'begin' | 'end', disturbance: `faults ${string}`): void;
  wakeReader(): void;
}

export type FailureKind = 'outage' | 'limit' | 'script' | 'tls';

/** What INFO and the reports say of the process and its machine. */
export interface SystemFacts {
  readonly pid: number;
  readonly os: string;
  readonly executable: string;
  /** When the monotonic clock was 0, in milliseconds since the epoch. */
  readonly timeOriginMs: number;
  /** A monotonic clock that all processes of the machine share. */
  machineMs(): number;
  residentBytes(): number;
  /** In bytes. It costs more than `residentBytes`. `total` is that of the machine. */
  memory(): { readonly used: number; readonly peakResident: number; readonly total: number };
  processorMicroseconds(): { readonly user: number; readonly system: number };
}

/** The injected faults of the node, which outlast its process. `begin` and `end` throw the errors of the disk. */
export interface SavedFaults {
  /** In the order in which they began. */
  readonly inForce: readonly SavedFault[];
  /** As shown in the status of the node, each once. */
  readonly names: readonly string[];
  /** Also ends earlier faults with the same slots. `forMs` is null if they do not end by themselves. */
  begin(faults: readonly NewFault[], forMs: number | null): void;
  end(chosen: (fault: SavedFault) => boolean): void;
}

/** The journal of one fault, which all nodes share: see `contracts/faults/journal.ts`. It is synchronous, so that a request is decided in its turn. */
export interface Journal {
  readonly name: string;
  /** The records of all nodes, as far as this one has read them. */
  readonly summary: JournalSummary;
  /** When it returns, `summary` has the record and all before it. True for a match that is to be struck. */
  append(record: JournalRecord): boolean;
  /** Reads what the nodes have appended since the last call. */
  catchUp(): void;
  close(): void;
}

/** See `contracts/recording/recording.ts`. These methods and those of a recording throw the errors of the disk. */
export interface Recordings {
  /** Null unless a tool has ordered a recording. */
  readOrder(): RecordingOrder | null;
  open(order: RecordingOrder): Recording;
}

export interface Recording {
  readonly hasRoom: boolean;
  writeCounts(counts: TrafficCounts): void;
  /** Returns the number of the request; null if it was left out. `digest` is called only for one that is noted. */
  add(request: Omit<SentRequest, 'digest'>, digest: () => string): number | null;
  noteLimit(limit: Limit): void;
  write(note: Note): void;
  close(): void;
}
