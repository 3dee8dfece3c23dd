/** The evidence by which a node tells a slow peer from one that has failed. */
import { SELF, type Witness } from '../../../base/progress/timeouts.js';
import { losesAll } from '../../../contracts/faults/link-rule.js';
import { concerns, type LinkFault } from '../../../contracts/faults/node-fault.js';
import type { ClusterWitness } from '../../../contracts/liveness/cluster-witness.js';
import type { LinkFaults } from '../../peers/link-faults.js';
import type { LifeSigns } from '../loop/life-signs.js';

/**
 * The system would also show a peer behind a link that loses everything. That is ignored, so that a partition has the same effect on a busy
 * machine. Either end may carry out such a fault, so `faultsOf` gives those of a peer.
 */
export function peerWitness(
  self: string,
  system: Pick<ClusterWitness, 'isStarved' | 'names' | 'sharesSlowDisk' | 'usableMs'>,
  links: Pick<LinkFaults, 'on'>,
  faultsOf: (peer: string) => readonly LinkFault[],
  lifeSigns: Pick<LifeSigns, 'isWorking' | 'peers'>,
): Witness {
  const isCut = (peer: string): boolean =>
    links.on('in', peer)?.condition === 'cut' ||
    links.on('out', peer)?.condition === 'cut' ||
    faultsOf(peer).some(({ peers, rule }) => concerns(peers, self) && losesAll(rule));
  return {
    names: () => new Set([...system.names(), ...lifeSigns.peers]),
    usableMs: (name) => system.usableMs(name),
    look(name) {
      // Every process sees its own starvation, but not whether its disk is slow for the others too.
      if (name === SELF ? system.sharesSlowDisk(self) : system.isStarved(name) && !isCut(name))
        return 'starvation';
      return lifeSigns.isWorking(name) ? 'work' : null;
    },
  };
}
