/**
 * The public surface as facts, one a line. Each fact of a release must stay true. A fact `SUBJECT requires …` is the reverse: it may
 * go away, but a subject that was released must not gain one.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Has a file for each part of the surface. */
const RECORDED = fileURLToPath(new URL('recorded', import.meta.url));

/** The facts of the latest release, which has kept those of earlier ones. */
export function recorded(part: string): readonly string[] {
  return readFileSync(join(RECORDED, `${part}.txt`), 'utf8')
    .trim()
    .split('\n');
}

/** What would break a program that was written for the release. */
export function breaks(released: readonly string[], present: readonly string[]): readonly string[] {
  const [before, now] = [new Set(released), new Set(present)];
  const subjectOf = (fact: string): string => /^(.*) requires /.exec(fact)?.[1] ?? '';
  return [
    ...[...before].filter((fact) => subjectOf(fact) === '' && !now.has(fact)).map((fact) => `gone: ${fact}`),
    ...[...now]
      .filter((fact) => subjectOf(fact) !== '' && before.has(subjectOf(fact)) && !before.has(fact))
      .map((fact) => `new: ${fact}`),
  ];
}
