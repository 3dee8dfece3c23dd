/** The evidence by which a node tells a slow peer from one that has failed. */
import { SELF, type Witness } from '../../../base/progress/timeouts.js';
import type { ClusterWitness } from '../../../contracts/liveness/cluster-witness.js';
import type { LinkFaults } from '../../peers/link-faults.js';
import type { LifeSigns } from '../loop/life-signs.js';

/** The system would also show a peer behind a cut link. That is ignored, so that a partition has the same effect on a busy machine. */
export function peerWitness(
  self: string,
  system: Pick<ClusterWitness, 'isStarved' | 'names' | 'sharesSlowDisk'>,
  links: Pick<LinkFaults, 'on'>,
  lifeSigns: Pick<LifeSigns, 'isWorking' | 'peers'>,
): Witness {
  const isCut = (peer: string): boolean =>
    links.on('in', peer)?.isCut === true || links.on('out', peer)?.isCut === true;
  return {
    names: () => new Set([...system.names(), ...lifeSigns.peers]),
    look(name) {
      // Every process sees its own starvation, but not whether its disk is slow for the others too.
      if (name === SELF ? system.sharesSlowDisk(self) : !isCut(name) && system.isStarved(name))
        return 'starvation';
      return lifeSigns.isWorking(name) ? 'work' : null;
    },
  };
}
