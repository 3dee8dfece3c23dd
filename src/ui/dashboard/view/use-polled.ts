/** Polls for data while it is shown. */
import { isDeepStrictEqual } from 'node:util';
import { useEffect, useState } from 'react';

const PAUSE_MS = 500;

/** Null before the first answer for this subject. While `isLive` is false, the last answer stays. */
export function usePolled<Answer>(
  ask: ((subject: string) => Promise<Answer>) | null,
  subject: string,
  isLive: boolean,
): Answer | null {
  const [found, setFound] = useState<{ subject: string; answer: Answer } | null>(null);
  useEffect(() => {
    if (ask === null || !isLive) return undefined;
    let isOver = false;
    let timer: NodeJS.Timeout | undefined;
    let last: Answer | null = null;
    const again = async (): Promise<void> => {
      const answer = await ask(subject).catch(() => null);
      if (isOver) return;
      if (answer !== null) {
        if (!isDeepStrictEqual(answer, last)) setFound({ subject, answer });
        last = answer;
      }
      timer = setTimeout(() => void again(), PAUSE_MS);
    };
    void again();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [ask, subject, isLive]);
  return found?.subject === subject ? found.answer : null;
}
