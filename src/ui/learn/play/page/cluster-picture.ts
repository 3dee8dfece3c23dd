/** Draws the nodes of a frame on a ring, with an arrow wherever messages are in flight. */
import { type Html, html } from '../../../../base/text/html.js';
import type { Frame, MessageView, NodeView } from '../../../../verify/sim/scenario/frame.js';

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

export function clusterPicture(frame: Frame): Html {
  const { messages, nodes } = frame;
  const placed = nodes.map((node, at) => {
    const angle = (2 * Math.PI * at) / nodes.length;
    return { node, x: Math.round(205 * Math.sin(angle)), y: Math.round(-180 * Math.cos(angle)) };
  });
  const arrows = placed.flatMap((start) =>
    placed.flatMap((end) => {
      const [first, ...others] = messages.filter(
        ({ from, to }) => from === start.node.id && to === end.node.id,
      );
      return first === undefined || start === end ? [] : arrow(start, end, first, others.length);
    }),
  );
  const cuts = placed.flatMap((start, at) =>
    placed
      .slice(at + 1)
      .filter((end) => isCut(start.node, end.node) || isCut(end.node, start.node))
      .map((end) => html`<path class="cut" d="M${start.x} ${start.y}L${end.x} ${end.y}"/>`),
  );
  const height = Math.max(...placed.map(({ y }) => y)) + 300;
  return html`<svg viewBox="-260 -240 520 ${height}" role="img" aria-label="The nodes and the messages in flight">
<marker id="tip" viewBox="0 0 10 10" refX="7" refY="5" markerWidth="5" markerHeight="5" orient="auto"><path d="M0 0L10 5L0 10z"/></marker>
${cuts}${cuts.length > 0 ? html`<text class="legend" x="-255" y="-215">- - - cut link</text>` : ''}
${arrows.map(({ line }) => line)}${placed.map((place) => disc(place.node.id, roleOf(place.node, frame), place))}
${arrows.length > LABELS_MAX ? '' : arrows.map(({ label }) => label)}</svg>`;
}

function isCut(from: NodeView, to: NodeView): boolean {
  return from.isUp && to.isUp && from.report?.peers.find(({ id }) => id === to.id)?.sending === 'cut';
}

function roleOf({ id, isUp, membership, raft }: NodeView, { requests }: Frame): string {
  if (!isUp) return 'down';
  // A removed node may still lead or campaign, which matters more. The table names its membership too.
  if (membership !== 'voter' && (raft === null || raft.role === 'follower')) return membership;
  if (raft !== null) return raft.role;
  return requests.some(({ node, reply }) => node === id && reply === 'waiting') ? 'proposer' : 'acceptor';
}

function disc(id: string, role: string, { x, y }: Point): Html {
  return html`<g class="node ${role}" transform="translate(${x} ${y})"><circle r="${NODE_RADIUS}"/><text class="name" y="-2">${id}</text><text y="20">${role}</text></g>`;
}

function arrow(start: Point, end: Point, first: MessageView, more: number): { line: Html; label: Html } {
  const length = Math.hypot(end.x - start.x, end.y - start.y);
  const [dx, dy] = [(end.x - start.x) / length, (end.y - start.y) / length];
  // Arrows keep to the right, so that those in opposite directions stay apart.
  const at = (distance: number): string =>
    `${Math.round(start.x + dx * distance - dy * 13)} ${Math.round(start.y + dy * distance + dx * 13)}`;
  const [from, to] = [NODE_RADIUS + 4, length - NODE_RADIUS - 8];
  // Without the question mark, a request for a vote would look like the vote itself.
  const name = first.kind.endsWith('vote') ? `${first.kind}?` : first.kind;
  return {
    line: html`<path class="arrow ${first.isHeld ? 'held' : ''}" d="M${at(from)}L${at(to)}" marker-end="url(#tip)"/>`,
    label:
      to - from < LABELLED_LENGTH_MIN
        ? html``
        : html`<text class="label" y="6" transform="translate(${at(to - LABEL_DISTANCE)})">${name}${more > 0 ? ` +${more}` : ''}</text>`,
  };
}
