/** The lesson on shards. It continues that on the ring, and shows the very placement that the tour's cluster will have. */
import { keySlot } from '../../../../base/resp/key-slot.js';
import { BLANK, beside, type Line } from '../../../../base/text/span.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import {
  PLACEMENT_ALGORITHM,
  placeShards,
  type ShardPlacement,
} from '../../../../contracts/shards/placement.js';
import { keyInShard, SHARDS_MAX, type Sharding, slotsOf } from '../../../../contracts/shards/slots.js';
import { type ShardWalk, walksOf } from '../../../../contracts/shards/walks.js';
import type { ReplicaCondition } from '../../../dashboard/model/shards/shard-rows.js';
import { signOf, signsText } from '../../../dashboard/view/shards/replica-signs.js';
import { circleColumns } from '../../../ring/circle.js';
import { shardCircleLines, skipText, walkLines } from '../../../ring/shard-drawing.js';
import { UNCHANGED } from '../../../ring/what-if.js';
import { type Lesson, legendPage, type Page, type PictureContext } from '../lesson.js';

/** It is in shard 0 however many shards there are, and on five nodes, the way of that shard never skips one. */
export const SHARD_KEY = keyInShard(0, SHARDS_MAX, 'user:', 1001);
const NAMES: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5'];
const RADIUS = 5;
const LISTED_MAX = 12;

type Walks = readonly ShardWalk[];

const ON_THE_LINE =
  'A node is also skipped if a later one needs the replica to reach its own fair share. Like the circle, this line shows only the order of the nodes.';

const HANDOVER = legendPage(
  'Now with real processes',
  'Next, you break a _cluster_ of five real processes with these very shards. These labels are new:',
  [
    ['demo raft', 'The name of this cluster, and the method that its shards use.'],
    ['put, get', 'The commands that write and read a key.'],
    ['COMMIT', 'How many changes are committed, such as writes and changes of the leader or the replicas.'],
    ['commits', 'The same for all shards together, and in each second, also as bars.'],
    ['leads', 'How many shards each node leads.'],
    ['[ ]', 'The selected node, on which K (kill) and p (pause) act. A small arrow marks the selected row.'],
    ['silent', 'This node has not answered just now.'],
    ['timeline', 'A star marks a new leader, a triangle an election, a cross trouble, and any dot the rest.'],
    ['views', 'Other pictures of the cluster. The tour opens those that it needs.'],
    ['hash mod N', 'A simpler rule: the remainder of hash / number of nodes picks a node.'],
    ['FAIR', 'How many replicas a node should have.'],
    ['moving', 'How many shards have a replica arriving at a node, or leaving one.'],
  ],
);

export function shardLesson(sharding: Sharding): Lesson {
  const nodes = NAMES.map((name) => ({ name, weight: 1 }));
  const walks = walksOf(nodes, sharding, PLACEMENT_ALGORITHM);
  const grown = walksOf([...nodes, { name: 'n6', weight: 1 }], sharding, PLACEMENT_ALGORITHM);
  const placement = placeShards(nodes, sharding, PLACEMENT_ALGORITHM);
  const [leader = '', heir = ''] = placement[0] ?? [];
  const { min, max } = walks[0]?.stops[0]?.bounds ?? {};
  const pages: Page[] = [
    {
      title: 'Sort the keys into shards',
      text: 'It is cheaper to keep copies equal for groups of keys than for each key, so this program, conclave, forms groups. The _hash_ of a key, a number computed from its name, picks one of 16,384 numbered _slots_. A range of slots with its keys is a _shard_. Five _nodes_, servers named n1 to n5, store whole shards.',
      picture: (context) => [chainLine(context), ...gridOf(placement, LISTED_MAX, [])(context).slice(1)],
    },
    {
      title: 'Place a shard on the ring',
      text: 'The _ring_ is the circle of all hashes, on which each node has a position, a _ring token_. It now places whole shards instead of single keys. From a hash of the number of a shard, go clockwise: the first three nodes each store a copy, a _replica_. The picture shows their order, not their true places.',
      picture: (context) => wayLines(walks, context),
    },
    {
      title: 'Each shard has a leader',
      text: 'One replica of each shard is its _leader_: it takes the writes, and sends them to the other two, its _followers_. Once a _majority_, two of the three, has stored a write, the leader _commits_ it: the write is then final. This method is called _Raft_.',
      picture: gridOf(placement, 1, NAMES),
      question: {
        prompt: `${leader} dies. What happens to shard 0?`,
        choices: [`It is unusable until ${leader} is back`, 'It pauses until another replica leads'],
        answer: 1,
        reason: 'Two of three are still a majority. If two died, the shard would stop until one is back.',
      },
    },
    {
      title: 'Replace a dead leader',
      text: 'A follower that no longer hears from its leader asks whether the others would elect it: it is a _pre-candidate_. If so, it becomes a _candidate_, and asks for their _votes_. A majority, its own vote included, makes it the leader. Each such _election_ has a number, its _term_.',
      picture: gridOf(placement, 1, NAMES, { [leader]: 'down', [heir]: 'candidate' }),
    },
    {
      title: 'Read the grid',
      text: 'Here all nodes are alive again. Each row is a shard, and each column a node. A node has replicas of only some shards, and leads only a few. So when a node dies, only the shards that it leads pause. The others continue to _serve_: they answer reads and writes.',
      picture: gridOf(placement, LISTED_MAX, NAMES),
    },
    {
      title: 'What real nodes do differently',
      text: `Each node really has ${UNCHANGED.virtualNodes} ring tokens, its _virtual nodes_; the pictures show only its first one after the shard. And each node must get its _fair share_ of the replicas, here ${min === max ? max : `${min} or ${max}`}. That can overrule the order on the ring: a node is then _skipped_, and a later one gets the replica.`,
      picture: (context) => skipLines(walks, context),
    },
    {
      title: 'The price of fair shares',
      text: 'On a plain ring, only what a new node takes would move. Here, it also changes who is skipped. For example, a full node loses replicas to the new one, and has room again. If it is nearer to a shard, clockwise, it takes the replica from a later node. So a few replicas move between old nodes too.',
      picture: (context) => returnLines(walks, grown, context),
    },
    HANDOVER,
  ];
  return { name: 'SHARDS', next: 'real processes', pages };
}

