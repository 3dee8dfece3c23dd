/**
 * The reads of a shard that this node has no replica of. Any replica can answer one, because it confirms the read with a majority
 * itself. A read changes nothing, so it is simply asked again until an answer comes.
 */

import { delaysOf } from '../../../../../base/progress/timeouts.js';
import type { Consistency } from '../../../../../contracts/report/engines.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import { encodeCommand } from '../../../../store/codec/command-codec.js';
import type { ReadCommand } from '../../../../store/command.js';
import type { Answer, Shard } from '../../../contract/engine.js';
import { readUnconfirmed } from '../../../contract/error-replies.js';
import { randomFirstNumber } from '../../../contract/host.js';
import type { ForwardOutcome, GroupMessage } from '../../../contract/replica-message.js';
import { excusesUnder, hasTimedOut } from '../../../contract/timeouts.js';
import type { RouterDependencies } from '../../raft/writes/write-router.js';

export interface RelayDependencies extends Omit<RouterDependencies, 'flushSoon' | 'replica' | 'serving'> {
  send(to: NodeId, message: GroupMessage): boolean;
  /** Keeps the node from sleeping over its next tick. */
  awaitTick(): void;
}

interface Read {
  readonly command: ReadCommand;
  readonly consistency: Consistency;
  readonly answer: Answer;
  readonly startedMs: number;
  /** The only node that may answer; null if any replica may. */
  readonly only: NodeId | null;
  /** Null if no node is working on it. */
  asked: NodeId | null;
  askedMs: number;
  attempts: number;
}

export class RelayedReads {
  private readonly reads = new Map<number, Read>();
  private lastRequest: number;

  constructor(
    private readonly parts: RelayDependencies,
    private readonly shard: Pick<Shard, 'local' | 'replicas'>,
  ) {
    this.lastRequest = randomFirstNumber(parts.host);
  }

  get isIdle(): boolean {
    return this.reads.size === 0;
  }

  read(command: ReadCommand, consistency: Consistency, answer: Answer, only: NodeId | null = null): void {
    const startedMs = this.parts.host.nowMs();
    const { steps } = this.parts.host;
    const read = {
      command,
      consistency,
      answer,
      startedMs,
      only,
      asked: null,
      askedMs: startedMs,
      attempts: 0,
    };
    this.lastRequest += 1;
    this.reads.set(this.lastRequest, read);
    this.parts.awaitTick();
    steps.forwarded(steps.origin, this.lastRequest);
    this.ask(this.lastRequest, read, startedMs);
  }

  answered(from: NodeId, request: number, outcome: ForwardOutcome): void {
    const read = this.reads.get(request);
    if (read === undefined) return;
    if (outcome !== null) {
      this.reads.delete(request);
      read.answer(outcome.value);
    } else if (read.asked === from) read.asked = null;
  }

  peerLost(peer: NodeId): void {
    for (const read of this.reads.values()) if (read.asked === peer) read.asked = null;
  }

  /** Call this at every tick, and whenever the way to the shard may have changed. */
  update(): void {
    if (this.reads.size === 0) return;
    const { electionMs, host, requestMs } = this.parts;
    const nowMs = host.nowMs();
    for (const [request, read] of [...this.reads]) {
      // Asking another replica for a long read would only keep that one busy too.
      const isSilent =
        read.asked === null || hasTimedOut(host, read.askedMs, 2 * electionMs, delaysOf(read.asked));
      // A replica that works on the read gives up after the same time, and its error says why.
      const timeoutMs = requestMs + (read.asked === null ? 0 : electionMs);
      if (hasTimedOut(host, read.startedMs, timeoutMs, excusesUnder(read.asked))) {
        this.reads.delete(request);
        read.answer(readUnconfirmed(nowMs - read.startedMs));
      } else if (isSilent) this.ask(request, read, nowMs);
    }
  }

  /** The leader is asked first, since it needs no other node's help; then the replicas take turns. */
  private ask(requestId: number, read: Read, nowMs: number): void {
    const { parts } = this;
    const { local, replicas } = this.shard;
    if (local !== null && read.only === null) {
      this.reads.delete(requestId);
      local.read(read.command, read.consistency, read.answer);
      return;
    }
    const to =
      read.only ??
      (read.attempts === 0 ? parts.known()?.leader : null) ??
      replicas[read.attempts % replicas.length];
    const payload = encodeCommand(read.command, 0);
    const message = { type: 'read', requestId, isStale: read.consistency === 'stale', payload } as const;
    read.asked = to !== undefined && to !== parts.self && parts.send(to, message) ? to : null;
    read.askedMs = nowMs;
    read.attempts += 1;
  }
}
