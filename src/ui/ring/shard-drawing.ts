/** Draws the ring of a cluster with shards: the shards on the circle, and the way from one of them to its nodes, magnified and in words. */
import { formatCount, listed } from '../../base/text/count.js';
import type { Line, Span } from '../../base/text/span.js';
import { wrapWords } from '../../base/text/text-width.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { ShardWalk, WalkStop } from '../../contracts/shards/walks.js';
import { RING_SIZE } from '../../protocols/ring/ring.js';
import type { Glyphs } from '../terminal/glyphs.js';
import { Circle, type CircleSize, distance } from './circle.js';
import { colourOfNode, columnsOf, nameOf, type Stop, straightLines } from './ring-drawing.js';

export interface ShardDrawing {
  /** Of all shards. */
  readonly walks: readonly ShardWalk[];
  /** The one whose way is shown. */
  readonly shard: ShardId;
  /** All nodes, in the order in which they get their colours. */
  readonly names: readonly string[];
  readonly glyphs: Glyphs;
}

/** The shards that have a sign of their own. */
export interface ShardNews {
  readonly failing: readonly ShardId[];
  readonly moving: readonly ShardId[];
  readonly moved: readonly ShardId[];
}

export const NO_NEWS: ShardNews = { failing: [], moving: [], moved: [] };

/** If there is no room for all shards, the circle has only the chosen one and those in `news`. */
export function shardCircleLines(drawing: ShardDrawing, news: ShardNews, size: CircleSize): readonly Line[] {
  const { glyphs, shard, walks } = drawing;
  const circle = new Circle(size);
  const origin = walks[shard]?.hash ?? 0;
  const moves = news.moving.length > 0 ? 'moves' : 'moved';
  // A shard is of the first kind that fits.
  const kinds = [
    { ids: [shard], sign: glyphs.key, legend: `shard ${shard}`, look: { bold: true } },
    { ids: news.failing, sign: glyphs.faulty, legend: 'no leader', look: { colour: 'red' as const } },
    {
      ids: [...news.moving, ...news.moved],
      sign: glyphs.compacted,
      legend: moves,
      look: { colour: 'yellow' as const },
    },
    {
      ids: walks.length > circle.signsMax ? [] : [...walks.keys()],
      sign: glyphs.shard,
      legend: 'shards',
      look: {},
    },
  ];
  const shown = walks
    .flatMap(({ hash }, id) => {
      const kind = kinds.find(({ ids }) => ids.includes(id));
      return kind === undefined ? [] : { hash, id, kind };
    })
    .sort((one, other) => distance(origin, one.hash) - distance(origin, other.hash));
  circle.outline(() => ({ dim: true }));
  circle.caption(
    kinds
      .filter((kind) => shown.some((one) => one.kind === kind))
      .map(({ legend, look, sign }) => ({ ...look, text: `${sign} ${legend}` })),
    glyphs.ellipsis,
  );
  const placed = circle.apart(shown);
  // Where signs have to share a character, that of the chosen shard is drawn last.
  for (const { hash, kind } of placed.toReversed()) circle.put(hash, { ...kind.look, text: kind.sign });
  for (const { hash, id, kind } of placed.slice(0, placed.length > circle.namesMax ? 1 : undefined))
    circle.name(hash, { ...kind.look, text: String(id) });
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
  const { glyphs, names, shard, walks } = drawing;
  const { hash = 0, stops: all = [] } = walks[shard] ?? {};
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
  const label: Span = { text: `shard ${shard}`, bold: true };
  const start: Stop = { hash, sign: { text: glyphs.key, bold: true }, labels: [label], isOnWay: false };
  const inTwoRows = [start, ...tokens.slice(0, needed + 1)];
  const inOneRow = inTwoRows.map((stop): Stop => {
    const text = stop.labels.map((span) => span.text).join(' ');
    return { ...stop, labels: [{ ...stop.labels[0], text: text.trimEnd() }] };
  });
  const title = `Magnified, clockwise from shard ${shard}: ${ruleText(all, ` (${glyphs.point})`)}.`;
  return [
    ...wrapWords(title, width).map((text) => [{ text }]),
    ...straightLines(columnsOf(inOneRow) <= width ? inOneRow : inTwoRows, glyphs, width),
  ];
}

/** `sign`: what stands for a node in a picture. */
export function ruleText(stops: readonly WalkStop[], sign = ''): string {
  const { length } = stops.filter(({ verdict }) => verdict === 'chosen');
  // "The first" would contradict the picture if a node among them is skipped.
  if (stops.slice(0, length).some(({ verdict }) => verdict !== 'chosen'))
    return `the nearest ${length === 1 ? 'node' : `${length} nodes`}${sign}, as balance allows`;
  return length === 1
    ? `the first node${sign} gets the replica`
    : `the first ${length} nodes${sign} get a replica`;
}

/** Which nodes are skipped, and why. */
export function skipText({ stops }: ShardWalk): string {
  const [chosen = [], full = [], yielded = []] = (['chosen', 'full', 'yielded'] as const).map((wanted) =>
    stops.filter(({ verdict }) => verdict === wanted),
  );
  const namesOf = (some: readonly WalkStop[]): string => listed(some.map(({ node }) => node));
  const skipped = (some: readonly WalkStop[], reason: string): readonly string[] =>
    some.length === 0 ? [] : [`${namesOf(some)} ${some.length === 1 ? 'is' : 'are'} skipped: ${reason}.`];
  const share = formatCount(full[0]?.bounds.max ?? 0, 'replica');
  const sentences = [
    ...skipped(
      full,
      full.length === 1
        ? `it already has its full share, ${share}`
        : 'each already has its full share of the replicas',
    ),
    ...skipped(yielded, `${chosen.at(-1)?.node} needs this replica to reach its fair share`),
  ];
  return sentences.join(' ') || `No node is skipped, so the ring picks ${namesOf(chosen)}.`;
}
