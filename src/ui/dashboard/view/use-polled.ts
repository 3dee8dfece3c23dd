/** Polls for data while it is shown. */
import { useEffect, useState } from 'react';

const PAUSE_MS = 500;

/** Null before the first answer for this subject. While `isLive` is false, the last answer stays. A change of `situation` outdates it. */
export function usePolled<Answer>(
  ask: ((subject: string) => Promise<Answer>) | null,
  subject: string,
  isLive: boolean,
  situation = '',
): Answer | null {
  const [found, setFound] = useState<{ subject: string; situation: string; answer: Answer } | null>(null);
  useEffect(() => {
    if (ask === null || !isLive) return undefined;
    let isOver = false;
    let timer: NodeJS.Timeout | undefined;
    const again = async (): Promise<void> => {
      const answer = await ask(subject).catch(() => null);
      if (isOver) return;
      if (answer !== null) setFound({ subject, situation, answer });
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
