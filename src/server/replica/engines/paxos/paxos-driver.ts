/**
 * Drives this node's Paxos core: passes input to it and carries out its effects once per turn (`batcher.ts`).
 */

import type { Reply } from '../../../../base/resp/reply.js';
import { carryOutShared, type SharedPorts } from '../../../../protocols/consensus/drive.js';
import type { PaxosEvent } from '../../../../protocols/consensus/events.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { PersistRecords } from '../../../../protocols/paxos/effects.js';
import type { PaxosMessage } from '../../../../protocols/paxos/messages.js';
import type { Host } from '../../contract/host.js';
import { type Ticked, Ticker, ticksWithin } from '../../shared/ticker.js';
import type { PaxosEngine, PaxosEngineParts } from './paxos-engine.js';
import type { PaxosParts } from './paxos-parts.js';
import type { RegisterLog } from './register-log.js';

export class PaxosDriver implements Ticked {
  private readonly core: PaxosCore<Reply>;
  private readonly host: Host;
  private announcedChosen = 0;
  readonly ticker: Ticker;

  constructor(
    private readonly parts: PaxosParts & Pick<PaxosEngineParts, 'figures'>,
    private readonly log: RegisterLog,
    private readonly engine: PaxosEngine,
    private readonly tickMs: number,
    private readonly requestMs: number,
  ) {
    this.core = parts.core;
    this.host = parts.host;
    this.ticker = new Ticker(parts.host, tickMs, this);
  }

  turn(): void {
    const { core } = this;
    this.ticker.catchUp();
    do {
      while (core.hasEffects()) this.carryOut();
      this.engine.startDue();
    } while (core.hasEffects());
    this.log.takeRequested(core.durable);
    this.ticker.plan();
  }

  start(): void {
    this.ticker.start();
    this.parts.turns.wake();
  }

  stop(): void {
    this.parts.turns.stop();
    this.ticker.stop();
  }

  step(message: PaxosMessage): void {
    this.ticker.catchUp();
    this.core.step(message);
    this.parts.turns.wake();
  }

  connected(peer: NodeId): void {
    this.ticker.catchUp();
    this.core.connected(peer);
    if (this.core.hasEffects()) this.parts.turns.wake();
  }

  quietTicks(): number {
    const { core } = this;
    if (this.log.isSnapshotRequested || core.statistics().chosen !== this.announcedChosen) return 0;
    return Math.min(core.quietTicks, ticksWithin(this.engine.quietMs, this.tickMs));
  }

  passQuietly(ticks: number): void {
    for (let left = ticks; left > 0; left -= 1) this.core.tick();
  }

  tickDue(): void {
    // The core asks only at a deadline, but the evidence must be collected during the wait.
    this.ticksLeft();
    this.core.tick(this.ticksLeft);
    this.engine.tick();
    this.announceChosen();
    if (this.core.hasEffects() || this.log.isSnapshotRequested) this.parts.turns.wake();
    this.ticker.plan();
  }

  /** A request begins between two ticks, so the core reaches its deadline up to a tick early. */
  private readonly ticksLeft = (request?: number): number => {
    const startedMs = this.engine.startedMsOf(request);
    if (startedMs === undefined) return 0;
    return (this.host.timeouts?.leftMs(startedMs, this.requestMs - this.tickMs) ?? 0) / this.tickMs;
  };

  private carryOut(): void {
    const effects = this.core.takeEffects();
    // Recorded before any of the messages leave.
    this.host.steps.chosen(effects.chosen);
    carryOutShared(effects, this.effectPorts, () => {
      for (const answer of effects.answers) this.engine.answered(answer);
      for (const answer of effects.membersAnswers) this.engine.membersChanged(answer);
    });
  }

  /** There are thousands of operations; one sample per tick is enough. */
  private announceChosen(): void {
    const { chosen, conflicts, rounds } = this.core.statistics();
    if (chosen === this.announcedChosen) return;
    this.announcedChosen = chosen;
    this.host.record({ type: 'operationsChosen', chosen, rounds, conflicts });
  }

  private readonly effectPorts: SharedPorts<PaxosMessage, PersistRecords, PaxosEvent> = {
    send: (message) => {
      this.host.steps.roundSent(message, this.core);
      this.parts.figures.precede(message.to);
      this.host.send(message.to, { type: 'paxos', message });
    },
    persist: (write) => {
      // The other acceptors write to their disks while this one writes to its own.
      this.host.flush();
      this.log.append(write, this.core.durable, () => {
        if (this.parts.turns.isStopped) return;
        this.host.steps.registersDurable(write.records);
        this.core.persisted(write.sequence);
        this.parts.turns.wake();
      });
    },
    record: (event) => this.host.record(event),
  };
}
