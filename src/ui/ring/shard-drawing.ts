/** Draws the ring of a cluster with shards: the way from one shard to its nodes, on the circle, magnified and in words. */
import { formatCount, listed } from '../../base/text/count.js';
import type { Line, Span } from '../../base/text/span.js';
import { wrapWords } from '../../base/text/text-width.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { ShardWalk, WalkStop } from '../../contracts/shards/walks.js';
import { RING_SIZE } from '../../protocols/ring/ring.js';
import type { Glyphs } from '../terminal/glyphs.js';
import { arrowAt, Circle, type CircleSize, distance, RADIUS_MIN } from './circle.js';
import { colourOfNode, columnsOf, nameOf, type Stop, straightLines } from './ring-drawing.js';

/** The way of a shard, or of a key. No bounds limit the keys of a node. */
export interface Way extends Pick<ShardWalk, 'hash'> {
  readonly stops: readonly (Omit<WalkStop, 'bounds'> & Partial<WalkStop>)[];
}

export interface ShardDrawing {
  /** Of all shards. */
  readonly walks: readonly ShardWalk[];
  /** The one whose way is shown. */
  readonly shard: ShardId;
  /** All nodes, in the order in which they get their colours. */
  readonly names: readonly string[];
  readonly glyphs: Glyphs;
}

/**
 * The shard at its hash, and the next ring token of each node. Those lie so close to the shard that they would share one character,
 * so they are spread around the circle in their true order.
 */
export function shardCircleLines(drawing: ShardDrawing, size: CircleSize): readonly Line[] {
  const { glyphs, names, shard, walks } = drawing;
  const { hash: origin = 0, stops = [] } = walks[shard] ?? {};
  const circle = new Circle(size);
  const gap = Math.floor(RING_SIZE / (stops.length + 1));
  const tokens = stops.map((stop, at) => ({ ...stop, hash: (origin + (at + 1) * gap) % RING_SIZE }));
  const end = tokens.findLast(({ verdict }) => verdict === 'chosen')?.hash ?? origin;
  const isOnWay = (hash: number): boolean => distance(origin, hash) < distance(origin, end);
  circle.outline((hash) => (isOnWay(hash) ? null : { dim: true }));
  circle.shade((hash) => (isOnWay(hash) ? { text: arrowAt(hash, glyphs) } : null));
  circle.caption(
    [
      { text: `${glyphs.key} shard ${shard}`, bold: true },
      { text: `${glyphs.point} node`, dim: true },
      { text: size.radius > RADIUS_MIN ? 'not to scale' : 'a sketch', dim: true },
    ],
    glyphs.ellipsis,
  );
  const [start = { hash: origin }, ...placed] = circle.apart([{ hash: origin, node: '' }, ...tokens]);
  circle.put(start.hash, { text: glyphs.key, bold: true });
  for (const { hash, node } of placed)
    circle.put(hash, { text: glyphs.point, colour: colourOfNode(names, node) });
  for (const { hash, node } of placed) circle.name(hash, nameOf(drawing, node));
  return circle.lines(glyphs);
}

/**
 * A title, the magnified ring from the shard on, and one or two rows of labels. `conditionOf`: a word for what a node really has of the
 * shard, such as `arriving`; null if it is as the ring wants it.
 */
export function walkLines(
  drawing: ShardDrawing,
  conditionOf: (node: string) => string | null,
  width: number,
): readonly Line[] {
  const { shard, walks } = drawing;
  return wayLines(drawing, `shard ${shard}`, walks[shard] ?? { hash: 0, stops: [] }, width, conditionOf);
}

