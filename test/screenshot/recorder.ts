/** Films a terminal. */
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import type { Frame } from './animation.js';

/** Each frame lasts this long, or a multiple of it. */
const FRAME_MS = 100;

interface Shot extends Pick<Frame, 'cells'> {
  /** Since the beginning of the film. */
  readonly timeMs: number;
}

export class Recorder {
  private readonly shots: Shot[] = [];
  private readonly timer: NodeJS.Timeout;
  private readonly startedMs = performance.now();

  constructor(private readonly terminal: PseudoTerminal) {
    this.timer = setInterval(() => this.shoot(), FRAME_MS);
    this.shoot();
  }

  /** Ends the film. */
  stop(): readonly Frame[] {
    clearInterval(this.timer);
    this.shoot();
    return this.shots.flatMap(({ cells, timeMs }, place) => {
      const durationMs = inFrames(this.shots[place + 1]?.timeMs ?? timeMs) - inFrames(timeMs);
      return durationMs === 0 ? [] : [{ cells, durationMs }];
    });
  }

  private shoot(): void {
    const held = this.terminal.isDrawing ? this.shots.at(-1)?.cells : undefined;
    this.shots.push({ cells: held ?? this.terminal.cells, timeMs: performance.now() - this.startedMs });
  }
}

function inFrames(timeMs: number): number {
  return Math.round(timeMs / FRAME_MS) * FRAME_MS;
}
