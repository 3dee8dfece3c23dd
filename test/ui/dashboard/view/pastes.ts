/** Text as a terminal pastes it, and a dashboard that receives it. */
import { vi } from 'vitest';
import type { Random } from '../../../../src/base/random/random.js';
import { HEALTHY } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

export const pasted = (text: string): string => `\u001b[200~${text}\u001b[201~`;

export function piecesOf(text: string, random: Random): string[] {
  const [characters, pieces] = [[...text], [] as string[]];
  while (characters.length > 0) pieces.push(characters.splice(0, random.integer(1, 20)).join(''));
  return pieces;
}

export async function open(size = {}) {
  const desk = new Desk();
  await desk.feed(...HEALTHY);
  return { desk, run: vi.spyOn(desk.commandLine, 'run'), shown: await Shown.open(desk, size) };
}
