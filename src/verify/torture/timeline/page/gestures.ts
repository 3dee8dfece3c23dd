/** Moving and zooming with a mouse, a wheel, a touchpad or fingers. */
import type { Chart } from './chart.js';
import type { Journey } from './journey.js';

/** A pointer that moved less was a click. */
const CLICK_PX = 4;
/** Closer fingers would zoom by any amount. */
const FINGERS_PX = 24;
/** Zoom for each pixel of a wheel. */
const WHEEL_FACTOR = 1.005;
const WHEEL_LINE_PX = 16;
const DOUBLE_CLICK_FACTOR = 0.4;

export function followGestures(element: HTMLElement, chart: Chart, journey: Journey): void {
  const positionIn = (event: MouseEvent): number => event.clientX - element.getBoundingClientRect().left;
  const drag = new Drag(chart, journey);
  element.addEventListener('pointerdown', (event) => {
    if (event.button === 0) drag.begin(event.pointerId, positionIn(event));
  });
  element.addEventListener('pointermove', (event) => {
    if (drag.follow(event.pointerId, positionIn(event))) element.setPointerCapture(event.pointerId);
  });
  for (const end of ['pointerup', 'pointercancel'] as const) {
    element.addEventListener(end, ({ pointerId }) => drag.end(pointerId));
  }
  // The end of a drag is not a click.
  element.addEventListener('click', (event) => drag.hasMoved && event.stopImmediatePropagation());
  element.addEventListener('dblclick', (event) =>
    journey.zoom(DOUBLE_CLICK_FACTOR, chart.scale.msAt(positionIn(event))),
  );
  element.addEventListener('wheel', (event) => turnWheel(event, positionIn(event), chart, journey), {
    passive: false,
  });
}

/** One pointer moves the chart. With two, each finger stays on the moment that it touched. */
class Drag {
  hasMoved = false;
  private readonly positions = new Map<number, number>();

  constructor(
    private readonly chart: Chart,
    private readonly journey: Journey,
  ) {}

  begin(pointer: number, x: number): void {
    if (this.positions.size === 0) this.hasMoved = false;
    this.positions.set(pointer, x);
  }

  /** Returns whether this pointer drags the chart. */
  follow(pointer: number, x: number): boolean {
    const before = this.positions.get(pointer);
    if (before === undefined || (!this.hasMoved && Math.abs(x - before) < CLICK_PX)) return false;
    this.hasMoved = true;
    this.positions.set(pointer, x);
    const { scale } = this.chart;
    const other = [...this.positions].find(([id]) => id !== pointer)?.[1];
    if (other === undefined) {
      this.journey.move((before - x) / scale.pixelsPerMs);
    } else {
      const [from, to] = [before, x].map((position) => Math.max(FINGERS_PX, Math.abs(position - other)));
      this.journey.zoom((from ?? 1) / (to ?? 1), scale.msAt(other));
    }
    return true;
  }

  end(pointer: number): void {
    this.positions.delete(pointer);
  }
}

/** A plain wheel scrolls the page. Browsers report two fingers on a touchpad as a wheel with Ctrl. */
function turnWheel(event: WheelEvent, x: number, chart: Chart, journey: Journey): void {
  const unitPx = event.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : WHEEL_LINE_PX;
  const [sideways, down] = event.shiftKey ? [event.deltaY || event.deltaX, 0] : [event.deltaX, event.deltaY];
  if (event.ctrlKey || event.metaKey) {
    journey.zoom(WHEEL_FACTOR ** (event.deltaY * unitPx), chart.scale.msAt(x));
  } else if (Math.abs(sideways) > Math.abs(down)) {
    journey.move((sideways * unitPx) / chart.scale.pixelsPerMs);
  } else return;
  event.preventDefault();
}
