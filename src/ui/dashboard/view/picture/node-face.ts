/**
 * A node as a circle. Its outline is the election timer: it runs out clockwise, and once it is gone the node runs for
 * leader. Inside stands what the node is.
 */

import { cut, plainText, type Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import type { HeldRegister } from '../../../../contracts/report/paxos-report.js';
import { type Canvas, DOTS_HIGH, DOTS_WIDE } from '../../../terminal/canvas.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Selection } from '../../control/view-state.js';
import {
  type ClusterState,
  isIsolated,
  isPresent,
  isUnknown,
  ledReport,
  type NodeState,
  paxosReport,
  raftReport,
  roleOf,
  votesIn,
} from '../../model/cluster-state.js';
import { timeoutLeft } from '../../model/election-timer.js';
import { UNKNOWN } from '../panels/figure-text.js';
import { faultsSpan } from '../panels/node-lines.js';
import { choiceMark } from '../panels/partition-lines.js';
import { ROLE_COLOURS } from '../theme.js';
import type { Point } from './places.js';

type Look = Omit<Span, 'text'>;

/** What has run out is hinted at: one dot in so many. */
const SPARSE = 4;
/** In circles up to this radius there is room for three short lines. */
const SMALL_RADIUS = 9;
const SMALL_LINES = 3;

export interface Face {
  readonly state: ClusterState;
  readonly node: NodeState;
  readonly selection: Selection;
  readonly timeMs: number;
}

export function drawNode(canvas: Canvas, face: Face, centre: Point, radius: number, glyphs: Glyphs): void {
  drawOutline(canvas, face, centre, radius);
  const lines = linesOf(face, glyphs, radius);
  const middleRow = Math.floor(centre.y / DOTS_HIGH);
  const firstRow = middleRow - Math.floor(lines.length / 2);
  lines.forEach((line, place) => {
    const column = Math.round(centre.x / DOTS_WIDE - textWidth(line.text) / 2);
    canvas.write(column, firstRow + place, line);
  });
}

function drawOutline(canvas: Canvas, { node, state, timeMs }: Face, centre: Point, radius: number): void {
  const isLeader = isPresent(node) && ledReport(node)?.role === 'leader';
  const left = isLeader ? 1 : (timeoutLeft(state, node, timeMs) ?? 0);
  const look = isLeader ? { colour: ROLE_COLOURS.leader } : timerLook(left, node);
  const steps = Math.ceil(2 * Math.PI * radius);
  for (let step = 0; step < steps; step += 1) {
    const isLeft = step < left * steps;
    if (!isLeft && step % SPARSE !== 0) continue;
    const angle = (2 * Math.PI * step) / steps - Math.PI / 2;
    const [x, y] = [Math.cos(angle), Math.sin(angle)];
    const dotLook = isLeft ? look : { dim: true };
    canvas.dot(centre.x + Math.round(radius * x), centre.y + Math.round(radius * y), dotLook, true);
    // A leader is drawn bold, so that it stands out without colour.
    if (isLeader) {
      canvas.dot(centre.x + Math.round((radius - 1) * x), centre.y + Math.round((radius - 1) * y), look);
    }
  }
}

function timerLook(left: number, node: NodeState): Look {
  if (raftReport(node)?.role === 'candidate') return { colour: ROLE_COLOURS.candidate };
  return { colour: left > 1 / 2 ? 'green' : left > 1 / 4 ? 'yellow' : 'red' };
}

function linesOf({ node, selection, state }: Face, glyphs: Glyphs, radius: number): readonly Span[] {
  const isSmall = radius <= SMALL_RADIUS;
  const isSelected = node.id === selection.selected;
  const label = `${choiceMark(node.id, selection)}${node.id}`;
  const name: Span = { text: isSelected ? ` ${label} ` : label, bold: true, inverse: isSelected };
  if (node.register !== undefined && isPresent(node))
    return [name, ...registerSpans(node.register, glyphs, radius)];
  const problem = problemOf(node, state, glyphs);
  if (problem !== null) return [name, problem];
  const faults = faultsSpan(node, glyphs);
  // The outline takes a column on each side.
  const faultLine =
    faults === null ? [] : [{ ...faults, text: cut(faults.text, radius - 2, glyphs.ellipsis) }];
  const lines = [name, ...faultLine, ...roleLines(node, state, glyphs, isSmall)];
  return isSmall ? lines.slice(0, SMALL_LINES) : lines;
}

function roleLines(node: NodeState, state: ClusterState, glyphs: Glyphs, isSmall: boolean): readonly Span[] {
  const ballot = paxosReport(node)?.ballotCounter;
  if (ballot !== undefined) return [{ text: isSmall ? `b${ballot}` : `ballot ${ballot}` }];
  const report = ledReport(node);
  if (report === null) return [];
  if (isUnknown(node, 'role')) return [{ text: UNKNOWN, dim: true }];
  const { role, term } = report;
  const { votesGranted = [], votesRefused = [] } = raftReport(node) ?? {};
  const isCounting = role !== 'leader' && votesGranted.length > 0;
  const colour = role === 'leader' || role === 'candidate' ? ROLE_COLOURS[role] : undefined;
  const name = roleOf(node) ?? role;
  const what: Span = {
    // A small circle has room for nine letters.
    text: node.standing ?? (isSmall && name === 'pre-candidate' ? 'pre-cand.' : name),
    colour,
    bold: colour !== undefined,
  };
  const when: Span = { text: isSmall ? `t${term}` : `term ${term}` };
  const votes = {
    granted: votesGranted.length,
    refused: votesRefused.length,
    all: votesIn(state)[0]?.all ?? 0,
  };
  if (!isCounting) return [what, when];
  return isSmall ? [what, votesSpan(votes, glyphs)] : [what, when, votesSpan(votes, glyphs)];
}

/** The promised ballot, and the accepted one with its value. They may cover the outline, since a value that is cut off tells nothing. */
function registerSpans(
  { accepted, promised, value }: HeldRegister,
  glyphs: Glyphs,
  radius: number,
): readonly Span[] {
  const promise: Span = {
    text: promised === null ? glyphs.absent : `${glyphs.pointer}${promised}`,
    colour: 'magenta',
  };
  if (accepted === null) return [promise, { text: glyphs.absent, dim: true }];
  const content = plainText(value ?? 'none');
  const texts = radius <= SMALL_RADIUS ? [`${accepted}=${content}`] : [accepted, `=${content}`];
  return [
    promise,
    ...texts.map((text): Span => ({ text: cut(text, radius + 1, glyphs.ellipsis), colour: 'cyan' })),
  ];
}

/** Null: it runs and answers. */
function problemOf(node: NodeState, state: ClusterState, glyphs: Glyphs): Span | null {
  switch (node.process) {
    case 'paused':
      return { text: `${glyphs.paused} paused`, colour: 'yellow', bold: true };
    case 'crashed':
      return { text: `${glyphs.crashed} crashed`, colour: 'red', bold: true };
    case 'stopped':
      return { text: `${glyphs.stopped} stopped`, dim: true };
    default:
      if (!node.showsRole && isIsolated(node, state))
        return { text: `${glyphs.cut} isolated`, colour: 'yellow', bold: true };
      if (isPresent(node)) return null;
      return faultsSpan(node, glyphs) ?? { text: 'no answer', dim: true };
  }
}

interface Votes {
  readonly granted: number;
  readonly refused: number;
  readonly all: number;
}

/** A sign for each vote: yes, no, or still to come. */
function votesSpan({ all, granted, refused }: Votes, glyphs: Glyphs): Span {
  const open = Math.max(0, all - granted - refused);
  const text = glyphs.running.repeat(granted) + glyphs.crashed.repeat(refused) + glyphs.absent.repeat(open);
  return { text, bold: true, colour: ROLE_COLOURS.candidate };
}
