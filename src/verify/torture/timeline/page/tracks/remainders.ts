/** Operations that are not drawn one by one: pale blocks in the lanes of their clients. */
import { OUTCOMES, type Picture, type Remainder } from '../../picture.js';
import type { Scale } from '../scale.js';
import { LANE_PX } from './bar.js';
import type { Frame, Hint } from './track.js';

const TOP_PX = 4;
const HEIGHT_PX = 11;
const OPACITY = 0.3;

/** Neighbouring slices of one lane with the same main outcome. */
interface Block {
  readonly lane: number;
  readonly outcome: number;
  readonly fromSlice: number;
  untilSlice: number;
}

export class Remainders {
  private readonly blocks: readonly Block[];

  constructor(private readonly picture: Picture) {
    this.blocks = blocksOf(picture.remainders);
  }

  draw({ colours, pen, scale }: Frame): void {
    const { sliceMs } = this.picture;
    pen.globalAlpha = OPACITY;
    for (const { lane, fromSlice, outcome, untilSlice } of this.blocks) {
      const [fromMs, untilMs] = [fromSlice * sliceMs, untilSlice * sliceMs];
      if (!scale.shows(fromMs, untilMs)) continue;
      pen.fillStyle = colours[OUTCOMES[outcome] ?? 'unknown'];
      const width = Math.max(1, (untilMs - fromMs) * scale.pixelsPerMs);
      pen.fillRect(scale.xOf(fromMs), lane * LANE_PX + TOP_PX, width, HEIGHT_PX);
    }
    pen.globalAlpha = 1;
  }

  hintAt(x: number, y: number, scale: Scale): Hint | null {
    const { lanes, remainders, sliceMs } = this.picture;
    const [wanted, at] = [Math.floor(y / LANE_PX), Math.floor(scale.msAt(x) / sliceMs)];
    const found = remainders.find(([lane, slice]) => lane === wanted && slice === at);
    if (found === undefined) return null;
    const [, , ...counts] = found;
    const described = counts.map((count, outcome) => `${count.toLocaleString('en')} ${OUTCOMES[outcome]}`);
    return [
      `${lanes[wanted]}: not drawn one by one`,
      ...described.filter((_, outcome) => counts[outcome] !== 0),
    ];
  }
}

function blocksOf(remainders: readonly Remainder[]): readonly Block[] {
  const blocks: Block[] = [];
  for (const [lane, slice, ...counts] of remainders) {
    const outcome = counts.indexOf(Math.max(...counts));
    const last = blocks.at(-1);
    if (last?.lane === lane && last.untilSlice === slice && last.outcome === outcome) {
      last.untilSlice += 1;
    } else {
      blocks.push({ lane, outcome, fromSlice: slice, untilSlice: slice + 1 });
    }
  }
  return blocks;
}