function chainLine({ theme }: PictureContext, ...rest: readonly string[]): Line {
  const links = [`key ${SHARD_KEY}`, `slot ${keySlot(SHARD_KEY)}`, 'shard 0', ...rest];
  return [{ text: links.join(` ${theme.glyphs.arrows[0]} `), bold: true }];
}

function wayLines(walks: Walks, context: PictureContext): readonly Line[] {
  const way = (walks[0]?.stops ?? []).filter(({ verdict }) => verdict === 'chosen').map(({ node }) => node);
  const drawing = { walks, shard: 0, names: NAMES, glyphs: context.theme.glyphs };
  const replicas = way.map((node, at) => [{ text: `${node} has replica ${at + 1}` }]);
  return [
    ...beside(shardCircleLines(drawing, { radius: RADIUS }), [BLANK, ...replicas], circleColumns(RADIUS) + 3),
    chainLine(context, `on ${way.join(', ')}`),
  ];
}

/** The way of the first shard that skips a full node, which is the simplest reason. */
function skipLines(walks: Walks, { theme: { glyphs }, width }: PictureContext): readonly Line[] {
  const walk =
    walks.find(({ stops }) => stops.some(({ verdict }) => verdict === 'full')) ?? (walks[0] as ShardWalk);
  const lines = walkLines({ walks, shard: walks.indexOf(walk), names: NAMES, glyphs }, () => null, width);
  const rows = wrapWords(`${skipText(walk)} ${ON_THE_LINE}`, width);
  return [BLANK, ...lines, ...rows.map((text) => [{ text }])];
}

/** The first shard that a full node gets when n6 joins, before and after. Some numbers of shards have none. */
function returnLines(before: Walks, after: Walks, { theme, width }: PictureContext): readonly Line[] {
  const having = (walks: Walks, at: number, wanted: string): ReadonlySet<string> =>
    new Set(walks[at]?.stops.flatMap(({ node, verdict }) => (verdict === wanted ? node : [])));
  const shard = before.findIndex(
    (_, at) => !having(before, at, 'full').isDisjointFrom(having(after, at, 'chosen')),
  );
  const way = (text: string, walks: Walks): readonly Line[] => [
    [{ text, bold: true }],
    ...walkLines({ walks, shard, names: NAMES, glyphs: theme.glyphs }, () => null, width),
  ];
  const joined = 'After a sixth node has joined, outside this piece of the ring:';
  return shard < 0 ? [] : [...way('With five nodes:', before), BLANK, ...way(joined, after)];
}

/** The first rows of the dashboard's grid, without its figures. */
function gridOf(
  placement: ShardPlacement,
  rows: number,
  names: readonly string[],
  unusual: Readonly<Record<string, ReplicaCondition>> = {},
): Page['picture'] {
  const conditionOf = (node: string, held: readonly string[]): ReplicaCondition =>
    unusual[node] ?? (node === held[0] ? 'leader' : held.includes(node) ? 'follower' : 'none');
  const conditions = placement.slice(0, rows).map((held) => names.map((node) => conditionOf(node, held)));
  const row = (shard: string, slots: string, cells: readonly string[]): Line => [
    { text: `${shard.padStart(7)}  ${slots.padEnd(13)}${cells.map((cell) => cell.padEnd(4)).join('')}` },
  ];
  return ({ theme: { glyphs } }) => {
    const signs = conditions.map((cells) => cells.map((cell) => signOf(cell, glyphs).text));
    const legend = signsText([...new Set(conditions.flat())].sort(), glyphs).replace('none', 'no replica');
    return [
      BLANK,
      row('SHARD', 'SLOTS', names),
      ...signs.map((cells, shard) => row(String(shard), slotsOf(shard, placement.length).join('-'), cells)),
      ...(rows > 1 && rows < placement.length ? [row(glyphs.ellipsis, '', [])] : []),
      [{ text: `  ${legend}`, dim: true }],
    ];
  };
}
