/** A track: a strip of the timeline with a canvas of its own. All tracks share the same time axis. */
import type { Colours } from '../colours.js';
import type { Scale } from '../scale.js';

export interface Frame {
  readonly pen: CanvasRenderingContext2D;
  readonly scale: Scale;
  readonly colours: Colours;
}

/** What the pointer is on, as the lines of a tooltip. */
export type Hint = readonly string[];

export interface Track {
  /** The id of its canvas. */
  readonly name: string;
  readonly heightPx: number;
  /** Chooses the height. `whole`: the scale at which the whole run is visible. */
  fit?(whole: Scale): void;
  /** Draws to the right of the labels only. */
  draw?(frame: Frame): void;
  /** Draws anywhere, mostly the labels left of the time axis. */
  drawLabels?(frame: Frame): void;
  /** Null if there is nothing at this point of the canvas. */
  hintAt?(x: number, y: number, scale: Scale): Hint | null;
}
