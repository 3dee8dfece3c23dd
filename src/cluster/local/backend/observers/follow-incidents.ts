/** Follows `INCIDENTS_FILE`, and finds the first failure that nothing explains which the user has asked for. */

import { closeSync, fstatSync, ftruncateSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../../base/errors/user-error.js';
import {
  INCIDENTS_BYTES_MAX,
  INCIDENTS_FILE,
  type IncidentLine,
  parseIncidents,
} from '../../../../contracts/journal/incident-file.js';
import { TLS_MISTAKES, type TlsMistake } from '../../../../contracts/report/tls-mistakes.js';
import type { Incident } from '../../../api/observer.js';
import { ENDPOINT } from '../../registry/endpoint-file.js';
import { bytesFrom, watchFile } from './watch-file.js';

/** A dying process closes its connections a moment before the system shows it as ended. */
const SETTLE_MS = 250;

export interface FollowedCluster {
  readonly folder: string;
  /** How long requests may still fail after a disturbance has ended. */
  readonly recoveryMs: number;
  /** Of each member and the endpoint. Only conclave leaves a process `stopped`. */
  processes(): ReadonlyMap<string, 'running' | 'paused' | 'ended' | 'stopped'>;
  /** Whether the node has injected faults that can cause an outage. */
  hasFaults(node: string): boolean;
}

/** See `Observer.followIncidents`. */
export function followIncidents(
  cluster: FollowedCluster,
  report: (incident: Incident) => void,
  note: (mistake: TlsMistake) => void = () => {},
): () => void {
  const file = join(cluster.folder, INCIDENTS_FILE);
  // It stays open, since the cluster may be deleted before the last read.
  const descriptor = openSync(file, 'a+', 0o600);
  if (fstatSync(descriptor).size > INCIDENTS_BYTES_MAX / 2) ftruncateSync(descriptor);
  const finder = new IncidentFinder(cluster, descriptor, note);
  let isFound = false;
  let timer: NodeJS.Timeout | undefined;
  const look = (): void => {
    clearTimeout(timer);
    timer = undefined;
    const incident = attempt(() => finder.find());
    if (!incident || isFound) return;
    isFound = true;
    report(incident);
  };
  const unwatch = watchFile(file, () => {
    timer ??= setTimeout(look, SETTLE_MS).unref();
  });
  return () => {
    unwatch();
    look();
    closeSync(descriptor);
  };
}

class IncidentFinder {
  /** Each is a `Disturbance` that has begun and not ended. */
  private readonly asked = new Set<string>();
  private explainedUntilMs = 0;
  private offset: number;

  /** What is already wrong counts as asked for, since the file may not have existed when it began. */
  constructor(
    private readonly cluster: FollowedCluster,
    private readonly descriptor: number,
    private readonly note: (mistake: TlsMistake) => void,
  ) {
    this.offset = fstatSync(descriptor).size;
    for (const [id, state] of cluster.processes()) {
      if (state !== 'running') this.asked.add(`process ${id}`);
      if (cluster.hasFaults(id)) this.asked.add(`faults ${id}`);
    }
  }

  find(): Incident | null {
    const { asked, cluster } = this;
    // A mark comes before its signal and after its start, so the file explains only a state that is seen both before and after it is read.
    const before = cluster.processes();
    const failure = this.firstFailure([...before.keys()]);
    if (failure !== null && failure.cause !== 'outage') return failure;
    const unasked = [...cluster.processes()].filter(
      ([id, state]) => state === before.get(id) && !asked.has('operation') && !this.isDisturbed(id),
    );
    for (const cause of failure === null ? (['ended'] as const) : (['ended', 'paused'] as const)) {
      const processes = unasked
        .filter(([, state]) => state === cause)
        .map(([id]) => (id === ENDPOINT ? 'the endpoint' : id));
      if (processes.length > 0) return { cause, processes, effect: failure?.effect ?? null };
    }
    return failure;
  }

  private isDisturbed(id: string): boolean {
    return this.asked.has(`process ${id}`) || this.asked.has(`faults ${id}`);
  }

  /** Only the present `members` count, because a node that was removed never comes back. */
  private firstFailure(members: readonly string[]): Incident | null {
    const { asked, cluster } = this;
    let first: Incident | null = null;
    for (const { atMs, kind, text } of this.newLines()) {
      if (kind === 'begin') asked.add(text);
      else if (kind === 'end') {
        if (asked.delete(text)) this.explainedUntilMs = atMs + cluster.recoveryMs;
      } else if (kind === 'tls') {
        const mistake = TLS_MISTAKES.find((each) => each === text);
        // A client may also have given up on a node that was paused.
        if (mistake && !(mistake === 'closed handshake' && this.explains(atMs, members))) this.note(mistake);
      } else if (kind !== 'outage' || !this.explains(atMs, members))
        first ??= { cause: kind, processes: [], effect: text };
    }
    return first;
  }

  private explains(atMs: number, members: readonly string[]): boolean {
    return (
      atMs < this.explainedUntilMs ||
      this.asked.has('operation') ||
      members.some((id) => this.isDisturbed(id))
    );
  }

  private newLines(): readonly IncidentLine[] {
    // Another reader has emptied the file.
    if (fstatSync(this.descriptor).size < this.offset) this.offset = 0;
    const bytes = bytesFrom(this.descriptor, this.offset);
    const length = bytes.lastIndexOf('\n') + 1;
    this.offset += length;
    return parseIncidents(bytes.toString('utf8', 0, length));
  }
}
