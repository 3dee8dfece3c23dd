/** Moves through the two pages of the help, one with the keys and one with the words. */
import type { ActingView } from './acting.js';

export class HelpPages {
  /** The view says how many lines it shows, and how far they can scroll. */
  rows = 1;
  topMax = 0;

  constructor(private readonly view: ActingView) {}

  toggle(): void {
    const { overlay } = this.view.current();
    const help = { isAboutDetails: overlay === 'details', showsWords: false, top: 0 };
    this.view.change({ overlay: overlay === 'help' ? null : 'help', help });
  }

  turn(): void {
    const { help } = this.view.current();
    this.view.change({ help: { ...help, showsWords: !help.showsWords, top: 0 } });
  }

  scroll(lines: number): void {
    const { help } = this.view.current();
    this.view.change({ help: { ...help, top: Math.max(0, Math.min(help.top, this.topMax) + lines) } });
  }
}
