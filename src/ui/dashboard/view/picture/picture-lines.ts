/** The picture of the cluster in a terminal: circles where they leave room for the messages, and otherwise boxes with lanes. */

import { cut, type Line } from '../../../../base/text/span.js';
import { keyWords } from '../../../../contracts/trace/ballots/ballot-table.js';
import type { Selection } from '../../control/view-state.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { type Moment, pictureOf } from '../../model/picture.js';
import type { Theme } from '../theme.js';
import { boxLines } from './boxes.js';
import { circleLines } from './circles.js';
import { placesFor } from './places.js';

const KEY_COLUMNS = 8;

/** Null if there is no room. `width` and `height` in characters. */
export function pictureLines(
  state: ClusterState,
  selection: Selection,
  moment: Moment,
  { glyphs }: Theme,
  size: { readonly width: number; readonly height: number },
): readonly Line[] | null {
  const picture = pictureOf(state, moment);
  const selectedArrow = picture.arrows.find(({ first }) => first.sent.isSelected);
  const key = state.ballots[0]?.key;
  const keyText = key === undefined ? null : `key ${cut(keyWords(key), KEY_COLUMNS, glyphs.ellipsis)}`;
  const scene = { ...picture, selection, selectedArrow, keyText, glyphs };
  const ballotColumns = Math.max(0, ...picture.nodes.map(({ register }) => register?.promised?.length ?? 0));
  const wordColumns = ballotColumns + 'acc. =A'.length;
  // Without Braille, outlines, arrows and faulty links would all be rows of dots.
  const places = glyphs.hasBraille
    ? placesFor(picture.nodes.length, size.width, size.height, state.engine === 'paxos' ? wordColumns : null)
    : null;
  return places === null ? boxLines(scene, size) : circleLines(scene, places, size);
}
