/**
 * Passes each request on to all observers. It names them instead of walking a list, so that V8 can inline each. An observer that no client
 * uses then costs only a comparison.
 */
import type { Reply } from '../../../base/resp/reply.js';
import type { ObservedRequest, RequestObserver } from './request-observer.js';

type Observing<Events extends keyof RequestObserver> = Required<Pick<RequestObserver, Events>>;

export interface Observers {
  readonly statistics: Observing<'began'>;
  readonly commandStatistics: Observing<'executed' | 'answered'>;
  readonly usage: Observing<'began' | 'executed'>;
  readonly lookups: Observing<'executed' | 'answered'>;
  readonly slowLog: Observing<'executed' | 'answered'>;
  readonly monitors: Observing<'began' | 'executed' | 'answered'>;
  readonly followers: Observing<'answered'>;
}

export class AllObservers implements RequestObserver {
  constructor(private readonly all: Observers) {}

  began(request: ObservedRequest): void {
    if (!request.isObserved) return;
    const { monitors, statistics, usage } = this.all;
    statistics.began(request);
    usage.began(request);
    monitors.began(request);
  }

  executed(request: ObservedRequest, reply: Reply, shareMs: number): void {
    if (!request.isObserved) return;
    const { commandStatistics, lookups, monitors, slowLog, usage } = this.all;
    commandStatistics.executed(request, reply, shareMs);
    usage.executed(request, reply, shareMs);
    lookups.executed(request, reply, shareMs);
    slowLog.executed(request, reply, shareMs);
    monitors.executed(request, reply, shareMs);
  }

  answered(request: ObservedRequest, reply: Reply, waitedMs: number, blockedMs: number): void {
    if (!request.isObserved) return;
    const { commandStatistics, followers, lookups, monitors, slowLog } = this.all;
    commandStatistics.answered(request, reply, waitedMs, blockedMs);
    lookups.answered(request, reply, waitedMs, blockedMs);
    slowLog.answered(request, reply, waitedMs, blockedMs);
    monitors.answered(request, reply, waitedMs, blockedMs);
    followers.answered(request, reply, waitedMs, blockedMs);
  }
}
