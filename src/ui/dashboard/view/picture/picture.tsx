/** The picture of the cluster, as it moves. Messages are observed only while it is on the screen. */
import { type ReactElement, useEffect, useReducer } from 'react';
import type { Line } from '../../../../base/text/span.js';
import type { PeerMessage } from '../../../../contracts/trace/peer-message.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { decisionsPerSecond } from '../../model/decision-history.js';
import { hasSlowTimer } from '../../model/election-timer.js';
import { isMoving, type Moment } from '../../model/picture.js';
import { Lines } from '../lines.js';
import { useTheme } from '../theme.js';
import type { ViewProps } from '../view-props.js';
import { pictureLines } from './picture-lines.js';

const FRAME_MS = 66;

function useAnimation(isOn: boolean): void {
  const [, drawAgain] = useReducer((frames: number) => frames + 1, 0);
  // Each frame restarts the wait, so none is added while new observations draw enough of them.
  useEffect(() => {
    if (!isOn) return undefined;
    const timer = setTimeout(drawAgain, FRAME_MS);
    return () => clearTimeout(timer);
  });
}

/** A message crosses the screen in this time at least, however fast it really was. */
const VISIBLE_MS = 400;

/** From so many decisions a second on, single messages cannot be followed. */
const BUSY_DECISIONS = 20;
/** Messages that are worth seeing under load, too. */
const RARE: ReadonlySet<PeerMessage['type']> = new Set<PeerMessage['type']>([
  'requestVote',
  'requestVoteResponse',
  'timeoutNow',
  'installSnapshot',
]);

const NO_ROOM: readonly Line[] = [[{ text: 'The terminal is too small for the picture.', dim: true }]];

interface PictureProps extends ViewProps {
  /** Leaves out messages that come too often to be followed: heartbeats and, under load, entries. */
  readonly isCalm?: boolean;
}

export function Picture({ state: all, ui, width, height, source, isCalm }: PictureProps): ReactElement {
  const theme = useTheme();
  const state = isCalm === true && !hasSlowTimers(all) ? calm(all) : all;
  useEffect(() => {
    source.showMessages?.(true);
    return () => source.showMessages?.(false);
  }, [source]);
  const moment = momentOf({ state, ui, source });
  const isFrozen = ui.frozen !== null && ui.playback?.isPlaying !== true;
  useAnimation(!isFrozen && isMoving(state, moment));
  const lines = pictureLines(state, ui, moment, theme, { width, height }) ?? NO_ROOM;
  return <Lines lines={lines} width={width} height={height} />;
}

function calm(state: ClusterState): ClusterState {
  const isBusy = decisionsPerSecond(state.decisions, state.nowMs) > BUSY_DECISIONS;
  const messages = state.traffic.messages.filter(
    ({ isRepetition, message }) => !isRepetition && (!isBusy || RARE.has(message.type)),
  );
  return { ...state, traffic: { ...state.traffic, messages } };
}

function momentOf({ state, ui, source }: Pick<ViewProps, 'state' | 'ui' | 'source'>): Moment {
  const { frozen, playback } = ui;
  if (frozen === null) return { timeMs: source.nowMs(), visibleMs: VISIBLE_MS };
  const timeMs = playback?.isPlaying === true ? playback.timeMs : state.nowMs;
  return { timeMs, visibleMs: VISIBLE_MS * (playback?.speed ?? 1) };
}

/** Timers that run for seconds can be seen running out. */
function hasSlowTimers({ nodes }: ClusterState): boolean {
  return nodes.some(hasSlowTimer);
}
