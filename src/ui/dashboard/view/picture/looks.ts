/** The signs and colours of the picture, which are the same among circles and in lanes. */
import type { Colour } from '../../../../base/text/paint.js';
import type { Span } from '../../../../base/text/span.js';
import type { PeerMessage } from '../../../../contracts/trace/peer-message.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Selection } from '../../control/view-state.js';
import type { Arrow, ClusterPicture, FaultyLink } from '../../model/picture.js';
import { signOf } from '../panels/link-lines.js';

export type Look = Omit<Span, 'text'>;

/** All that a layout needs. */
export interface Scene extends ClusterPicture {
  readonly selection: Selection;
  /** The arrow of the message that the user has selected. */
  readonly selectedArrow: Arrow | undefined;
  /** Names the key whose register the nodes show; null if they show none. */
  readonly keyText: string | null;
  readonly glyphs: Glyphs;
}

const COLOURS: Readonly<Partial<Record<PeerMessage['type'], Colour>>> = {
  requestVote: 'magenta',
  appendEntries: 'cyan',
  appendEntriesResponse: 'cyan',
  installSnapshot: 'blue',
  installSnapshotResponse: 'blue',
  timeoutNow: 'magenta',
  prepare: 'magenta',
  promise: 'magenta',
  accept: 'cyan',
  accepted: 'green',
  rejected: 'red',
  chosen: 'green',
};

export function arrowLook({ first: { isLost, sent } }: Arrow): Look {
  const { isRepetition, message } = sent;
  if (isLost) return { colour: 'red', bold: true };
  if (isRepetition) return { dim: true };
  if (message.type === 'requestVoteResponse')
    return { colour: message.granted ? 'green' : 'red', bold: true };
  return { colour: COLOURS[message.type], bold: message.type === 'requestVote' };
}

/** From the longest to the shortest. */
export function arrowLabels(arrow: Arrow, { selectedArrow }: Scene): readonly Span[] {
  const look = { ...arrowLook(arrow), inverse: arrow === selectedArrow };
  // A node that does not take a message says why itself.
  const isDropped = arrow.first.isLost && arrow.first.sent.arrivesMs === null;
  const dropped = isDropped ? arrow.labels.map((label) => `dropped: ${label}`) : [];
  return [...dropped, ...arrow.labels].map((text) => ({ ...look, text }));
}

export function linkLabel({ state, word }: FaultyLink, glyphs: Glyphs): Span {
  const sign = signOf(state, glyphs);
  // The signs of ASCII are letters, which would pass for a part of the word.
  return { ...sign, text: glyphs.hasBraille ? `${sign.text} ${word}` : word };
}

export function isMutual({ from, state, to }: FaultyLink, links: readonly FaultyLink[]): boolean {
  return links.some((back) => back.from === to && back.to === from && back.state === state);
}
