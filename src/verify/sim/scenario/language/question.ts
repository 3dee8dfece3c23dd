/** Reads a question, which asks the viewer to predict the next step: `ask`, then its choices `right` and `wrong`, and last `because`. */
import type { UserError } from '../../../../base/errors/user-error.js';
import type { Question, Statement } from './scenario.js';
import { badLine } from './words.js';

export const QUESTION_WORDS: readonly string[] = ['ask', 'right', 'wrong', 'because'];
const CHOICES_MIN = 2;
const CHOICES_MAX = 4;
const FORM = 'Write "ask TEXT", then one "right TEXT" among the lines "wrong TEXT", and last "because TEXT".';

/** A question whose line `because` has not come yet. */
export interface Draft extends Pick<Question, 'prompt' | 'choices'>, Pick<Statement, 'line' | 'text'> {
  readonly answer: number | null;
}

/** Takes one line that begins with one of `QUESTION_WORDS`. Returns a statement once the question is whole. Throws a usage error. */
export function readQuestionLine(
  draft: Draft | null,
  word: string,
  prose: string,
  line: number,
): Draft | Statement {
  if (prose === '') throw badLine('This line needs a text.', `Write: ${word} TEXT`);
  if (draft === null) {
    if (word === 'ask') return { line, text: `ask ${prose}`, prompt: prose, choices: [], answer: null };
    throw badLine(`"${word}" belongs to no question.`, FORM);
  }
  if (word === 'ask') throw unfinished(draft);
  const { answer, choices, prompt } = draft;
  const text = `${draft.text}\n${word} ${prose}`;
  if (word === 'because') {
    if (choices.length < CHOICES_MIN)
      throw badLine(`A question needs at least ${CHOICES_MIN} choices.`, FORM);
    if (answer === null)
      throw badLine('This question has no right choice.', 'Begin one of them with "right".');
    return { type: 'ask', line: draft.line, text, question: { prompt, choices, answer, reason: prose } };
  }
  if (choices.length === CHOICES_MAX)
    throw badLine(`A question may have at most ${CHOICES_MAX} choices.`, 'Remove a wrong one.');
  if (choices.includes(prose)) throw badLine('The question already has this choice.', 'Remove or change it.');
  if (word === 'right' && answer !== null)
    throw badLine('The question already has a right choice.', 'Begin all others with "wrong".');
  return { ...draft, text, choices: [...choices, prose], answer: word === 'right' ? choices.length : answer };
}

export function unfinished({ line }: Draft): UserError {
  return badLine(`The question of line ${line} is not finished.`, FORM);
}
