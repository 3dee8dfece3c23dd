/** Handles Ctrl-Z and other stops in a view that is not full screen. */
import { useInput, useStdin, useStdout } from 'ink';
import { useEffect, useState } from 'react';
import { keepRawMode, suspend } from '../../terminal/suspension.js';

/** Gives Ink time to clear the view before the process is suspended. */
const DRAWN_MS = 100;
/** Ink hides the cursor only once, when it first draws. */
const SHOW_CURSOR = '\u001b[?25h';
const HIDE_CURSOR = '\u001b[?25l';

/** Whether to clear the view, because the process is about to be suspended. */
export function useSuspension(): boolean {
  const { stdin, isRawModeSupported } = useStdin();
  const { stdout } = useStdout();
  const [isAway, setAway] = useState(false);
  useInput((input, key) => {
    if (key.ctrl && input === 'z') setAway(true);
  });
  useEffect(() => keepRawMode(stdin), [stdin]);
  useEffect(() => {
    if (!isAway || !isRawModeSupported) return undefined;
    const leave = (): void => {
      stdin.setRawMode(false);
      stdout.write(SHOW_CURSOR);
    };
    const enter = (): void => {
      stdin.setRawMode(true);
      stdout.write(HIDE_CURSOR);
      setAway(false);
    };
    const timer = setTimeout(() => suspend(leave, enter), DRAWN_MS);
    return () => clearTimeout(timer);
  }, [isAway, isRawModeSupported, stdin, stdout]);
  return isAway;
}
