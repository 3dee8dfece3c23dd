/** Watching a cluster whose members change, or that is replaced by another one. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Membership, Observation } from '../../../../../src/cluster/api/observation.js';
import { ClusterFollower } from '../../../../../src/cluster/local/backend/observers/cluster-follower.js';
import { realHome } from '../../../../../src/cluster/local/real-machine/real-machine.js';
import type { ClusterRecord } from '../../../../../src/cluster/local/registry/cluster-record.js';
import { saveClusterRecord } from '../../../../../src/cluster/local/registry/registry.js';
import { eventually } from '../../../../eventually.js';
import { temporaryFolder } from '../../../../temporary-folder.js';
import { greeting, ListeningNode } from '../../../client/listening-node.js';
import { clusterRecord } from '../../cluster-record.js';
import { paxosStatusReply } from './paxos-node.js';

let nodes: ListeningNode[];
let follower: ClusterFollower | null = null;

beforeEach(async () => {
  const start = (id: string): Promise<ListeningNode> =>
    ListeningNode.start(
      id,
      greeting(([name]) => (name === 'PAXOS' ? paxosStatusReply(id, 'c0ffee') : [])),
    );
  nodes = await Promise.all(['n1', 'n2', 'n3'].map(start));
});

afterEach(async () => {
  follower?.close();
  await Promise.all(nodes.map((node) => node.stop()));
});

function recordOf(members: readonly ListeningNode[], changes: Partial<ClusterRecord> = {}): ClusterRecord {
  return clusterRecord(
    members.map(({ address }) => address),
    { engine: 'paxos', ...changes },
  );
}

/** Follows a cluster of n1 and n2. `save` replaces its record. */
function follow(): { memberships: Membership[]; save: (record: ClusterRecord) => void } {
  const home = realHome(temporaryFolder());
  const save = (record: ClusterRecord): void => saveClusterRecord(home, record);
  const record = recordOf(nodes.slice(0, 2));
  save(record);
  const memberships: Membership[] = [];
  follower = new ClusterFollower(home, record, (observation: Observation) => {
    if (observation.type === 'membership') memberships.push(observation.membership);
  });
  return { memberships, save };
}

const namesIn = ({ nodes: members }: Membership): string => members.map(({ id }) => id).join();

it('watches nodes that join and forgets removed ones, without new connections to the others', async () => {
  const { memberships, save } = follow();
  const [first, second, third] = nodes as [ListeningNode, ListeningNode, ListeningNode];
  // For events and ballots: reports are requested only from running processes, and these nodes have none.
  await eventually(() => expect([first.sockets.size, second.sockets.size]).toEqual([2, 2]));
  const kept = [...second.sockets];
  save(recordOf([second, third]));
  await eventually(() => expect([first.sockets.size, third.sockets.size]).toEqual([0, 2]));
  expect(memberships.map(namesIn)).toEqual(['n2,n3']);
  expect([...second.sockets]).toEqual(kept);
});

it('takes a recovered cluster for the same one, and one that was created later for another', async () => {
  const { memberships, save } = follow();
  save(recordOf(nodes.slice(0, 1), { clusterId: 'recovered' }));
  await eventually(() => expect(memberships).toHaveLength(1));
  save(recordOf(nodes.slice(0, 1), { clusterId: 'created again', createdMs: 2 }));
  await eventually(() => expect(memberships).toHaveLength(2));
  expect(memberships.map(({ identity }) => identity)).toEqual(['c0ffee', 'created again']);
});
