/** Draws the picture of a cluster for the page: the nodes on a ring, with an arrow wherever messages are in flight. */
import { type Html, html } from '../../../../base/text/html.js';
import type { Arrow, ClusterPicture, PictureNode } from '../../../dashboard/model/picture.js';

const NODE_RADIUS = 50;
/** More labels than these would cover each other. */
const LABELS_MAX = 8;
/** A label would hide a shorter arrow. */
const LABELLED_LENGTH_MIN = 90;
/** Measured from the tip, where the arrows of one sender are furthest apart. */
const LABEL_DISTANCE = 58;

interface Point {
  readonly x: number;
  readonly y: number;
}

export function clusterPicture({ arrows, links, nodes }: ClusterPicture): Html {
  const placeOf = (id: string): Point => {
    const angle = (2 * Math.PI * nodes.findIndex((node) => node.id === id)) / nodes.length;
    return { x: Math.round(205 * Math.sin(angle)), y: Math.round(-180 * Math.cos(angle)) };
  };
  const isCut = (from: string, to: string): boolean =>
    links.some((link) => link.from === from && link.to === to && link.state === 'cut');
  const drawn = arrows.map((arrow) =>
    arrowBetween(placeOf(arrow.from), placeOf(arrow.to), arrow, isCut(arrow.from, arrow.to)),
  );
  const cuts = nodes.flatMap(({ id: one }, at) =>
    nodes
      .slice(at + 1)
      .filter(({ id: other }) => isCut(one, other) || isCut(other, one))
      .map(({ id: other }) => {
        const [start, end] = [placeOf(one), placeOf(other)];
        return html`<path class="cut" d="M${start.x} ${start.y}L${end.x} ${end.y}"/>`;
      }),
  );
  const height = Math.max(...nodes.map(({ id }) => placeOf(id).y)) + 300;
  return html`<svg viewBox="-260 -240 520 ${height}" role="img" aria-label="The nodes and the messages in flight">
<marker id="tip" viewBox="0 0 10 10" refX="7" refY="5" markerWidth="5" markerHeight="5" orient="auto"><path d="M0 0L10 5L0 10z"/></marker>
${cuts}${cuts.length > 0 ? html`<text class="legend" x="-255" y="-215">- - - cut link</text>` : ''}
${drawn.map(({ line }) => line)}${nodes.map((node) => disc(node, placeOf(node.id)))}
${drawn.length > LABELS_MAX ? '' : drawn.map(({ label }) => label)}</svg>`;
}

function disc({ id, isAlive, problem, role }: PictureNode, { x, y }: Point): Html {
  const word = problem ?? role ?? '';
  return html`<g class="node ${isAlive ? word : 'down'}" transform="translate(${x} ${y})"><circle r="${NODE_RADIUS}"/><text class="name" y="-2">${id}</text><text y="20">${word}</text></g>`;
}

function arrowBetween(
  start: Point,
  end: Point,
  { labels }: Arrow,
  isHeld: boolean,
): { line: Html; label: Html } {
  const length = Math.hypot(end.x - start.x, end.y - start.y);
  const [dx, dy] = [(end.x - start.x) / length, (end.y - start.y) / length];
  // Arrows keep to the right, so that those in opposite directions stay apart.
  const at = (distance: number): string =>
    `${Math.round(start.x + dx * distance - dy * 13)} ${Math.round(start.y + dy * distance + dx * 13)}`;
  const [from, to] = [NODE_RADIUS + 4, length - NODE_RADIUS - 8];
  // The list beside the picture has the details, so the shortest wording is enough.
  return {
    line: html`<path class="arrow ${isHeld ? 'held' : ''}" d="M${at(from)}L${at(to)}" marker-end="url(#tip)"/>`,
    label:
      to - from < LABELLED_LENGTH_MIN
        ? html``
        : html`<text class="label" y="6" transform="translate(${at(to - LABEL_DISTANCE)})">${labels.at(-1) ?? ''}</text>`,
  };
}
