/**
 * Keeps the faults of the cluster away from its proxy unless they name it, and brings those of clients there, where the application is. The
 * kinds of fault know nothing of this.
 */

import { splitList } from '../../base/text/list.js';
import type { Action, FaultCluster, FaultKind, FaultWords, Rules } from './fault-kind.js';
import { isForEveryNode, type NodeFault } from './node-fault.js';

/** It stands for the name of the proxy, which changes when the proxy is replaced. If a node has this name, it means that node. */
export const PROXY_WORD = 'proxy';

export async function planBesideProxy<Effect extends Rules | Action>(
  kind: FaultKind<Effect>,
  words: FaultWords,
  cluster: FaultCluster,
): Promise<Effect> {
  const { proxy } = cluster;
  const names = [...words.arguments, ...words.options.values()].flatMap((word) =>
    splitList(word.toLowerCase()),
  );
  const isWordFree = !cluster.members.some((id) => id.toLowerCase() === PROXY_WORD);
  const isNamed = names.some((name) => name === proxy || (name === PROXY_WORD && isWordFree));
  if (proxy === undefined || isNamed) return kind.plan(words, cluster);
  const others = (nodes: readonly string[]): readonly string[] => nodes.filter((node) => node !== proxy);
  const effect = await kind.plan(words, {
    ...cluster,
    members: others(cluster.members),
    resolve: async (selector) => others(await cluster.resolve(selector)),
  });
  // A node that is cut off from all others does not reach the proxy either.
  if (!('parts' in effect) || kind.name === 'isolate') return effect;
  const parts = new Map(
    [...effect.parts].map(([node, own]) => [node, own.map((part) => sparing(proxy, part))]),
  );
  const ofClients =
    [...parts.values()][0]?.filter((part) => part.of === 'clients' || isForEveryNode(part)) ?? [];
  return { ...effect, parts: ofClients.length === 0 ? parts : parts.set(proxy, ofClients) };
}

/** So the proxy reaches every side of a partition, and with that the majority. */
function sparing(proxy: string, fault: NodeFault): NodeFault {
  if (fault.of !== 'links' || fault.peers.type === 'only') return fault;
  return { ...fault, peers: { type: 'except', nodes: [...fault.peers.nodes, proxy] } };
}
