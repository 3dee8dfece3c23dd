/**
 * One Paxos replica: disk, core and engine. A node runs it in a process with real sockets; the simulator runs
 * the same code with virtual time, network and disk.
 */

import type { Reply } from '../../../../base/resp/reply.js';
import { GROUP_ID, type NodeId } from '../../../../protocols/consensus/types.js';
import { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { PaxosOptions } from '../../../../protocols/paxos/options.js';
import type { DurableState } from '../../../../protocols/paxos/records.js';
import type { Host } from '../../contract/host.js';
import { type NodeReplica, waitUntil } from '../../contract/node-replica.js';
import type { ReplicaMessage } from '../../contract/replica-message.js';
import { Turns } from '../../shared/batcher.js';
import { runOffline } from '../../shared/data-folder.js';
import { AcceptorFigures } from './acceptor-figures.js';
import { PaxosDriver } from './paxos-driver.js';
import { PaxosEngine } from './paxos-engine.js';
import type { PaxosParts, PaxosReplicaSettings } from './paxos-parts.js';
import { type RecoveredRegisters, recoverRegisters } from './recover-registers.js';
import { RegisterLog } from './register-log.js';
import { RegisterRecovery } from './register-recovery.js';
import { RegisterSurveys } from './register-surveys.js';
import { becomeSoleVoter } from './sole-voter.js';

/** Creates the core of a replica; the simulator passes one with a planted bug. */
export type MakePaxosCore = (options: PaxosOptions, recovered: DurableState) => PaxosCore<Reply>;

export class PaxosReplica implements NodeReplica {
  readonly term = null;
  readonly startFirstElection = null;
  /** Paxos has no failure detection: each round repeats its requests until a majority answers. */
  readonly noteActivity = null;
  readonly core: PaxosCore<Reply>;
  readonly engine: PaxosEngine;
  private readonly driver: PaxosDriver;
  private readonly log: RegisterLog;
  private readonly surveys: RegisterSurveys;
  private readonly figures: AcceptorFigures;

  private constructor(
    settings: PaxosReplicaSettings,
    private readonly host: Host,
    private readonly recovered: RecoveredRegisters,
    makeCore: MakePaxosCore,
  ) {
    const { configuration, dataFolder, id, paxos, requestTimeoutMs, snapshotLogBytes, tickMs } = settings;
    const random = (): number => host.random('backoff');
    const isRecovering = recovered.lossReason !== null;
    const options = { ...paxos, id, configuration, isRecovering, groupId: GROUP_ID, random };
    this.core = makeCore(options, recovered.state);
    const parts: PaxosParts = {
      core: this.core,
      registers: recovered.registers,
      host,
      turns: new Turns(host, () => this.driver.turn()),
      catchUp: () => this.driver.ticker.catchUp(),
    };
    const { dataBytesMax = Number.POSITIVE_INFINITY } = settings;
    const recovery = this.core.isRecovering ? new RegisterRecovery(parts, dataFolder) : null;
    this.surveys = new RegisterSurveys(parts, recovery, requestTimeoutMs, settings.messageDelayMs ?? 0);
    this.log = new RegisterLog(recovered, host, snapshotLogBytes);
    const { log, surveys } = this;
    const { lossReason, wal } = recovered;
    const figures = new AcceptorFigures(parts, wal);
    this.figures = figures;
    this.engine = new PaxosEngine({ ...parts, dataBytesMax, figures, surveys, log, lossReason });
    this.driver = new PaxosDriver(
      { ...parts, figures },
      log,
      this.engine,
      tickMs,
      paxos.requestTicks * tickMs,
    );
  }

  /**
   * Recovers the state on disk. The replica does nothing before `start`. Throws the errors of
   * `recoverRegisters`.
   */
  static async open(
    settings: PaxosReplicaSettings,
    host: Host,
    makeCore: MakePaxosCore = (options, recovered) => new PaxosCore<Reply>(options, recovered),
  ): Promise<PaxosReplica> {
    if (settings.isSoleSurvivor === true) await runOffline(host, (host) => becomeSoleVoter(settings, host));
    const recovered = await recoverRegisters(settings, host);
    return new PaxosReplica(settings, host, recovered, makeCore);
  }

  get formerMembers(): readonly NodeId[] {
    return this.core.configuration.removed;
  }

  start(): void {
    this.host.record({ type: 'nodeStarted', term: null, lastLogIndex: this.log.lastIndex });
    const { lossReason } = this.recovered;
    if (this.core.isRecovering && lossReason !== null) {
      this.host.record({ type: 'recoveryStarted', term: null, reason: lossReason });
      this.host.log.warn(
        { reason: lossReason },
        'lost data: not counting towards a majority until recovered',
      );
    }
    this.driver.start();
  }

  receive(from: NodeId, message: ReplicaMessage): void {
    const { holds } = this.engine;
    if (message.type === 'paxos' && holds.isFrozen) holds.postpone(() => this.receive(from, message));
    else if (message.type === 'paxos') this.driver.step(message.message);
    else if (message.type === 'survey') this.surveys.receive(from, message.message);
    else if (message.type === 'notice') this.engine.noticed(from, message.message);
  }

  peerUp(peer: NodeId): void {
    this.host.record({ type: 'peerUp', term: null, peer });
    this.driver.connected(peer);
    this.figures.peerUp(peer);
  }

  /** Lost messages are sent again after a timeout. */
  peerDown(peer: NodeId): void {
    this.host.record({ type: 'peerDown', term: null, peer });
    this.figures.peerDown(peer);
  }

  checkDisk(): void {
    this.recovered.wal.checkDisk();
  }

  /** There is no leadership to transfer, so this only waits for answers. */
  handOver(_isConnected: (peer: NodeId) => boolean, timeoutMs: number): Promise<void> {
    return waitUntil(() => this.engine.unansweredWrites === 0, timeoutMs, this.host);
  }

  stop(): void {
    this.driver.stop();
  }

  async close(): Promise<void> {
    await this.recovered.wal.close();
    await this.recovered.snapshots.close();
  }
}
