/** The lesson on the ring, which needs no cluster. Each page changes one thing, and all figures in the pictures come from real rings. */
import { formatNumber } from '../../../../base/text/count.js';
import { BLANK, beside, type Line } from '../../../../base/text/span.js';
import { RING_SIZE } from '../../../../protocols/ring/ring.js';
import { changeBetween, type RingChange } from '../../../cli/ring/ring-change.js';
import { type ShownRing, showRing } from '../../../cli/ring/show-text.js';
import { Circle, circleColumns } from '../../../ring/circle.js';
import {
  moveLines,
  positionLines,
  type SceneView,
  sceneLines,
  shareLines,
} from '../../../ring/scene-lines.js';
import { type RingMembers, type RingScene, sceneOf, UNCHANGED, type WhatIf } from '../../../ring/what-if.js';
import type { Lesson, Page, PictureContext } from '../lesson.js';

/** Names decide where ring tokens fall. Those of these names lie far enough apart to be labelled on a small circle. */
const NODES: readonly string[] = ['kv1', 'kv2', 'kv3', 'kv4'];
export const LESSON_MEMBERS: RingMembers = { all: NODES, running: NODES };
/** It lies in the arc that kv4 takes over. */
const KEY = 'user:3';
const COPIES = 3;
/** The rows that a question leaves at 80x24. Other pages use no more, so that the circle keeps its size. */
const PICTURE_ROWS = 14;

interface RingPage extends Omit<Page, 'picture'>, Partial<Pick<SceneView, 'key' | 'reach'>> {
  readonly scene: RingScene;
  /** What stands beside the circle. Left out for all that the dashboard shows there. */
  readonly panel?: (scene: RingScene, view: SceneView, width: number) => readonly Line[];
}

function ringOf(nodes: number, change: Partial<WhatIf> = {}): RingScene {
  const all = NODES.slice(0, nodes);
  return sceneOf({ all, running: all }, { ...UNCHANGED, virtualNodes: 1, ...change });
}

const PAGES: readonly RingPage[] = [
  {
    title: 'Put a key on a circle',
    text: 'You have too many keys for one server. Which server gets which key? Begin with the _hash_ of the key: a number that is computed from its name, and looks random. Arrange all possible hashes clockwise in a circle, the _ring_.',
    scene: ringOf(3),
  },
  {
    title: 'Find the owner of a key',
    text: 'Each server, or _node_, here named kv1 to kv3, hashes its own name to get a position on the ring, its _ring token_. From the hash of a key, follow the arrows clockwise to the next ring token. That node stores the key: it is the _owner_. This rule is called _consistent hashing_.',
    scene: ringOf(3),
    panel: positionLines,
  },
  {
    title: 'Wrap around',
    text: 'The hash of user:2 is larger than every ring token. But a circle has no end: the way continues past 0, and arrives at the smallest ring token.',
    scene: ringOf(3),
    key: 'user:2',
    panel: positionLines,
    question: {
      prompt: 'A fourth node joins, between kv3 and kv2. Who gives keys to it?',
      choices: ['Each of the three nodes', 'Only kv2'],
      answer: 1,
      reason: 'It owned the stretch where the new ring token lands.',
    },
  },
  {
    title: 'Add a node',
    text: 'The new node, kv4, takes the shaded stretch between the ring token before it and its own. Those keys now reach kv4 first, so they move there from kv2. All other keys stay where they are. The arrows cover a part of the shading.',
    scene: ringOf(3, { added: ['kv4'] }),
    panel: positionLines,
  },
  {
    title: 'Compare with hash mod N',
    text: 'A simpler rule is _hash mod N_: divide the hash by the number of nodes, and let the remainder pick the owner. But a fourth node changes most remainders, so most keys must move, even between old nodes. The ring moves only the keys that the new node takes. The table compares the owners under both rules.',
    scene: ringOf(3, { added: ['kv4'] }),
    panel: moveLines,
    question: {
      prompt: 'Now kv2 leaves the ring. Where do its keys go?',
      choices: ['To kv1', 'To kv4'],
      answer: 0,
      reason: 'It has the next ring token clockwise.',
    },
  },
  {
    title: 'Remove a node',
    text: 'When a node leaves, only its own keys move. They continue clockwise to the next ring token. So kv2 hands its shaded stretch over to kv1, and kv3 and kv4 keep exactly what they had.',
    scene: ringOf(4, { removed: ['kv2'] }),
    key: 'user:1',
    panel: positionLines,
  },
  {
    title: 'Bring it back',
    text: 'kv2 joins again. The same name gives the same ring token, so kv2 gets the same keys back. Anyone who knows the names of the nodes can compute the owner of any key.',
    scene: { ...ringOf(4), before: ringOf(4, { removed: ['kv2'] }).ring },
    key: 'user:1',
    panel: positionLines,
  },
  {
    title: 'Keep three copies',
    text: 'A key on only one node is lost if that node dies. All nodes, in the order in which they follow the key clockwise, are its _preference list_. For three copies, the first three nodes of that list each get one.',
    scene: ringOf(4),
    reach: COPIES,
    panel: ({ ring }) => [
      [{ text: `  PREFERENCE LIST of ${KEY}`, dim: true }],
      ...ring
        .preferenceList(KEY, NODES.length)
        .map((node, at) => [{ text: `  ${node}  ${at < COPIES ? `copy ${at + 1}` : 'no copy'}` }]),
    ],
  },
  {
    title: 'The shares are uneven',
    text: 'Back to one copy of each key. Ring tokens fall at places that look random, so the stretches between them differ in length. kv4 owns twice as many keys as kv3. An equal part would be the _fair share_.',
    scene: ringOf(4),
    panel: shareLines,
    question: {
      prompt: 'What makes the shares more even?',
      choices: ['Hashes with more digits', 'Several ring tokens for each node'],
      answer: 1,
      reason: 'Good and bad luck then average out.',
    },
  },
  {
    title: 'Give each node three ring tokens',
    text: 'Each node now hashes three variants of its name, and so stands on the ring three times. Each of these ring tokens is called a _virtual node_. A node owns several stretches, and a long one tends to make up for a short one.',
    scene: ringOf(4, { virtualNodes: 3 }),
    panel: shareLines,
  },
  {
    title: 'Give each node 150 ring tokens',
    text: 'With 150 virtual nodes each, the largest and the smallest share are much closer together. The new ring tokens have given some keys another owner. They fill the whole circle, so the line below it magnifies the piece around the key.',
    scene: ringOf(4, UNCHANGED),
    panel: shareLines,
  },
  {
    title: 'Try it yourself',
    text: 'The rules stay the same with virtual nodes. A new node takes the stretch before each of its ring tokens, and copies go to the next three different nodes. Press + to add a node, - to remove one, v to change the number of virtual nodes, or / to type a key.',
    scene: ringOf(4, UNCHANGED),
    whatIf: UNCHANGED,
  },
];

