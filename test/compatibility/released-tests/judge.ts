/** Compares what became of a release's tests with the list of those that differ on purpose. */

/** Where the reporter leaves the outcomes. */
export const OUTCOMES_FILE = 'outcomes.json';
/** The error of a test that only the release's own source can run. */
export const NEEDS_SOURCE = 'This test needs the source of its commands.';

export interface Outcome {
  readonly file: string;
  readonly title: string;
  readonly state: 'passed' | 'failed' | 'skipped' | 'pending';
  /** Each has the message, the stack and the difference of the values. */
  readonly errors: readonly string[];
}

export interface Difference {
  readonly file: string;
  /** With the titles of its suites, as the campaign prints it. */
  readonly title: string;
  /** Each error of the test must contain one of these, such as the line that fails. So the entry excuses no other failure. */
  readonly failsWith: readonly string[];
  /** What has changed, and why no program of a user breaks. */
  readonly reason: string;
}

interface Judgement {
  readonly problems: readonly string[];
  readonly summary: string;
}

type Verdict = 'passed' | 'differ on purpose' | 'need their source' | 'skipped' | 'broken';

const nameOf = ({ file, title }: Outcome | Difference): string => `${file} > ${title}`;

function verdictOf({ errors, state }: Outcome, difference: Difference | undefined): Verdict {
  if (state === 'passed' || state === 'skipped') return state;
  const allContain = (texts: readonly string[]): boolean =>
    errors.length > 0 && errors.every((error) => texts.some((text) => error.includes(text)));
  if (allContain([NEEDS_SOURCE])) return 'need their source';
  return allContain(difference?.failsWith ?? []) ? 'differ on purpose' : 'broken';
}

/** Unless the run `isWhole`, the entries of files that did not run are not looked at. */
export function judge(
  outcomes: readonly Outcome[],
  differences: readonly Difference[],
  isWhole: boolean,
): Judgement {
  const listed = new Map(differences.map((one) => [nameOf(one), one]));
  const judged = outcomes.map((one) => ({ ...one, verdict: verdictOf(one, listed.get(nameOf(one))) }));
  const broken = judged.filter(({ verdict }) => verdict === 'broken');
  const outdated = differences
    .filter(({ file }) => isWhole || outcomes.some((one) => one.file === file))
    .filter((difference) =>
      judged
        .filter((one) => nameOf(one) === nameOf(difference))
        .every(({ verdict }) => verdict === 'passed' || verdict === 'need their source'),
    );
  const hasRun = judged.some(({ verdict }) => verdict !== 'skipped' && verdict !== 'need their source');
  const counts = new Map<string, number>();
  for (const { verdict } of judged) counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
  if (outdated.length > 0) counts.set('no longer differ', outdated.length);
  return {
    problems: [
      ...broken.map((one) => `BROKEN ${nameOf(one)}\n${one.errors.join('\n')}`),
      ...outdated.map((one) => `NO LONGER DIFFERS ${nameOf(one)}\nRemove it from differences.ts.`),
      ...(hasRun ? [] : ['No test ran.']),
    ],
    summary: [...counts].map(([verdict, count]) => `${count} ${verdict}`).join(', '),
  };
}
