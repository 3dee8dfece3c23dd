/** The story of the ring, which needs no cluster. The texts have no figures: those are in the pictures, and come from the rings. */
import { changeBetween, type RingChange } from '../../../cli/ring/ring-change.js';
import { type ShownRing, showRing } from '../../../cli/ring/show-text.js';
import { sceneLines } from '../../../ring/scene-lines.js';
import { type RingMembers, sceneOf, UNCHANGED, type WhatIf } from '../../../ring/what-if.js';
import type { Lesson, Page } from '../lesson.js';

/** Names decide where ring tokens fall. Those of these names lie far enough apart to be labelled on a small circle. */
const NODES: readonly string[] = ['kv1', 'kv2', 'kv3'];
export const LESSON_MEMBERS: RingMembers = { all: NODES, running: NODES };

const PAGES: readonly (Omit<Page, 'picture'> & { readonly whatIf: WhatIf })[] = [
  {
    title: 'Find the owner of a key',
    text: 'All hashes form a circle. Each node takes a position on it, a ring token. A key starts at its own hash and goes clockwise to the next ring token. That node owns the key. Ring tokens fall by chance, so the shares are uneven.',
    whatIf: { ...UNCHANGED, virtualNodes: 1 },
  },
  {
    title: 'Give each node more ring tokens',
    text: 'A node can take several ring tokens, as if it were several virtual nodes. It then owns several short arcs, and a long one tends to make up for a short one.',
    whatIf: { ...UNCHANGED, virtualNodes: 3 },
  },
  {
    title: 'Even out the shares',
    text: 'With many virtual nodes, every share comes close to the fair one. The circle is now too crowded to name each ring token, so the line below it magnifies the piece around the key.',
    whatIf: UNCHANGED,
  },
  {
    title: 'Add a node',
    text: 'Here are few virtual nodes again, so that you can see the arcs. A new node takes over only the shaded arcs, which end at its own ring tokens. All other keys stay where they are.',
    whatIf: { ...UNCHANGED, virtualNodes: 3, added: ['kv4'] },
  },
  {
    title: 'Compare with hash mod N',
    text: 'The simple rule divides the hash by the number of nodes, and the remainder picks the owner. One more node changes most remainders, so most keys move, even between the old nodes. The ring moves only the share of the new node.',
    whatIf: { ...UNCHANGED, added: ['kv4'] },
  },
  {
    title: 'Remove a node',
    text: 'When a node leaves, only its own keys move. Each goes on to the next ring token, so the other nodes share the work.',
    whatIf: { ...UNCHANGED, removed: ['kv2'] },
  },
];

export const RING_LESSON: Lesson = {
  name: 'RING',
  next: 'the next tour',
  printedRows: 17,
  pages: PAGES.map((page) => ({
    ...page,
    picture: ({ height, key, theme: { glyphs }, whatIf, width }) =>
      sceneLines(sceneOf(LESSON_MEMBERS, whatIf), { key, selected: '', glyphs, width, height }),
  })),
};

/** For `--json`. Each step has what `ring show --json` and `ring diff --json` print. */
export function ringSteps(): readonly { title: string; ring: ShownRing; change: RingChange | null }[] {
  return PAGES.map(({ title, whatIf }) => {
    const { before, ring } = sceneOf(LESSON_MEMBERS, whatIf);
    return { title, ring: showRing(ring), change: before && changeBetween(before, ring) };
  });
}