export const RING_LESSON: Lesson = {
  name: 'RING',
  next: 'the next tour',
  pages: PAGES.map((page, at) => ({
    ...page,
    picture: (context) => (at === 0 ? hashLines(page.scene, context) : pictureOf(page, context)),
  })),
};

function pictureOf(page: RingPage, context: PictureContext): readonly Line[] {
  const { key = context.key || KEY, panel, reach = 1 } = page;
  const scene = page.whatIf ? sceneOf(LESSON_MEMBERS, context.whatIf) : page.scene;
  const height =
    scene.ring.virtualNodes > 3 || page.whatIf ? context.height : Math.min(context.height, PICTURE_ROWS);
  const view = { key, reach, selected: '', glyphs: context.theme.glyphs, width: context.width, height };
  return sceneLines(scene, panel ? { ...view, panel: (width) => panel(scene, view, width) } : view);
}

/** The first page has no nodes yet. */
function hashLines({ ring }: RingScene, { theme: { glyphs } }: PictureContext): readonly Line[] {
  const [hash, radius] = [ring.hashOf(KEY), (PICTURE_ROWS - 4) / 2];
  const circle = new Circle({ radius });
  circle.outline(() => ({}));
  circle.markZero();
  circle.put(hash, { text: glyphs.key, bold: true });
  circle.caption([{ text: `${glyphs.key} ${KEY}`, bold: true }], glyphs.ellipsis);
  const text = [
    'The hashes begin at the top with 0,',
    `and end there with ${formatNumber(RING_SIZE - 1)}.`,
    `The key ${KEY} has the hash ${formatNumber(hash)}.`,
  ].map((row) => [{ text: `  ${row}` }]);
  return beside(circle.lines(glyphs), [BLANK, ...text.toSpliced(2, 0, [])], circleColumns(radius) + 1);
}

/** For `--json`. Each step has what `ring show --json` and `ring diff --json` print. */
export function ringSteps(): readonly { title: string; ring: ShownRing; change: RingChange | null }[] {
  return PAGES.map(({ scene: { before, ring }, title }) => ({
    title,
    ring: showRing(ring),
    change: before && changeBetween(before, ring),
  }));
}
