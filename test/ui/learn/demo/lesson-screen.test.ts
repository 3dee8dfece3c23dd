/** The keys of a lesson, and its printed form. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import { type Lesson, printLesson, textLines } from '../../../../src/ui/learn/demo/lesson.js';
import { LessonScreen } from '../../../../src/ui/learn/demo/lesson-screen.js';
import { PlainStage } from '../../../../src/ui/learn/demo/stage.js';
import { UNICODE } from '../../../../src/ui/terminal/glyphs.js';
import { createElement, render } from '../../ink.js';

const question = { prompt: 'How many?', choices: ['One', 'Two'], answer: 1, reason: 'That is most.' };
const LESSON: Lesson = {
  name: 'COUNT',
  next: 'practice',
  pages: [
    { title: 'First', text: 'A _majority_ decides.', question, picture: () => [[{ text: 'drawing' }]] },
    { title: 'Second', text: 'That is all.', picture: () => [] },
  ],
};

async function open() {
  const onEnd = vi.fn();
  const shown = render(createElement(LessonScreen, { lesson: LESSON, onEnd, suspend: vi.fn() }));
  onTestFinished(shown.unmount);
  await expect.poll(() => shown.stdin.listenerCount('readable')).toBeGreaterThan(0);
  return { ...shown, onEnd };
}

test('an answer is judged on the next page, and Left returns to the question', async () => {
  const { lastFrame, onEnd, stdin } = await open();
  for (const [key, text] of [
    ['a', /COUNT 2\/2.*WRONG.*The answer is: Two/s],
    ['\u001b[D', /COUNT 1\/2.*How many/s],
    ['c', /RIGHT.*Enter.* practice/s],
  ] as const) {
    stdin.write(key);
    await expect.poll(lastFrame).toMatch(text);
  }
  expect(onEnd).not.toHaveBeenCalled();
});

test.each([
  ['s', 'next'],
  ['\r\r\r\r', 'next'],
  ['\rq', null],
  ['\u0003', 'SIGINT'],
])('%j ends the lesson once, with %s', async (keys, end) => {
  const { onEnd, stdin } = await open();
  stdin.write(keys);
  await expect.poll(() => onEnd.mock.calls).toEqual([[end]]);
});

test('an explained word is bold, also where a line breaks in it', () => {
  const bold = textLines('An _election timer_ runs.', 12).map((line) =>
    line.flatMap((span) => (span.bold ? span.text : [])),
  );
  expect(bold).toEqual([['election'], ['timer']]);
});

test.each([
  [
    'next',
    /^1\. First\n {3}A majority decides\.\n\n {3}drawing\n.*How many.*2\. Second\n.*Two\. That is most\./s,
  ],
  ['skip', /\[c\] Two\n$/],
] as const)('in print, with %s after the first page', async (answer, expected) => {
  let text = '';
  const stage = new PlainStage((more) => (text += more), painter(false), new AbortController().signal);
  stage.next = async () => answer;
  const theme = { hasColours: false, glyphs: UNICODE };
  await printLesson(LESSON, stage, { theme, paint: painter(false), isSkippable: true });
  expect(text).toMatch(expected);
});
