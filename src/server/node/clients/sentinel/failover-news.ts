/** The messages with which Sentinel announces a new master. Each node sends them to its own subscribers. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { MemberAddress } from '../../../../protocols/consensus/types.js';
import type { ServerContext } from '../server-context.js';

/** The channels of Sentinel, and the patterns that its clients use for them. */
const SENTINEL_NAME =
  /^(\+\*|switch-master|([-+*]|\[-\+\])(switch-master|[so]down|sentinel|slave|slave-reconf-done))$/;

export function isSentinelName(name: BinaryString): boolean {
  return SENTINEL_NAME.test(name);
}

export function announceFailovers({
  configuration,
  events,
  information,
  subscriptions,
}: ServerContext): void {
  let master: MemberAddress | undefined;
  // An application that subscribes to `*` expects only its own messages.
  const send = (channel: string, payload: string): void =>
    subscriptions.deliver({ isSharded: false, channel, payload }, isSentinelName);
  events.subscribe((event) => {
    if (event.type !== 'leaderChanged') return;
    const former = master;
    master = information.members().find(({ id }) => id === event.leader) ?? former;
    if (former === undefined || master === undefined || master.id === former.id) return;
    const { clusterName } = configuration;
    const [from, to] = [former, master].map(({ clientPort, host }) => `${host} ${clientPort}`);
    send('+switch-master', `${clusterName} ${from} ${to}`);
    // node-redis looks for the master again only after this one.
    send('+slave', `slave ${former.host}:${former.clientPort} ${from} @ ${clusterName} ${to}`);
  });
}
