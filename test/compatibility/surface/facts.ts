/**
 * The public surface as facts, one a line. Each fact of the release must stay true, unless `breaks.ts` lists it. A fact `SUBJECT requires …` is the reverse: it may
 * go away, but a subject that was released must not gain one.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LISTED_BREAKS } from './breaks.js';

/** Has a file for each part of the surface. */
const RECORDED = fileURLToPath(new URL('recorded', import.meta.url));

/** The facts of the latest release. */
export function recorded(part: string): readonly string[] {
  return readFileSync(join(RECORDED, `${part}.txt`), 'utf8')
    .trim()
    .split('\n');
}

/** What would break a program that was written for the release, and has no upgrade step. */
export function breaks(released: readonly string[], present: readonly string[]): readonly string[] {
  const [before, now] = [new Set(released), new Set(present)];
  const subjectOf = (fact: string): string => /^(.*) requires /.exec(fact)?.[1] ?? '';
  return [
    ...[...before].filter((fact) => subjectOf(fact) === '' && !now.has(fact)).map((fact) => `gone: ${fact}`),
    ...[...now]
      .filter((fact) => subjectOf(fact) !== '' && before.has(subjectOf(fact)) && !before.has(fact))
      .map((fact) => `new: ${fact}`),
  ].filter((found) => !LISTED_BREAKS.some(({ facts }) => facts.test(found)));
}
