/** Maps the tones of a drawing to colours. */
import type { Paint, Style } from './paint.js';

/** The meaning of a piece of text, which determines its colour. */
export type Tone = 'plain' | 'quiet' | 'good' | 'bad' | 'change' | 'client' | 'leader';

/** Colours a piece of a line. */
export type PaintTone = (tone: Tone, text: string) => string;

const TONE_COLOURS: Readonly<Record<Exclude<Tone, 'plain'>, Style>> = {
  quiet: 'dim',
  good: 'green',
  bad: 'red',
  change: 'yellow',
  client: 'cyan',
  leader: 'bold',
};

export function tonePaint(paint: Paint): PaintTone {
  return (tone, text) => (tone === 'plain' ? text : paint(TONE_COLOURS[tone], text));
}
