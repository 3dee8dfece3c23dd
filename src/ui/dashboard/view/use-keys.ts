/** Passes on the names of the keys that are pressed. */
import { useStdin } from 'ink';
import { useEffect, useRef } from 'react';
import { KeyDecoder } from '../../terminal/key-decoder.js';

export function useKeys(handle: (names: readonly string[]) => void): void {
  const { setRawMode, stdin } = useStdin();
  const newest = useRef(handle);
  newest.current = handle;
  useEffect(() => {
    const decoder = new KeyDecoder((names) => newest.current(names));
    // In raw mode Ink reads the stream as text, which reports each piece as data.
    setRawMode(true);
    stdin.on('data', decoder.read);
    return () => {
      stdin.off('data', decoder.read);
      decoder.close();
      setRawMode(false);
    };
  }, [setRawMode, stdin]);
}
