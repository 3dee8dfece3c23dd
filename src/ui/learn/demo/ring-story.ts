/** The lesson on the ring as text, with a picture for each step. It needs no cluster. */
import type { Paint } from '../../../base/text/paint.js';
import { printedLines } from '../../../base/text/span.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { changeBetween, type RingChange } from '../../cli/ring/ring-change.js';
import { type ShownRing, showRing } from '../../cli/ring/show-text.js';
import { LESSON, LESSON_MEMBERS } from '../../ring/lesson.js';
import { sceneLines } from '../../ring/scene-lines.js';
import { sceneOf } from '../../ring/what-if.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { AudienceLeftError, type Stage } from './stage.js';

interface RingStory {
  /** Each has what `ring show --json` and `ring diff --json` print. */
  readonly steps: readonly { title: string; ring: ShownRing; change: RingChange | null }[];
}

/** With its indentation, title and text, a step fits 80 columns and 24 rows. */
const SIZE = { width: 76, height: 17 };

/** Null if the user left before the end. */
export async function tellRingStory(stage: Stage, glyphs: Glyphs, paint: Paint): Promise<RingStory | null> {
  const steps: RingStory['steps'][number][] = [];
  try {
    for (const { text, title, whatIf } of LESSON) {
      if (steps.length > 0) await stage.next();
      const scene = sceneOf(LESSON_MEMBERS, whatIf);
      const picture = printedLines(sceneLines(scene, { key: '', selected: '', glyphs, ...SIZE }), paint);
      stage.title(title);
      for (const line of [...wrapWords(text, SIZE.width), '', ...picture]) stage.say(line);
      const { before, ring } = scene;
      steps.push({ title, ring: showRing(ring), change: before && changeBetween(before, ring) });
    }
  } catch (error) {
    if (error instanceof AudienceLeftError) return null;
    throw error;
  }
  return { steps };
}
