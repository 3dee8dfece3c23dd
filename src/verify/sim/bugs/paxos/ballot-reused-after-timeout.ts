/** Keeps a prepared ballot after an accept with it has timed out. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { FailureReason } from '../../../../protocols/paxos/effects.js';
import type { Operation } from '../../../../protocols/paxos/operation.js';
import type { Prepared } from '../../../../protocols/paxos/prepared-cache.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class KeepsItsBallot extends Proposer<Reply> {
  private readonly kept = new Map<string, Prepared>();

  protected override takePrepared(key: string): Prepared | null {
    const kept = this.kept.get(key) ?? null;
    this.kept.delete(key);
    return super.takePrepared(key) ?? kept;
  }

  protected override fail(operation: Operation<Reply>, reason: FailureReason): void {
    const { round } = operation;
    super.fail(operation, reason);
    const newest = round?.newest ?? null;
    if (round === null || newest === null || reason !== 'noQuorum') return;
    this.kept.set(operation.key, { ballot: round.ballot, newest });
  }
}

export const ballotReusedAfterTimeout: PlantedBug = {
  name: 'ballot-reused-after-timeout',
  title: 'a proposer clears its cache of prepared ballots after a conflict, but not after a timeout',
  story:
    'A proposer sends v1 with its prepared ballot, but only one acceptor receives it before the ' +
    'timeout. The next request finds the ballot still in the cache and sends v2 with it, which a ' +
    'majority accepts. A later proposer may receive both v1 and v2 with the same ballot and adopt v1: ' +
    'an acknowledged write is lost.',
  source: 'CASPaxos, section 2.2.1, as implemented in JavaScript: the cache was cleared on conflict only',
  makePaxosCore: coreWith({ proposer: KeepsItsBallot }),
};
