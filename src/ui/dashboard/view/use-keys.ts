/** Passes on the names of the keys that are pressed. */
import { useStdin } from 'ink';
import { useEffect, useRef } from 'react';
import { KeyDecoder } from '../../terminal/key-decoder.js';

/** `isTypedAhead`: the keys end a line that was entered before the screen opened. */
export function useKeys(handle: (names: readonly string[], isTypedAhead: boolean) => void): void {
  const { setRawMode, stdin } = useStdin();
  const newest = useRef(handle);
  newest.current = handle;
  useEffect(() => {
    let isOpening = true;
    let isTypedAhead = false;
    const decoder = new KeyDecoder((names) => {
      newest.current(names, isTypedAhead);
      isTypedAhead = false;
    });
    const read = (chunk: Buffer | string): void => {
      // Until raw mode begins, the terminal turns Enter into a line feed.
      isTypedAhead ||= isOpening && chunk.includes('\n');
      decoder.read(chunk);
    };
    // In raw mode Ink reads the stream as text, which reports each piece as data.
    setRawMode(true);
    stdin.on('data', read);
    // Between two immediates, Node reads the input that is already waiting.
    setImmediate(() =>
      setImmediate(() => {
        isOpening = false;
      }),
    );
    return () => {
      stdin.off('data', read);
      decoder.close();
      setRawMode(false);
    };
  }, [setRawMode, stdin]);
}