/** Like `walkLines`, for a shard or a key that is named `subject`. */
export function wayLines(
  drawing: Pick<ShardDrawing, 'glyphs' | 'names'>,
  subject: string,
  { hash, stops: all }: Way,
  width: number,
  conditionOf: (node: string) => string | null = () => null,
): readonly Line[] {
  const { glyphs, names } = drawing;
  const tokens = all.map(({ distance: far, node, verdict }): Stop => {
    const isChosen = verdict === 'chosen';
    const word = conditionOf(node) ?? (isChosen ? 'replica' : verdict === 'beyond' ? '' : 'skipped');
    return {
      hash: (hash + far) % RING_SIZE,
      sign: { text: glyphs.point, colour: colourOfNode(names, node), bold: isChosen },
      labels: [
        { ...nameOf(drawing, node), bold: isChosen },
        { text: word, bold: isChosen },
      ],
      isOnWay: verdict !== 'beyond',
    };
  });
  // One node beyond the way shows that the ring goes on.
  const needed = tokens.findLastIndex(({ labels }) => labels[1]?.text !== '') + 1;
  const label: Span = { text: subject, bold: true };
  const start: Stop = { hash, sign: { text: glyphs.key, bold: true }, labels: [label], isOnWay: false };
  const inTwoRows = [start, ...tokens.slice(0, needed + 1)];
  const withZones = inTwoRows.map((stop, at): Stop => {
    const [name = label, ...others] = stop.labels;
    const zone = all[at - 1]?.zone;
    return zone === undefined
      ? stop
      : { ...stop, labels: [{ ...name, text: `${name.text} (${zone})` }, ...others] };
  });
  const inOneRow = withZones.map((stop): Stop => {
    const text = stop.labels.map((span) => span.text).join(' ');
    return { ...stop, labels: [{ ...stop.labels[0], text: text.trimEnd() }] };
  });
  const fitting = [inOneRow, withZones].find((stops) => columnsOf(stops) <= width) ?? inTwoRows;
  const title = `Magnified, clockwise from ${subject}: ${ruleText(all, ` (${glyphs.point})`)}.`;
  return [...wrapWords(title, width).map((text) => [{ text }]), ...straightLines(fitting, glyphs, width)];
}

/** `sign`: what stands for a node in the picture. */
function ruleText(stops: Way['stops'], sign: string): string {
  const { length } = stops.filter(({ verdict }) => verdict === 'chosen');
  // The plain rule would contradict the picture if a node among them is skipped.
  if (stops.slice(0, length).some(({ verdict }) => verdict !== 'chosen'))
    return `the first ${length === 1 ? `node${sign} that is` : `${length} nodes${sign} that are`} not skipped`;
  return length === 1
    ? `the first node${sign} gets the replica`
    : `the first ${length} nodes${sign} get a replica`;
}

/** Which nodes are skipped, and why. */
export function skipText({ stops }: Way): string {
  const { chosen = [], full = [], yielded = [], zone = [] } = Object.groupBy(stops, ({ verdict }) => verdict);
  const zones = [...new Set(zone.map((stop) => stop.zone ?? ''))];
  const hasOne = chosen.filter((stop) => stop.zone === zones[0]).length === 1;
  const namesOf = (some: Way['stops']): string => listed(some.map(({ node }) => node));
  const skipped = (some: Way['stops'], reason: string): readonly string[] =>
    some.length === 0 ? [] : [`${namesOf(some)} ${some.length === 1 ? 'is' : 'are'} skipped: ${reason}.`];
  const share = formatCount(full[0]?.bounds?.max ?? 0, 'replica');
  const byTaker = Map.groupBy(yielded, ({ yieldsTo }) => yieldsTo ?? chosen.at(-1)?.node);
  const sentences = [
    ...skipped(
      zone,
      zones.length === 1
        ? `zone ${zones[0]} already has ${hasOne ? 'a replica' : 'its replicas'}`
        : `zones ${listed(zones)} already have their replicas`,
    ),
    ...skipped(
      full,
      full.length === 1
        ? `it has its full share, ${share}, of other shards`
        : 'each has its full share of replicas of other shards',
    ),
    ...[...byTaker].flatMap(([taker, some]) =>
      skipped(some, `${taker} needs this replica to reach its fair share`),
    ),
  ];
  return sentences.join(' ') || `No node is skipped, so the ring picks ${namesOf(chosen)}.`;
}
