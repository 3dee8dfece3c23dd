/** Lists the planted bugs, to show what each rule of the protocol prevents. */

import type { Paint } from '../../../base/text/paint.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { plantedBugs } from '../../../verify/sim/bugs/bugs.js';
import type { PlantedBug } from '../../../verify/sim/bugs/planted-bug.js';
import { seedOf } from '../../../verify/sim/bugs/seeds.js';

export interface ListedBug extends Pick<PlantedBug, 'name' | 'title' | 'story' | 'source'> {
  /** A seed that shows the bug. */
  readonly seed: number;
  /** The bug is found within the seeds from 1 to this. */
  readonly seedsMax: number;
  /** The command that shows the bug in one run. */
  readonly command: string;
}

const WIDTH = 76;

/** The words of a command that select a run which shows the bug. */
export function seedAndBug(name: string): string {
  return `${seedOf(name)} --bug ${name}`;
}

export function listBugs(): readonly ListedBug[] {
  return [...plantedBugs.values()].map(({ name, title, story, source }) => {
    const seed = seedOf(name);
    const command = `conclave sim --seed ${seedAndBug(name)}`;
    return { name, title, story, source, seed, seedsMax: seed, command };
  });
}

/** One paragraph per bug. Ends with a line break. */
export function formatBugs(bugs: readonly ListedBug[], paint: Paint): string {
  const paragraphs = bugs.map(({ name, title, story, source, command }) => {
    const text = [title, story, `Source: ${source}`].flatMap((part) => wrapWords(part, WIDTH));
    const lines = [paint('bold', name), ...text.map((line) => `  ${line}`), `  ${paint('cyan', command)}`];
    return lines.join('\n');
  });
  return `${paragraphs.join('\n\n')}\n`;
}
