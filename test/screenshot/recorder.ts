/** Films a terminal. The film can run faster than the real time, and then says so. */
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import type { Frame } from './animation.js';

/** Each frame lasts this long, or a multiple of it. */
const FRAME_MS = 100;

interface Shot extends Pick<Frame, 'cells' | 'note'> {
  /** Since the beginning of the film. */
  readonly timeMs: number;
}

export class Recorder {
  private readonly shots: Shot[] = [];
  private readonly timer: NodeJS.Timeout;
  private filmMs = 0;
  private lastMs = performance.now();
  private currentSpeed = 1;

  constructor(private readonly terminal: PseudoTerminal) {
    this.timer = setInterval(() => this.shoot(), FRAME_MS);
    this.shoot();
  }

  /** How many times faster than the real time the film runs from now on. */
  set speed(speed: number) {
    this.shoot();
    this.currentSpeed = speed;
    this.shoot();
  }

  /** Ends the film. */
  stop(): readonly Frame[] {
    clearInterval(this.timer);
    this.shoot();
    return this.shots.flatMap(({ cells, note, timeMs }, place) => {
      const durationMs = inFrames(this.shots[place + 1]?.timeMs ?? timeMs) - inFrames(timeMs);
      return durationMs === 0 ? [] : [{ cells, note, durationMs }];
    });
  }

  private shoot(): void {
    const nowMs = performance.now();
    this.filmMs += (nowMs - this.lastMs) / this.currentSpeed;
    this.lastMs = nowMs;
    const note = this.currentSpeed === 1 ? '' : `${this.currentSpeed}× speed`;
    const held = this.terminal.isDrawing ? this.shots.at(-1)?.cells : undefined;
    this.shots.push({ cells: held ?? this.terminal.cells, note, timeMs: this.filmMs });
  }
}

function inFrames(timeMs: number): number {
  return Math.round(timeMs / FRAME_MS) * FRAME_MS;
}
