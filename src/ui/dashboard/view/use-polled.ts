/** Polls for data while it is shown. */
import { isDeepStrictEqual } from 'node:util';
import { useEffect, useRef, useState } from 'react';

const PAUSE_MS = 500;

/**
 * Null before the first answer for this subject. While `isLive` is false, the last answer stays. A change of `situation` outdates it.
 * With a `revision`, polling rests from the second equal answer until the revision changes.
 */
export function usePolled<Answer>(
  ask: ((subject: string) => Promise<Answer>) | null,
  subject: string,
  isLive: boolean,
  situation = '',
  revision: number | null = null,
): Answer | null {
  const [found, setFound] = useState<{ subject: string; situation: string; answer: Answer } | null>(null);
  const newestRevision = useRef(revision);
  newestRevision.current = revision;
  useEffect(() => {
    if (ask === null || !isLive) return undefined;
    let isOver = false;
    let timer: NodeJS.Timeout | undefined;
    let last: Answer | null = null;
    let settledRevision: number | null = null;
    const again = async (): Promise<void> => {
      const askedRevision = newestRevision.current;
      const isResting = askedRevision !== null && askedRevision === settledRevision;
      const answer = isResting ? null : await ask(subject).catch(() => null);
      if (isOver) return;
      if (answer !== null) {
        if (isDeepStrictEqual(answer, last)) settledRevision = askedRevision;
        else setFound({ subject, situation, answer });
        last = answer;
      }
      timer = setTimeout(() => void again(), PAUSE_MS);
    };
    void again();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [ask, subject, isLive, situation]);
  return found?.subject === subject && found.situation === situation ? found.answer : null;
}
