/** A past whose answers a test can count, delay and fail. Each command is one revision, and a real store computes the values. */
import type { KeyReader } from '../../../src/cluster/api/keys.js';
import type { Past, PastOptions } from '../../../src/cluster/api/past.js';
import type { Point, Revision, RevisionEvent, RevisionsQuery } from '../../../src/contracts/past/past.js';
import { NOON_MS } from './cluster.js';
import { Data } from './view/key-data.js';

export class PlayedPast {
  readonly answerTimeoutMs = 1000;
  readonly patienceMs = 1000;
  readonly connectionKey = 'played';
  readonly log: Revision[] = [];
  readonly queries: RevisionsQuery[] = [];
  /** The revisions whose keys were asked for. */
  readonly replayed: number[] = [];
  refreshes = 0;
  processes = 0;
  failure: Error | null = null;
  /** A replay waits for this. */
  pace: Promise<void> = Promise.resolve();

  write(event: RevisionEvent, line: string, revision = this.log.length + 1): this {
    const words = line.split(' ');
    const command = { words, isTruncated: false };
    this.log.push({
      revision,
      timeMs: NOON_MS,
      event,
      database: 0,
      key: words[1] ?? null,
      command,
      within: null,
    });
    return this;
  }

  readonly past = async ({ onProgress, signal }: PastOptions): Promise<Past> => {
    const close = (): void => {
      this.processes -= 1;
    };
    this.processes += 1;
    signal?.addEventListener('abort', close);
    const past: Pick<Past, 'close' | 'keysAt' | 'refresh' | 'revisions'> = {
      close,
      refresh: async () => {
        this.refreshes += 1;
        if (this.failure !== null) throw this.failure;
        return this.present;
      },
      revisions: async (query) => {
        this.queries.push(query);
        const [since, until] = [revisionOf(query.since) ?? 0, revisionOf(query.until) ?? this.present];
        const all = this.log.filter(
          ({ key, revision }) => key === (query.key ?? key) && revision > since && revision <= until,
        );
        return {
          since: { revision: since, timeMs: 0 },
          until: { revision: until, timeMs: NOON_MS },
          revisions: all.slice(-query.limit),
          isComplete: all.length <= query.limit,
        };
      },
      keysAt: async (point) => {
        const revision = revisionOf(point) ?? 0;
        this.replayed.push(revision);
        onProgress?.(`Replaying up to ${revision}`);
        await this.pace;
        if (this.failure !== null) throw this.failure;
        const data = new Data();
        for (const one of this.log)
          if (one.revision <= revision) data.machine.call(...(one.command?.words ?? []));
        return { moment: { revision, timeMs: NOON_MS }, keys: { send: data.send } as KeyReader };
      },
    };
    return past as Past;
  };

  private get present(): number {
    return this.log.at(-1)?.revision ?? 0;
  }
}

function revisionOf(point: Point | undefined): number | undefined {
  return point !== undefined && 'revision' in point ? point.revision : undefined;
}
