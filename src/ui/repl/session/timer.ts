/** Formats how long a command took, if the user wants to see it. */
import type { Timer } from './settings.js';

const SLOW_MS = 500;

export function elapsedText(ms: number, timer: Timer): string | null {
  if (timer === 'off' || (timer === 'auto' && ms <= SLOW_MS)) return null;
  return ms < 1000
    ? `(${ms.toFixed(timer === 'on' && ms < 100 ? 1 : 0)} ms)`
    : `(${(ms / 1000).toFixed(2)} s)`;
}
