/** The operations of each client as bars over time. */
import { seconds } from '../../../../../base/text/figures.js';
import { OUTCOMES, type Picture } from '../../picture.js';
import { lengthText } from '../../time-text.js';
import type { Scale } from '../scale.js';
import { drawBar, frameBar, LANE_PX } from './bar.js';
import { Remainders } from './remainders.js';
import type { Frame, Hint, Track } from './track.js';

/** How far from a bar the pointer still finds it. */
const REACH_PX = 5;
/** Frames around shorter bars would hide them. */
const FRAMED_PX = 2;
/** As in the logs of the nodes. */
const CLOCK = new Intl.DateTimeFormat('en-GB', {
  ...({ timeZone: 'UTC', hour: '2-digit', minute: '2-digit', second: '2-digit' } as const),
  fractionalSecondDigits: 3,
});

export class Clients implements Track {
  readonly name = 'clients';
  readonly heightPx: number;
  /** A position in the operations of the picture. */
  selected: number | null = null;
  private readonly contradicting: ReadonlySet<number>;
  private readonly related: ReadonlySet<number>;
  private readonly missed: ReadonlySet<number>;
  private readonly remainders: Remainders;

  constructor(private readonly picture: Picture) {
    this.heightPx = picture.lanes.length * LANE_PX;
    this.remainders = new Remainders(picture);
    this.contradicting = new Set(picture.incidents.flatMap((incident) => incident.contradicting));
    this.related = new Set(picture.incidents.flatMap((incident) => incident.related));
    this.missed = new Set(picture.incidents.flatMap((incident) => incident.missed ?? []));
  }

  draw(frame: Frame): void {
    const { scale } = frame;
    this.remainders.draw(frame);
    const visible = [...this.picture.operations.entries()].filter(([, [, , invokedMs, tookMs]]) =>
      scale.shows(invokedMs, invokedMs + tookMs),
    );
    // What is rare comes last, so that it is on top where bars are narrower than a pixel.
    for (let rank = 0; rank <= OUTCOMES.length; rank += 1) {
      /** The last pixel column of each lane that has a bar. */
      const columns: number[] = [];
      for (const [place, operation] of visible) {
        const isContradicting = this.contradicting.has(place);
        if (rank !== (isContradicting ? OUTCOMES.length : operation[4])) continue;
        const [lane, , invokedMs, tookMs] = operation;
        const column = Math.floor(scale.xOf(invokedMs));
        if (columns[lane] === column && tookMs * scale.pixelsPerMs < 1) continue;
        columns[lane] = column;
        drawBar(frame, operation, isContradicting);
      }
    }
    for (const [place, operation] of visible) {
      const { ink, violation } = frame.colours;
      if (this.missed.has(place)) frameBar(frame, operation, violation, 2);
      else if (this.related.has(place) && operation[3] * scale.pixelsPerMs >= FRAMED_PX) {
        frameBar(frame, operation, ink, 1);
      }
      if (place === this.selected) frameBar(frame, operation, ink, 2);
    }
  }

  drawLabels({ colours, pen, scale }: Frame): void {
    pen.fillStyle = colours.quiet;
    this.picture.lanes.forEach((name, lane) => {
      pen.fillText(name, scale.left - 6, (lane + 1) * LANE_PX - 5, scale.left - 8);
    });
  }

  hintAt(x: number, y: number, scale: Scale): Hint | null {
    const found = this.operationAt(x, y, scale);
    return found === null ? this.remainders.hintAt(x, y, scale) : this.hintOf(found);
  }

  /** The nearest operation within reach; those that contradict others first. */
  operationAt(x: number, y: number, scale: Scale): number | null {
    const wanted = Math.floor(y / LANE_PX);
    let [nearest, leastPx]: [number | null, number] = [null, REACH_PX];
    this.picture.operations.forEach(([lane, , invokedMs, tookMs], place) => {
      if (lane !== wanted) return;
      const distancePx = Math.max(scale.xOf(invokedMs) - x, x - scale.xOf(invokedMs + tookMs), 0);
      const rankPx = this.contradicting.has(place) ? distancePx - REACH_PX : distancePx;
      if (distancePx < REACH_PX && rankPx < leastPx) [nearest, leastPx] = [place, rankPx];
    });
    return nearest;
  }

  hintOf(place: number): Hint {
    const operation = this.picture.operations[place];
    if (operation === undefined) return [];
    const { lanes, nodes, startedAt } = this.picture;
    const [lane, node, invokedMs, tookMs, outcome, command, response, client = lanes[lane]] = operation;
    const clock = CLOCK.format(startedAt + invokedMs);
    return [
      command,
      `${OUTCOMES[outcome]}: ${response}`,
      `client ${client} to node ${nodes[node] ?? '?'}`,
      `at ${seconds(invokedMs, 4)} (${clock} UTC), took ${lengthText(tookMs)}`,
      ...(this.contradicting.has(place) ? ['contradicts the other responses'] : []),
      ...(this.missed.has(place) ? ['missed by the response that contradicts the others'] : []),
    ];
  }

  /** The middle of the bar. */
  pointOf(place: number, scale: Scale): { readonly x: number; readonly y: number } {
    const [lane = 0, , invokedMs = 0, tookMs = 0] = this.picture.operations[place] ?? [];
    return { x: scale.xOf(invokedMs + tookMs / 2), y: (lane + 0.5) * LANE_PX };
  }
}
