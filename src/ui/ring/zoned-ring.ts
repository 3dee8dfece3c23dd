/** The ring of single keys in a cluster with zones: the zones of new nodes, and the way of a key past nodes that are skipped for their zone. */
import { toPrintableText } from '../../base/text/printable.js';
import type { Line } from '../../base/text/span.js';
import { wrapWords } from '../../base/text/text-width.js';
import { DEFAULT_REPLICAS } from '../../contracts/shards/slots.js';
import type { Holder } from '../../contracts/shards/spread.js';
import { type NodeZones, smallestZone, zoneMembers } from '../../contracts/zones/zones.js';
import { Ring } from '../../protocols/ring/index.js';
import { distance } from './circle.js';
import type { RingDrawing } from './ring-drawing.js';
import { skipText, type Way, wayLines } from './shard-drawing.js';

/** As many as a cluster can have. A larger ring may skip more nodes than a picture has room for. */
const SKIPPED_MAX = 6;

/** Undefined if no node has a zone. */
export function zonesOfNodes(
  nodes: readonly { readonly id: string; readonly zone?: string | undefined }[],
): NodeZones | undefined {
  const entries = nodes.flatMap(({ id, zone }) => (zone === undefined ? [] : [[id, zone]]));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

export function holdersOn({ nodes, zones }: Ring): readonly Holder[] {
  return zones === undefined ? nodes : nodes.map((node) => ({ ...node, zone: zones[node.name] }));
}

/** Puts the nodes `added`, which are on the ring already, into the zone `chosen`. Else one without a zone gets the smallest of `known`. */
export function withZonesFor(
  ring: Ring,
  added: readonly string[],
  known: readonly string[],
  chosen?: string,
): Ring {
  if (ring.zones === undefined || known.length === 0) return ring;
  const located = ring.nodes.flatMap(({ name: id }) =>
    added.includes(id) ? [] : { id, zone: ring.zones?.[id] },
  );
  for (const id of added)
    located.push({ id, zone: chosen ?? ring.zones[id] ?? smallestZone(zoneMembers(known.join(), located)) });
  return Ring.fromJSON({ ...ring.toJSON(), zones: zonesOfNodes(located) });
}

/** The magnified way of the marked key to the nodes of its preference list, and then which nodes are skipped. */
export function zonedWayLines(drawing: RingDrawing, width: number): readonly Line[] {
  const way = wayOf(drawing.ring, drawing.mark.hash);
  const reasons = wrapWords(toPrintableText(skipText(way)), width);
  return [...wayLines(drawing, drawing.mark.label, way, width), ...reasons.map((text) => [{ text }])];
}

function wayOf(ring: Ring, hash: number): Way {
  const { nodes, table, zones } = ring;
  const missing = new Set(ring.preferenceListAt(hash, DEFAULT_REPLICAS));
  const stops = new Map<string, Way['stops'][number]>();
  for (let at = table.positionOf(hash), skipped = 0; missing.size > 0; at = (at + 1) % table.length) {
    const node = nodes[table.owners[at] ?? 0]?.name ?? '';
    if (stops.has(node) || (!missing.has(node) && skipped === SKIPPED_MAX)) continue;
    const verdict = missing.delete(node) ? 'chosen' : 'zone';
    if (verdict === 'zone') skipped += 1;
    stops.set(node, { node, zone: zones?.[node], distance: distance(hash, table.tokens[at] ?? 0), verdict });
  }
  return { hash, stops: [...stops.values()] };
}
