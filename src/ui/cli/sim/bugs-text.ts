/** Lists the planted bugs, to show what each rule of the protocol prevents. */

import type { Paint } from '../../../base/text/paint.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { plantedBugs } from '../../../verify/sim/bugs/bugs.js';
import type { PlantedBug } from '../../../verify/sim/bugs/planted-bug.js';

export interface ListedBug extends Pick<PlantedBug, 'name' | 'title' | 'story' | 'source' | 'seedsMax'> {
  /** The command that finds the bug. */
  readonly command: string;
}

const WIDTH = 76;

export function listBugs(): readonly ListedBug[] {
  return [...plantedBugs.values()].map(({ name, title, story, source, seedsMax }) => {
    const command = `conclave sim --seed 1 --runs ${seedsMax} --bug ${name}`;
    return { name, title, story, source, seedsMax, command };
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
