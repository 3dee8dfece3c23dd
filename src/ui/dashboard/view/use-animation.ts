/** Draws again and again while something moves, and not at all while nothing does. */
import { useEffect, useReducer, useRef } from 'react';

const FRAME_MS = 66;

export function useAnimation(isMoving: boolean): void {
  const [, drawAgain] = useReducer((frames: number) => frames + 1, 0);
  const drawnMs = useRef(0);
  drawnMs.current = performance.now();
  useEffect(() => {
    if (!isMoving) return undefined;
    const timer = setInterval(() => {
      // New observations draw frames as well.
      if (performance.now() - drawnMs.current > FRAME_MS / 2) drawAgain();
    }, FRAME_MS);
    return () => clearInterval(timer);
  }, [isMoving]);
}
