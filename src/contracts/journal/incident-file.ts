/**
 * How `dev`, `run` and `explore` learn that the cluster has failed an application. The reader creates a file in the cluster's folder. Nodes
 * and the endpoint add their failures to it, and whatever disturbs the cluster on purpose says so there first. Only the reader judges.
 */
import { appendFileSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';

export const INCIDENTS_FILE = '.incidents';
/** The file outlasts its readers, so writers stop at this size. */
export const INCIDENTS_BYTES_MAX = 4 * 1024 * 1024;

const REPEAT_MS = 1000;
const TEXT_LENGTH_MAX = 300;

/**
 * `outage`: the cluster could not serve. `limit`: a client has exceeded a limit. `script`: a script has exceeded its time.
 * `tls`: the text is a `TlsMistake` of a client.
 */
const FAILURES = ['outage', 'limit', 'script', 'tls'] as const;
const KINDS = [...FAILURES, 'begin', 'end'] as const;

type FailureKind = (typeof FAILURES)[number];

/** What the user has asked for: a process that does not run, the faults of a node, or an operation on the whole cluster. */
export type Disturbance = `process ${string}` | `faults ${string}` | 'operation';

export interface IncidentLine {
  /** In milliseconds since the epoch. */
  readonly atMs: number;
  readonly kind: (typeof KINDS)[number];
  /** The disturbance that begins or ends, or else a sentence without its period. */
  readonly text: string;
}

/** It never throws: a full disk must not stop the work that it reports on. */
export class IncidentFile {
  private readonly file: string;
  private readonly reportedMs = new Map<string, number>();

  /** `nowMs` counts from the epoch. */
  constructor(
    clusterFolder: string,
    private readonly nowMs: () => number,
  ) {
    this.file = join(clusterFolder, INCIDENTS_FILE);
  }

  /** Call it before the client can notice the failure, because the application may then end at once. */
  report(kind: FailureKind, text: string): void {
    const nowMs = this.nowMs();
    const key = kind === 'tls' ? text : kind;
    if (Math.abs(nowMs - (this.reportedMs.get(key) ?? 0)) < REPEAT_MS) return;
    this.reportedMs.set(key, nowMs);
    this.append(kind, text.slice(0, TEXT_LENGTH_MAX).replace(/\s/g, ' '));
  }

  mark(edge: 'begin' | 'end', disturbance: Disturbance): void {
    this.append(edge, disturbance);
  }

  /** Runs an operation during which requests may fail and nodes may end. */
  async during<Result>(work: () => Promise<Result>): Promise<Result> {
    this.mark('begin', 'operation');
    try {
      return await work();
    } finally {
      this.mark('end', 'operation');
    }
  }

  /** A process that dies cannot say so. Whoever loses a connection to it calls this, and the reader then looks at the processes. */
  wakeReader(): void {
    const seconds = this.nowMs() / 1000;
    attempt(() => this.isBelow(INCIDENTS_BYTES_MAX) && utimesSync(this.file, seconds, seconds));
  }

  private isBelow(bytes: number): boolean {
    const status = statSync(this.file, { throwIfNoEntry: false });
    return status !== undefined && status.size < bytes;
  }

  private append(kind: IncidentLine['kind'], text: string): void {
    // A client that repeats its mistake for days must leave room for the failures of the cluster.
    const bytesMax = INCIDENTS_BYTES_MAX * (kind === 'tls' ? 0.75 : 1);
    attempt(() => this.isBelow(bytesMax) && appendFileSync(this.file, `${this.nowMs()}\t${kind}\t${text}\n`));
  }
}

/** Leaves out the kinds and fields that a later release may add. */
export function parseIncidents(lines: string): readonly IncidentLine[] {
  return lines.split('\n').flatMap((line) => {
    const [time, given, text = ''] = line.split('\t');
    const kind = KINDS.find((each) => each === given);
    return kind === undefined ? [] : { atMs: Number(time), kind, text };
  });
}
