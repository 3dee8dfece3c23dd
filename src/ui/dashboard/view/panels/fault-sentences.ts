/** The injected faults of a cluster in short sentences: how it is split, links by direction, then single nodes. */
import { type ClusterState, isPresent, ownFaults } from '../../model/cluster-state.js';
import { type Link, type LinkState, linkMatrix } from '../../model/links.js';
import { groupsOf } from '../../model/partition.js';

/** As in `Partition: n1 | n2,n3.`, `Slow: n1 to n2,n3.` and `n2: disk is full.` */
export function faultSentences(state: ClusterState): readonly string[] {
  const groups = groupsOf(state);
  const links = linkMatrix(state).flat();
  return [
    ...(groups === null ? linkSentence('Cut', links, 'cut') : partitionSentence(groups)),
    ...endpointSentence(state),
    ...linkSentence('Slow', links, 'slow'),
    ...linkSentence('Lossy', links, 'lossy'),
    ...nodeSentences(state),
  ];
}

function partitionSentence(groups: readonly (readonly string[])[]): readonly string[] {
  return groups.length < 2 ? [] : [`Partition: ${groups.map((group) => group.join()).join(' | ')}.`];
}

/** The application is on the side of the proxy, which is worth saying if that has no majority. */
function endpointSentence({ nodes, proxy }: ClusterState): readonly string[] {
  if (proxy === undefined || !isPresent(proxy)) return [];
  const cut = proxy.report.peers.filter(({ receiving, sending }) => [receiving, sending].includes('cut'));
  return 2 * cut.length < nodes.length
    ? []
    : [`The endpoint cannot reach ${cut.map(({ id }) => id).join()}.`];
}

/** `with` means both directions, as in `Slow: n1 with n2; n3 to n1,n2.` */
function linkSentence(title: string, links: readonly Link[], state: LinkState): readonly string[] {
  const concerned = links.filter((link) => link.state === state);
  if (concerned.length === 0) return [];
  if (links.every((link) => [state, 'self', 'down'].includes(link.state))) return [`${title}: all links.`];
  const opposite = ({ from, to }: Link): number =>
    concerned.findIndex((other) => other.from === to && other.to === from);
  const parts = [
    ...joined(
      concerned.filter((link, place) => place < opposite(link)),
      'with',
    ),
    ...joined(
      concerned.filter((link) => opposite(link) < 0),
      'to',
    ),
  ];
  return [`${title}: ${parts.join('; ')}.`];
}

/** Senders with the same receivers share a part, as in `n1,n2 to n3,n4`. */
function joined(links: readonly Link[], word: string): readonly string[] {
  const receivers = valuesByKey(links.map(({ from, to }) => [from, to]));
  const senders = valuesByKey(receivers.map(([from, to]) => [to, from]));
  return senders.map(([to, from]) => `${from} ${word} ${to}`);
}

/** Nodes with the same faults share a sentence. */
function nodeSentences({ nodes }: ClusterState): readonly string[] {
  const faulty = nodes.filter((node) => ownFaults(node).length > 0);
  const faults = valuesByKey(faulty.map((node) => [ownFaults(node).join(', '), node.id]));
  return faults.map(([fault, ids]) => `${ids}: ${fault}.`);
}

/** All values of each key, separated by commas. */
function valuesByKey(pairs: readonly (readonly [string, string])[]): readonly (readonly [string, string])[] {
  const values = new Map<string, string[]>();
  for (const [key, value] of pairs) values.set(key, [...(values.get(key) ?? []), value]);
  return [...values].map(([key, all]) => [key, all.join()]);
}
