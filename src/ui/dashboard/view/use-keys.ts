/** Passes on the names of the keys that are pressed. A long paste arrives in many pieces, which are batched so that few frames are drawn. */
import { useInput } from 'ink';
import { useEffect, useRef } from 'react';
import { keyNames } from '../control/key-names.js';

/** No one types so many characters at once. */
const PASTE_LENGTH_MIN = 256;
const BATCH_MS = 100;

export function useKeys(handle: (names: readonly string[]) => void): void {
  const batch = useRef<{ readonly pieces: (readonly string[])[]; readonly timer: NodeJS.Timeout }>(null);
  useEffect(() => () => clearTimeout(batch.current?.timer), []);
  useInput((input, key) => {
    const names = keyNames(input, key);
    if (batch.current !== null) batch.current.pieces.push(names);
    else if (names.length < PASTE_LENGTH_MIN) handle(names);
    else {
      const pieces = [names];
      const timer = setTimeout(() => {
        batch.current = null;
        handle(pieces.flat());
      }, BATCH_MS);
      batch.current = { pieces, timer };
    }
  });
}
