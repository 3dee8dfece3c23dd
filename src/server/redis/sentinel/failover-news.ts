/** The messages with which Sentinel announces a new master. Each node sends them to its own subscribers. */

import type { MemberAddress } from '../../../protocols/consensus/types.js';
import type { ServerContext } from '../context/server-context.js';
import { isRemote, isStandalone } from '../endpoint/identity.js';
import type { Receiver } from '../pubsub/subscriptions.js';
import { Topology } from '../shards/topology.js';

type Server = Pick<
  ServerContext,
  | 'clients'
  | 'configuration'
  | 'engine'
  | 'events'
  | 'information'
  | 'migrations'
  | 'scheduler'
  | 'sentinelClients'
  | 'subscriptions'
>;

/**
 * The clients of a leader that has crashed are already looking for the next one. ioredis gives up for good if the
 * announcement arrives in the middle of that, so it waits for longer than the pauses between its attempts.
 */
const AFTER_CRASH_MS = 3000;

export function announceFailovers(server: Server): void {
  const { events, information } = server;
  let master: MemberAddress | undefined;
  events.subscribe((event) => {
    if (event.type !== 'leaderChanged' || event.shard !== undefined) return;
    const former = master;
    master = information.members().find(({ id }) => id === event.leader) ?? former;
    if (former === undefined || master === undefined || master.id === former.id) return;
    const announce = announcement(server, former, master);
    if (new Topology(server).isReachable(former.id)) announce();
    else server.scheduler.after(AFTER_CRASH_MS, announce, false);
  });
}

/** It goes only to the connections that are open now: later ones already know the new master. */
function announcement(server: Server, former: MemberAddress, master: MemberAddress): () => void {
  const { clusterName } = server.configuration;
  const present = new Set<Receiver>(
    [...server.clients()].filter((client) => !isStandalone(client) && !isRemote(client)),
  );
  const send = (channel: string, payload: string): void =>
    server.subscriptions.deliver(
      { isSharded: false, channel, payload },
      (receiver, name) => present.has(receiver) && server.sentinelClients.isListening(receiver, name),
    );
  const [from, to] = [former, master].map(({ clientPort, host }) => `${host} ${clientPort}`);
  return () => {
    send('+switch-master', `${clusterName} ${from} ${to}`);
    // node-redis looks for the master again only after this one.
    send('+slave', `slave ${former.host}:${former.clientPort} ${from} @ ${clusterName} ${to}`);
  };
}
