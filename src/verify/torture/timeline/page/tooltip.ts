/** The box that describes what the pointer or the keyboard has selected. Screen readers announce it. */
import type { Hint } from './tracks/track.js';

const GAP_PX = 14;

export class Tooltip {
  constructor(private readonly box: HTMLElement) {}

  /** Beside a point of the window: above, where no finger covers it, unless there is no room or `isBelow`. */
  show(hint: Hint, x: number, y: number, isBelow = false): void {
    const { box } = this;
    box.replaceChildren(
      ...hint.map((line) => {
        const paragraph = document.createElement('p');
        // Never markup: the text comes from clients.
        paragraph.textContent = line;
        return paragraph;
      }),
    );
    box.hidden = false;
    const { clientHeight, clientWidth } = document.documentElement;
    const above = y - GAP_PX - box.offsetHeight;
    const below = Math.min(y + GAP_PX, clientHeight - box.offsetHeight);
    const left = Math.min(x + GAP_PX, clientWidth - box.offsetWidth - GAP_PX);
    box.style.left = `${Math.max(GAP_PX, left)}px`;
    box.style.top = `${above < 0 || isBelow ? below : above}px`;
  }

  hide(): void {
    this.box.hidden = true;
  }
}
