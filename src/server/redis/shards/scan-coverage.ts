/**
 * Keeps a scan of all masters complete while shards change their leaders. A shard may pass from a node that the client has yet to visit
 * to one that it has left behind. So the node where a scan takes place tells all others who the masters are, and each of those keeps
 * covering its shards for a while, even after a restart. Keys are returned twice only if a leader has changed soon after a scan.
 */
import { SLOW_MACHINE } from '../../../base/progress/timeouts.js';
import type { Shard } from '../../replica/contract/engine.js';
import type { ServerContext } from '../context/server-context.js';
import type { SharedNotes } from '../pubsub/shared-notes.js';
import { Topology, type TopologySource } from './topology.js';

type Server = TopologySource & Pick<ServerContext, 'notes' | 'scheduler'>;

/** How long a client may take to visit all masters after each of these. `SLOTS` stands for any command that lists the masters. */
const VISIT_MS = { SCAN: 600_000, KEYS: 60_000, SLOTS: 60_000 } as const;
type Occasion = keyof typeof VISIT_MS;

/** The notes travel through the metadata group, and shards must keep serving while that has no majority. */
const EXCHANGE_MS_MAX = 200;

/** Calls `next` with the shards that one SCAN or KEYS covers on this node, sorted by id. */
export function coverScan(
  server: Server,
  [name, cursor]: readonly string[],
  next: (covered: readonly Shard[]) => void,
): void {
  const occasion = name === 'KEYS' ? 'KEYS' : 'SCAN';
  const topology = new Topology(server);
  let isDone = false;
  const finish = (): void => {
    timeout.cancel();
    if (!isDone) next(coveredBy(server, topology, occasion));
    isDone = true;
  };
  const timeout = server.scheduler.timeouts.start(EXCHANGE_MS_MAX, finish, { excuses: SLOW_MACHINE });
  const isFirstPage = occasion === 'KEYS' || Number(cursor) === 0;
  noteMasters(server.notes, topology, occasion, () =>
    isFirstPage ? server.engine.messages?.catchUp(finish) : finish(),
  );
}

/** A replica that takes over is missing from the list that a client has just got, so its former master answers for it. */
export function noteListing({ engine, notes }: Server, topology: Topology): void {
  if ((engine.shards?.all.length ?? 0) > 1 && topology.listsReplicas) noteMasters(notes, topology, 'SLOTS');
}

function noteMasters(notes: SharedNotes, topology: Topology, occasion: Occasion, done?: () => void): void {
  const masters = topology.groups().map(({ master }) => master.id);
  notes.renew(`masters:${occasion}:${masters.join(',')}`, VISIT_MS[occasion], done);
}

function coveredBy({ engine, notes }: Server, topology: Topology, occasion: Occasion): readonly Shard[] {
  const listsOf = (each: Occasion) => notes.passing(`masters:${each}:`).map((list) => list.split(','));
  const [scanned, listed] = [listsOf(occasion), listsOf('SLOTS')];
  const [served, self] = [topology.served(), topology.self.id];
  return (engine.shards?.all ?? []).filter((shard) => {
    const master = topology.groups()[shard.id]?.master.id ?? self;
    const lists = [...scanned, ...listed.filter((masters) => !masters.includes(master))];
    return served.includes(shard) || lists.some((masters) => masters[shard.id] === self);
  });
}
