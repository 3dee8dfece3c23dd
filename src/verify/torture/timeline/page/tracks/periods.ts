/** Periods as labelled boxes: the faults, and the leaders with their terms. Gaps between leaders are times without one. */
import { seconds } from '../../../../../base/text/figures.js';
import type { Period } from '../../picture.js';
import { lengthText } from '../../time-text.js';
import type { Colours } from '../colours.js';
import type { Scale } from '../scale.js';
import { arrange, CHARACTER_PX, fittingLabel, type Slot } from './rows.js';
import type { Frame, Hint, Track } from './track.js';

const ROW_PX = 20;
const BOX_PX = 17;
const EDGE_PX = 2;
const PADDING_PX = 6;
const OPACITY = 0.25;

export class Periods implements Track {
  private rowCount = 1;
  /** As drawn last. */
  private slots: readonly Slot[] = [];

  constructor(
    readonly name: 'faults' | 'leaders',
    private readonly periods: readonly Period[],
    private readonly colour: keyof Colours,
    /** For periods without a row of their own. With a single row, labels stay within their boxes, so that a gap looks like one. */
    private readonly rowsMax: number,
  ) {}

  get heightPx(): number {
    return this.rowCount * ROW_PX;
  }

  /** Does not depend on the zoom, so that the tracks below stay in place. */
  fit(whole: Scale): void {
    const slots = arrange(this.periods, this.rowsMax, whole.pixelsPerMs);
    this.rowCount = slots.reduce((most, { row }) => Math.max(most, row + 1), 1);
  }

  draw(frame: Frame): void {
    const { colours, pen, scale } = frame;
    this.slots = arrange(this.periods, this.rowCount, scale.pixelsPerMs);
    this.periods.forEach((period, place) => {
      const { endPx, row } = this.slots[place] ?? { endPx: 0, row: 0 };
      if (!scale.shows(period.fromMs, period.untilMs)) return;
      const left = Math.max(scale.left, scale.xOf(period.fromMs));
      const right = Math.min(scale.right, scale.xOf(period.untilMs));
      this.drawBox(frame, left, right, row * ROW_PX);
      const end = this.rowsMax === 1 ? right : Math.min(scale.right, scale.xOf(0) + endPx);
      pen.fillStyle = colours.ink;
      const label = fittingLabel(period.text, (end - left - PADDING_PX) / CHARACTER_PX);
      pen.fillText(label, left + PADDING_PX, row * ROW_PX + BOX_PX - 5);
    });
  }

  hintAt(x: number, y: number, scale: Scale): Hint | null {
    const [atMs, row] = [scale.msAt(x), Math.floor(y / ROW_PX)];
    const period = this.periods.find(
      ({ fromMs, untilMs }, place) => this.slots[place]?.row === row && fromMs <= atMs && atMs <= untilMs,
    );
    if (period === undefined) return null;
    const { fromMs, text, untilMs } = period;
    return [text, `from ${seconds(fromMs, 3)}, for ${lengthText(untilMs - fromMs)}`];
  }

  private drawBox({ colours, pen }: Frame, left: number, right: number, top: number): void {
    pen.fillStyle = colours[this.colour];
    pen.fillRect(left, top, EDGE_PX, BOX_PX);
    pen.globalAlpha = OPACITY;
    pen.fillRect(left, top, Math.max(EDGE_PX, right - left - 1), BOX_PX);
    pen.globalAlpha = 1;
  }
}
