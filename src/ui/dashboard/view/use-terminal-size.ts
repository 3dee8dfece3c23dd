/** The size of the terminal, updated on resize. */
import { useStdout } from 'ink';
import { useEffect, useState } from 'react';
import { sizeOf, type TerminalSize } from '../terminal/terminal-size.js';

export function useTerminalSize(): TerminalSize {
  const { stdout } = useStdout();
  const [size, setSize] = useState(() => sizeOf(stdout));
  useEffect(() => {
    const onResize = (): void => setSize(sizeOf(stdout));
    onResize();
    stdout.on('resize', onResize);
    return () => {
      stdout.off('resize', onResize);
    };
  }, [stdout]);
  return size;
}
