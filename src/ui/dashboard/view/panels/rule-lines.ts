/** The rule of the protocol that was at work last: its name in one line, or with an explanation below. */
import type { Line } from '../../../../base/text/span.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import type { Rule } from '../../../../contracts/trace/rules.js';

/** Longer lines are hard to read. */
const COLUMNS_MAX = 120;

export function ruleLine(rule: Rule | null): Line {
  if (rule === null) return [{ text: 'RULE  none seen at work yet', dim: true }];
  return [{ text: 'RULE  ', dim: true }, ...titleOf(rule, 'explains')];
}

export function explanationLines(rule: Rule, width: number): readonly Line[] {
  const text = rule.explanation.flatMap((sentence) => wrapWords(sentence, Math.min(width, COLUMNS_MAX)));
  return [titleOf(rule, 'closes'), ...text.map((line): Line => [{ text: line }])];
}

/** `effect` is what the key `i` does. */
function titleOf({ name, source }: Rule, effect: string): Line {
  return [
    { text: name, bold: true, colour: 'cyan' },
    { text: `  ${source}`, dim: true },
    { text: '  i', bold: true },
    { text: ` ${effect}`, dim: true },
  ];
}
