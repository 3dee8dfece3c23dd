/** A core with a disk that can be slow and lose data in a power failure. */
import { carryOutShared } from '../../../src/protocols/consensus/drive.js';
import type { PaxosEvent } from '../../../src/protocols/consensus/events.js';
import { PaxosCore } from '../../../src/protocols/paxos/core.js';
import type { Change, ChangeOutcome, Outcome, PersistRecords } from '../../../src/protocols/paxos/effects.js';
import type { PaxosMessage } from '../../../src/protocols/paxos/messages.js';
import type { PaxosOptions } from '../../../src/protocols/paxos/options.js';
import { DurableState, type PaxosRecord } from '../../../src/protocols/paxos/records.js';
import type { RegisterBallot } from '../../../src/protocols/paxos/register.js';
import { RegisterTable } from '../../../src/server/replica/engines/paxos/register-table.js';

export type MakeCore = (options: PaxosOptions, recovered: DurableState) => PaxosCore<string>;

export const DEFAULTS: Omit<PaxosOptions, 'id' | 'configuration'> = {
  groupId: 1,
  isRecovering: false,
  requestTicks: 100,
  resendTicks: 5,
  roundsMax: 50,
  backoffTicksMax: 8,
  waitingPerKeyMax: 16,
  requestsMax: 64,
  preparesAhead: true,
  countersReserved: 10,
  collectAfterTicks: 50,
  collectedAtOnceMax: 4,
  random: () => 0,
};

export class TestNode {
  core: PaxosCore<string>;
  isUp = true;
  readonly outcomes = new Map<number, Outcome<string>>();
  readonly changeOutcomes = new Map<number, ChangeOutcome>();
  readonly events: PaxosEvent[] = [];
  readonly chosen: RegisterBallot[] = [];
  sent: PaxosMessage[] = [];
  /** Pending writes. */
  writes: PersistRecords[] = [];
  /** The durable writes, in order. */
  private readonly disk: (readonly PaxosRecord[])[] = [];
  /** Whether the node may have lost data since its last recovery. */
  private isRecovering = false;
  /** The nodes from which it has copied in the current attempt to recover, and the number of that. */
  private readonly copiedFrom = new Set<TestNode>();
  private copying = 0;

  constructor(
    readonly options: PaxosOptions,
    private readonly makeCore: MakeCore = (settings, recovered) => new PaxosCore(settings, recovered),
  ) {
    this.core = makeCore(options, new DurableState(new RegisterTable()));
  }

  request(request: number, key: string, change: Change<string>): void {
    this.core.request(request, key, change);
  }

  /** Carries out the effects. Messages are added to `sent`. */
  turn(): void {
    if (!this.isUp) return;
    const effects = this.core.takeEffects();
    const ports = {
      send: (message: PaxosMessage) => {
        this.sent.push(message);
      },
      persist: (write: PersistRecords) => {
        this.writes.push(write);
      },
      record: (event: PaxosEvent) => {
        this.events.push(event);
      },
    };
    carryOutShared(effects, ports, () => {
      this.chosen.push(...effects.chosen);
      for (const { request, outcome } of effects.answers) {
        if (this.outcomes.has(request)) throw new Error(`request ${request} was answered twice`);
        this.outcomes.set(request, outcome);
      }
      for (const { request, outcome } of effects.membersAnswers) {
        if (this.changeOutcomes.has(request)) throw new Error(`change ${request} was answered twice`);
        this.changeOutcomes.set(request, outcome);
      }
    });
  }

  /** Completes the oldest pending write. Returns false if no write is pending. */
  write(): boolean {
    const write = this.writes.shift();
    if (write === undefined) return false;
    this.disk.push(write.records);
    this.core.persisted(write.sequence);
    return true;
  }

  /** Stops the node and drops its pending writes. */
  crash(): void {
    this.isUp = false;
    this.writes = [];
    this.sent = [];
  }

  restart(): void {
    const recovered = new DurableState(new RegisterTable());
    for (const record of this.records) recovered.apply(record);
    this.copiedFrom.clear();
    this.core = this.makeCore({ ...this.options, isRecovering: this.isRecovering }, recovered);
    this.isUp = true;
  }

  /** Removes the newest durable write. The node must be down. */
  loseLastWrite(): void {
    this.disk.pop();
    this.isRecovering = true;
  }

  /** Marks the node as possibly damaged, although it has lost nothing. The node must be down. */
  doubt(): void {
    this.isRecovering = true;
  }

  /** The replica's part of a recovery: copies from a node, or ends it. Returns false if nothing is due. */
  recoverFrom(others: readonly TestNode[]): boolean {
    const { core } = this;
    if (core.recoveryStep === 'copied') {
      this.isRecovering = false;
      core.endRecovery();
      return true;
    }
    if (core.recoveryStep !== 'copying') return false;
    if (this.copying !== core.recoveryNumber) this.copiedFrom.clear();
    this.copying = core.recoveryNumber;
    const peer = others.find((other) => !this.copiedFrom.has(other));
    if (peer?.isUp !== true) return false;
    for (const [key, { accepted }] of peer.core.durable.registers)
      if (accepted !== null) core.copy(key, accepted);
    this.copiedFrom.add(peer);
    if (this.copiedFrom.size === others.length) core.endCopying();
    return true;
  }

  /** All durable records, in order. */
  get records(): readonly PaxosRecord[] {
    return this.disk.flat();
  }

  state(key: string): string | null | undefined {
    return this.core.register(key)?.accepted?.value.state;
  }
}
