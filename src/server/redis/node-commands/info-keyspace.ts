/** Counts keys for the section `# Keyspace` of INFO, and for MEMORY STATS. */

import { singleCommand } from '../../store/command.js';
import { KEYSPACE_READ } from '../../store/commands/internal-reads.js';
import { DATABASE_COUNT } from '../../store/keyspace/keyspace.js';
import { catchUp, type Group, type WritingClient } from '../context/catch-up.js';
import { coveredShards, type ScopedClient } from '../shards/shard-scope.js';
import { Topology } from '../shards/topology.js';

type Caller = ScopedClient & WritingClient;

type KeyspaceField = readonly [database: string, figures: string];

interface Figures {
  keys: number;
  expires: number;
  /** The sum of the times to live. */
  leftMs: number;
  /** The hashes with fields that expire. */
  subexpiry: number;
}

/**
 * One field for each database that has keys. The counts include every acknowledged write if a majority
 * answers in time; otherwise they show what one replica has applied. A Paxos node counts the keys of its own
 * acceptor.
 */
export function keyspaceFields(client: Caller, done: (fields: readonly KeyspaceField[]) => void): void {
  countKeys(client, groupsOf(client), (totals) => done(totals.flatMap(fieldsOf)));
}

/** The figures of each database, summed over the groups. */
export function countKeys(
  client: WritingClient,
  groups: readonly Group[],
  done: (totals: readonly Figures[]) => void,
): void {
  const totals = Array.from({ length: DATABASE_COUNT }, () => ({
    keys: 0,
    expires: 0,
    leftMs: 0,
    subexpiry: 0,
  }));
  let left = groups.length * DATABASE_COUNT;
  const count = (group: Group): void => {
    for (const [database, total] of totals.entries()) {
      group.read(singleCommand([KEYSPACE_READ], database), 'stale', (reply) => {
        const [keys = 0, expires = 0, averageMs = 0, subexpiry = 0] = Array.isArray(reply)
          ? reply.map(Number)
          : [];
        total.keys += keys;
        total.expires += expires;
        total.leftMs += expires * averageMs;
        total.subexpiry += subexpiry;
        left -= 1;
        if (left === 0) done(totals);
      });
    }
  };
  if (left === 0) done([]);
  else catchUp(client, groups, () => groups.forEach(count));
}

/** Leaves out the shards that no node can count. */
function groupsOf(client: Caller): readonly Group[] {
  const { server } = client;
  const { shards } = server.engine;
  if (shards === null) return [server.engine];
  const topology = new Topology(server);
  return coveredShards(client).filter((shard) => topology.reachesReplicaOf(shard));
}

function fieldsOf({ expires, keys, leftMs, subexpiry }: Figures, database: number): readonly KeyspaceField[] {
  const averageMs = expires === 0 ? 0 : Math.round(leftMs / expires);
  // Only Raft counts such hashes, so a 0 could be wrong.
  const hashes = subexpiry === 0 ? '' : `,subexpiry=${subexpiry}`;
  return keys === 0
    ? []
    : [[`db${database}`, `keys=${keys},expires=${expires},avg_ttl=${averageMs}${hashes}`]];
}
