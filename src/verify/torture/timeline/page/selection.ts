/** Describes what is under the pointer, and steps through operations by keyboard. */
import type { Picture } from '../picture.js';
import type { Chart } from './chart.js';
import type { Journey } from './journey.js';
import type { Range } from './range.js';
import type { Tooltip } from './tooltip.js';
import type { Clients } from './tracks/clients.js';

/** Below the time axis, and with room for a tooltip. */
const EDGE_PX = { top: 80, bottom: 160 } as const;

export class Selection {
  private nextIncident = 0;

  constructor(
    private readonly picture: Picture,
    private readonly chart: Chart,
    private readonly journey: Journey,
    private readonly clients: Clients,
    private readonly tooltip: Tooltip,
    /** A line through all tracks at the pointer. */
    private readonly cursor: HTMLElement,
  ) {}

  /** A click is for touch screens, where nothing hovers. */
  followPointer(element: HTMLElement): void {
    element.addEventListener('click', (event) => this.pointAt(event));
    element.addEventListener('pointermove', (event) => event.buttons === 0 && this.pointAt(event));
    element.addEventListener('pointerleave', () => this.clear());
  }

  /** Selects and describes what is at the point of the event. */
  private pointAt(event: MouseEvent): void {
    const { chart, clients, tooltip } = this;
    const name = event.target instanceof Element ? event.target.id : '';
    this.cursor.hidden = event.offsetX < chart.scale.left;
    this.cursor.style.left = `${event.offsetX}px`;
    const track = chart.tracks.find((each) => each.name === name);
    const hint = track?.hintAt?.(event.offsetX, event.offsetY, chart.scale) ?? null;
    this.mark(track === clients ? clients.operationAt(event.offsetX, event.offsetY, chart.scale) : null);
    if (hint === null) tooltip.hide();
    else tooltip.show(hint, event.clientX, event.clientY);
  }

  clear(): void {
    this.cursor.hidden = true;
    this.mark(null);
    this.tooltip.hide();
  }

  /** Selects the next operation in order of time, or the one before. Begins with the first one that is visible. */
  step(direction: 1 | -1): void {
    const { operations } = this.picture;
    const { range } = this.journey;
    const { selected } = this.clients;
    const next =
      selected === null
        ? operations.findIndex(([, , invokedMs]) => invokedMs >= range.fromMs)
        : selected + direction;
    const [, , invokedMs, tookMs] = operations[next] ?? [];
    if (invokedMs === undefined || tookMs === undefined) return;
    const isVisible = invokedMs >= range.fromMs && invokedMs + tookMs <= range.untilMs;
    const halfMs = (range.untilMs - range.fromMs) / 2;
    this.show(next, isVisible ? range : { fromMs: invokedMs - halfMs, untilMs: invokedMs + halfMs });
  }

  /** Moves to a violation, and selects the operation that contradicts the others. */
  showIncident(number: number): void {
    const incident = this.picture.incidents[number];
    const [first] = incident?.contradicting ?? [];
    if (incident === undefined || first === undefined) return;
    this.chart.focus();
    // The change that it misses must stay visible.
    const laneOf = (place: number): number => this.picture.operations[place]?.[0] ?? 0;
    this.show(first, incident, incident.missed !== null && laneOf(incident.missed) < laneOf(first));
  }

  showNextIncident(): void {
    const { incidents } = this.picture;
    if (incidents.length === 0) return;
    this.showIncident(this.nextIncident);
    this.nextIncident = (this.nextIncident + 1) % incidents.length;
  }

  private show(place: number, range: Range, isBelow = false): void {
    this.journey.travel(range);
    this.mark(place);
    const canvas = document.getElementById(this.clients.name);
    if (canvas === null) return;
    const { x, y } = this.clients.pointOf(place, this.chart.scaleOf(this.journey.range));
    const top = canvas.getBoundingClientRect().top + y;
    if (top < EDGE_PX.top || top > innerHeight - EDGE_PX.bottom) scrollBy(0, top - innerHeight / 2);
    const corner = canvas.getBoundingClientRect();
    this.tooltip.show(this.clients.hintOf(place), corner.left + x, corner.top + y, isBelow);
  }

  private mark(place: number | null): void {
    if (this.clients.selected === place) return;
    this.clients.selected = place;
    this.chart.redraw();
  }
}
