/**
 * A node's part in the moment of a backup. Once all nodes hold their writes, each acceptor freezes its registers, and then takes no message of a
 * round until its hold ends. So the copies show the acceptors as they all were when the last one froze, even if some node holds no writes, or a
 * tombstone is being removed. Every value that was chosen by then is the newest that any majority has.
 */
import { isVoter } from '../../../../protocols/consensus/quorum.js';
import type { FrozenAcceptor, WriteHold } from '../../contract/engine.js';
import { AcceptorCopy } from './acceptor-copy.js';
import type { PaxosParts } from './paxos-parts.js';

export class AcceptorHolds {
  private frozenCount = 0;
  /** A hold has a time limit, which bounds these. */
  private readonly postponed: (() => void)[] = [];

  constructor(private readonly parts: Pick<PaxosParts, 'core' | 'host' | 'registers'>) {}

  /** While this is true, the messages of rounds must go to `postpone`. */
  get isFrozen(): boolean {
    return this.frozenCount > 0;
  }

  postpone(receive: () => void): void {
    this.postponed.push(receive);
  }

  /** `releaseWrites` ends the hold on this node's writes. */
  holdOf(releaseWrites: () => void): WriteHold {
    let freezes = 0;
    return {
      freeze: () => {
        freezes += 1;
        this.frozenCount += 1;
        return this.freeze();
      },
      release: () => {
        this.frozenCount -= freezes;
        if (!this.isFrozen) for (const receive of this.postponed.splice(0)) receive();
        releaseWrites();
      },
    };
  }

  private freeze(): FrozenAcceptor | null {
    const { core, host, registers } = this.parts;
    const { configuration, configurationVersion: version } = core;
    if (core.isRecovering || !isVoter(configuration, core.id)) return null;
    const { voters, votersOutgoing } = configuration;
    return { report: { version, voters, votersOutgoing }, copy: new AcceptorCopy(registers, host.wallMs()) };
  }
}
