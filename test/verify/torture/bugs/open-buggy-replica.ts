/**
 * Takes the place of `src/server/node/open-replica.ts` in the program of a node with a planted bug: opens the same replica with
 * the parts that the bug replaces, on a disk that loses what was not synced.
 */

import type { NodeConfiguration } from '../../../../src/contracts/configuration/configuration.js';
import { paxosSettings, raftSettings } from '../../../../src/server/node/open-replica.js';
import type { Host } from '../../../../src/server/replica/contract/host.js';
import type { NodeReplica } from '../../../../src/server/replica/contract/node-replica.js';
import { PaxosReplica } from '../../../../src/server/replica/engines/paxos/paxos-replica.js';
import { RaftReplica } from '../../../../src/server/replica/engines/raft/raft-replica.js';
import { sabotageOf } from '../../../../src/verify/sim/bugs/bugs.js';
import { NodeClock } from '../../../../src/verify/sim/world/clock.js';
import { losingPageCache } from './lost-page-cache.js';

/** Set when the program is bundled; null: no bug. */
declare const PLANTED_BUG: string | null;

export async function openReplica(configuration: NodeConfiguration, host: Host): Promise<NodeReplica> {
  const { alterMessage, makeCore, makePaxosCore, wrapDisk } = sabotageOf(PLANTED_BUG);
  const disk = losingPageCache(host.fileSystem);
  const send: Host['send'] = (to, message) => host.send(to, alterMessage?.(message) ?? message);
  const buggyHost = { ...host, send, fileSystem: wrapDisk?.(disk) ?? disk };
  return configuration.engine === 'raft'
    ? RaftReplica.open(raftSettings(configuration), buggyHost, makeCore?.(new NodeClock(host.nowMs)))
    : PaxosReplica.open(paxosSettings(configuration), buggyHost, makePaxosCore);
}
